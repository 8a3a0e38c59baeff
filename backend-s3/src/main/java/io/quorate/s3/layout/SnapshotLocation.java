// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

import io.quorate.core.log.ChainHash;
import java.util.HexFormat;

/**
 * The location of a snapshot and the log prefix that it covers.
 *
 * @param slot the last included slot
 * @param epoch the epoch of the entry at {@code slot}
 * @param nonce a random value for each upload, so that no location is reused
 * @param hash the chain hash of the log up to and including {@code slot}
 * @param lastIndex the index of the last included command
 * @param sizeBytes the total size of the snapshot
 */
public record SnapshotLocation(
    long slot, long epoch, long nonce, ChainHash hash, long lastIndex, long sizeBytes) {
  /** Validates the arguments. */
  public SnapshotLocation {
    if (slot < 1 || epoch < 1 || lastIndex < 0 || sizeBytes < 0) {
      throw new IllegalArgumentException(
          "invalid snapshot location: slot "
              + slot
              + ", epoch "
              + epoch
              + ", "
              + sizeBytes
              + " bytes");
    }
  }

  /** Returns the snapshot's directory name: its slot, epoch and nonce in hexadecimal. */
  public String directoryName() {
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits(slot) + "-" + hex.toHexDigits(epoch) + "-" + hex.toHexDigits(nonce);
  }
}
