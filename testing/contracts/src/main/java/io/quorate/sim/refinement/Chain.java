// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.refinement;

import io.quorate.core.group.Configuration;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import org.jspecify.annotations.Nullable;

/**
 * A log, named by its last entry: each entry knows the one before, so nothing is ever compacted.
 *
 * @param members those that decide from here on
 * @param before the log without this entry; null if there is none
 */
public record Chain(
    long slot, long epoch, ChainHash hash, Configuration members, @Nullable Chain before) {

  /** The log without any entry, of a group with these founders. */
  public static Chain empty(Configuration founders) {
    return new Chain(0, 0, ChainHash.ROOT, founders, null);
  }

  /** The log with one more entry. */
  public Chain and(Entry entry) {
    Configuration next =
        entry.kind() == EntryKind.CONFIGURATION ? Configuration.decode(entry.body()) : members;
    return new Chain(entry.slot(), entry.epoch(), entry.hash(), next, this);
  }

  /** The log up to this slot; the whole if it is shorter. */
  public Chain upTo(long wanted) {
    Chain at = this;
    while (at.slot > wanted && at.before != null) {
      at = at.before;
    }
    return at;
  }

  /** Whether this log is the beginning of the other one, or all of it. */
  public boolean begins(Chain other) {
    return other.upTo(slot).hash.equals(hash);
  }

  /** The beginning that both logs have in common. */
  public Chain common(Chain other) {
    Chain at = upTo(other.slot);
    while (!at.begins(other) && at.before != null) {
      at = at.before;
    }
    return at;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Chain that && hash.equals(that.hash);
  }

  @Override
  public int hashCode() {
    return hash.hashCode();
  }

  @Override
  public String toString() {
    return "log to slot " + slot + " of epoch " + epoch;
  }
}
