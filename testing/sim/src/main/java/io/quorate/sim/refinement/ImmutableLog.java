// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.refinement;

import io.quorate.core.group.Configuration;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import org.jspecify.annotations.Nullable;

/**
 * An immutable log, represented as a linked list from its last entry. It is never compacted.
 *
 * @param members the configuration in effect after this entry
 * @param parent the log without this entry, or null for the empty log
 */
public record ImmutableLog(
    long slot, long epoch, ChainHash hash, Configuration members, @Nullable ImmutableLog parent) {

  /** Returns the empty log of a group with the given initial members. */
  public static ImmutableLog empty(Configuration initialMembers) {
    return new ImmutableLog(0, 0, ChainHash.ROOT, initialMembers, null);
  }

  /** Returns this log with the entry appended. */
  public ImmutableLog append(Entry entry) {
    Configuration next =
        entry.kind() == EntryKind.CONFIGURATION ? Configuration.decode(entry.body()) : members;
    return new ImmutableLog(entry.slot(), entry.epoch(), entry.hash(), next, this);
  }

  /** Returns the prefix up to a slot, or the whole log if it is shorter. */
  public ImmutableLog upTo(long wanted) {
    ImmutableLog at = this;
    while (at.slot > wanted && at.parent != null) {
      at = at.parent;
    }
    return at;
  }

  /** Returns true if this log is a prefix of the other log, or equal to it. */
  public boolean isPrefixOf(ImmutableLog other) {
    return other.upTo(slot).hash.equals(hash);
  }

  /** Returns the longest common prefix of the two logs. */
  public ImmutableLog commonPrefix(ImmutableLog other) {
    ImmutableLog at = upTo(other.slot);
    while (!at.isPrefixOf(other) && at.parent != null) {
      at = at.parent;
    }
    return at;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ImmutableLog that && hash.equals(that.hash);
  }

  @Override
  public int hashCode() {
    return hash.hashCode();
  }

  @Override
  public String toString() {
    return "log ending at slot " + slot + " in epoch " + epoch;
  }
}
