// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.plugin;

import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.SnapshotStore;

/**
 * The initial state of a group restored from a backup.
 *
 * @param snapshot the snapshot's metadata, except for size and hash, which are computed during the
 *     write
 * @param epoch the exclusive lower bound of the new group's epochs, so that they exceed all epochs
 *     in the restored state
 * @param state writes the snapshot, and may be called only once. It throws read failures as {@link
 *     java.io.UncheckedIOException}
 */
public record GroupSeed(SnapshotRef snapshot, long epoch, SnapshotStore.Content state) {}
