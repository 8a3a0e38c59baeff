// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A replica's response to {@link BackendSwitchRequest.Check}.
 *
 * @param problem the reasons why the replica cannot switch, one per line, or an empty string
 * @param currentLog the id of the current log if it is in an object store, otherwise null
 * @param votersNeeded the number of voters that the new backend needs to run, or 0 if unknown
 * @param directory the id of the replica's data directory, for {@link
 *     io.quorate.core.group.LogSeal#directories}
 * @param configured whether the replica could start the new backend from its configuration file
 */
public record BackendSwitchCheckResponse(
    String problem,
    @Nullable UUID currentLog,
    int votersNeeded,
    long directory,
    boolean configured) {
  /** Encodes this result. */
  public byte[] encode() {
    ByteWriter out = new ByteWriter().putText(problem).putFlag(currentLog != null);
    return (currentLog == null ? out : out.putUuid(currentLog))
        .putInt(votersNeeded)
        .putLong(directory)
        .putFlag(configured)
        .toBytes();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws IllegalArgumentException if the input is malformed
   */
  public static BackendSwitchCheckResponse decode(byte[] bytes) {
    ByteReader<IllegalArgumentException> in = ByteReader.of(bytes, "the check result");
    return new BackendSwitchCheckResponse(
        in.getText(), in.getFlag() ? in.getUuid() : null, in.getInt(), in.getLong(), in.getFlag());
  }
}
