// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

import io.quorate.core.log.ChainHash;

/**
 * Records the slot at which an epoch ended. A deposed leader uses it to determine which of its
 * slots are in the log.
 *
 * @param end the slot of the fence marker, one past the epoch's last entry
 * @param hash the chain hash of the log up to and including slot {@code end - 1}
 */
public record FencedEpoch(long epoch, long end, ChainHash hash) {
  /** Validates the arguments. */
  public FencedEpoch {
    if (epoch < 1 || end < 1) {
      throw new IllegalArgumentException(
          "epoch and end slot must be positive, but got " + epoch + " and " + end);
    }
  }
}
