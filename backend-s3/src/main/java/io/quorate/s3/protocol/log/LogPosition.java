// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.log;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.SnapshotRef;

/**
 * A position in the log, with the state needed to append the next entry.
 *
 * @param slot the last slot before this position
 * @param epoch the epoch of the entry in that slot
 * @param hash the chain hash of the log up to and including {@code slot}
 * @param nextIndex the index of the next command
 * @param timeFloorNanos the earliest consensus time of the next entry
 */
public record LogPosition(
    long slot, long epoch, ChainHash hash, long nextIndex, long timeFloorNanos) {
  /** The beginning of the log. */
  public static final LogPosition START = new LogPosition(0, 0, ChainHash.ROOT, 1, 0);

  /** Returns the position after an entry. */
  public static LogPosition after(Entry entry) {
    return new LogPosition(
        entry.slot(), entry.epoch(), entry.hash(), entry.lastIndex() + 1, entry.timeFloorNanos());
  }

  /** Returns the position after a snapshot. */
  public static LogPosition after(SnapshotRef snapshot) {
    return new LogPosition(
        snapshot.slot(),
        snapshot.epoch(),
        snapshot.hash(),
        snapshot.lastIndex() + 1,
        snapshot.timeFloorNanos());
  }

  /**
   * Converts this position to a {@code LogBase}, which identifies the slot just before the first
   * entry held in memory.
   */
  public LogBase base() {
    return new LogBase(slot, epoch, hash);
  }

  /**
   * Returns true if the entry is a valid next entry. Rule: Validate the parent hash and epoch of
   * each entry. Once the next epoch has begun, an uncommitted entry of an earlier epoch fails both
   * the hash check and the epoch check.
   */
  public boolean linksTo(Entry entry) {
    return entry.slot() == slot + 1 && entry.epoch() >= epoch && entry.parentHash().equals(hash);
  }
}
