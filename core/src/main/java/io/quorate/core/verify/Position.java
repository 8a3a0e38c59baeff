// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import io.quorate.core.log.ChainHash;

/**
 * The end of an applied log entry.
 *
 * @param hash the entry's chain hash, which identifies the whole log up to it
 * @param index of the last command
 * @param digest the latest digest at or before this slot
 */
public record Position(long slot, long epoch, ChainHash hash, long index, Digest digest) {
  Position withDigest(Digest other) {
    return new Position(slot, epoch, hash, index, other);
  }
}
