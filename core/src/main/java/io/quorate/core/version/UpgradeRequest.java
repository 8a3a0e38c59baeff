// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.version;

import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;

/**
 * An operator's request to activate a version of the state machine.
 *
 * @param version the version to activate, or 0 for the highest version that any voter supports
 * @param force whether to ignore voters whose version is unknown
 * @param dryRun whether to check the request without activating anything
 */
public record UpgradeRequest(int version, boolean force, boolean dryRun) {

  /**
   * The active state machine version before and after an upgrade request. The two are equal if no
   * upgrade was needed.
   */
  public record Result(int from, int to) {
    /** Returns the encoded result. */
    public byte[] encode() {
      return new ByteWriter().putInt(from).putInt(to).toBytes();
    }

    /** Decodes the leader's response to an upgrade request. */
    public static Result decode(byte[] bytes) {
      return new Result(Bytes.getInt(bytes, 0), Bytes.getInt(bytes, Integer.BYTES));
    }
  }

  /** Rejects a negative version. */
  public UpgradeRequest {
    if (version < 0) {
      throw new IllegalArgumentException(
          "the version must be positive, or 0 for the highest supported version; was " + version);
    }
  }

  /** Returns the encoded request. */
  public byte[] encode() {
    return new ByteWriter().putInt(version).putFlag(force).putFlag(dryRun).toBytes();
  }

  /** Decodes a request; throws {@link IllegalArgumentException} if it is malformed. */
  public static UpgradeRequest decode(byte[] bytes) {
    var in = ByteReader.of(bytes, "the upgrade request");
    var request = new UpgradeRequest(in.getInt(), in.getFlag(), in.getFlag());
    in.end();
    return request;
  }
}
