// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.plugin;

import io.quorate.api.GroupId;
import io.quorate.core.log.SnapshotRef;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The data that a replay needs besides the log.
 *
 * @param snapshots the snapshots in slot order
 * @param stateMachineName the content of {@link StorageEngine.Opened#stateMachineName}, if any
 * @param results the content of {@link StorageEngine.Opened#results}, if any
 */
public record StoredState(
    GroupId group,
    List<SnapshotRef> snapshots,
    SnapshotOpener opener,
    byte @Nullable [] stateMachineName,
    byte @Nullable [] results) {
  /** Reads the snapshots. */
  public interface SnapshotOpener {
    /** Returns the content of a snapshot. */
    InputStream open(SnapshotRef snapshot) throws IOException;
  }
}
