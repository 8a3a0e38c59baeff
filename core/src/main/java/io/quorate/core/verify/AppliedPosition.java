// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import io.quorate.core.log.ChainHash;

/**
 * The log position after an applied entry.
 *
 * @param hash the entry's chain hash, which identifies the whole log up to it
 * @param index the index of the last command
 * @param digest the latest digest at or before this slot
 */
public record AppliedPosition(
    long slot, long epoch, ChainHash hash, long index, StateDigest digest) {
  AppliedPosition withDigest(StateDigest other) {
    return new AppliedPosition(slot, epoch, hash, index, other);
  }
}
