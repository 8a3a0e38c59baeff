// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.Objects.requireNonNull;

import io.quorate.api.statemachine.Codec;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/** The commands. Logs contain the names of these records and the order of their components. */
sealed interface Command {
  Codec<Command> CODEC = Codec.of(Command.class);

  /** A command that a lease can guard. */
  sealed interface Write extends Command {}

  sealed interface SinceVersion2 extends Command {}

  sealed interface SinceVersion3 extends Command {}

  /**
   * Adds a claim to a lock's queue, or renews it. Returns the token, or 0 if it is not the holder.
   *
   * @param waits whether the claim stays in the queue if it is not the holder
   */
  record Acquire(String lock, UUID claim, String owner, Duration lease, boolean waits)
      implements Command {
    public Acquire {
      Table.checkName(lock);
      Table.checkName(owner);
      requireNonNull(claim, "claim");
      LeaseTiming.check(lease);
    }
  }

  /** Returns the token, or 0. It never adds a claim, so a late duplicate is harmless. */
  record Renew(String lock, UUID claim) implements Command {}

  record Release(String lock, UUID claim) implements Command {}

  /** The timer of a claim. */
  record CheckClaim(String lock, UUID claim) implements Command {}

  /** The timer that ends the pause after a recovery. */
  record ResumeGrants() implements Command {}

  /** States the longest lease in use before a recovery. It is valid in every version. */
  record ShortenPause(Duration longestLease) implements Command {
    public ShortenPause {
      LeaseTiming.check(longestLease);
    }
  }

  /** Writes or removes an entry. Returns 1 if it existed. */
  record Put(Table table, String key, Optional<byte[]> value, Optional<Duration> ttl)
      implements Write {
    public Put {
      requireNonNull(key, "key");
      ttl.ifPresent(Command::checkTtl);
      if (table.kind() == Table.Kind.LOCK) {
        throw new IllegalArgumentException("a lock cannot be written directly");
      }
    }
  }

  /** Applies a write if the entry has the expected value. Returns 1 if it did. */
  record PutIf(Optional<byte[]> expected, Put put) implements Write {}

  /** Returns the counter's new value. The time to live applies only if it has none yet. */
  record Add(String counter, long delta, Optional<Duration> ttl) implements Write {
    public Add {
      ttl.ifPresent(Command::checkTtl);
    }
  }

  /** Returns 1 if the counter had the expected value, or none was expected. */
  record SetCounter(String counter, Optional<Long> expected, long value) implements Write {}

  /**
   * Lets a waiter stop renewing until an event wakes it. Returns 1 if it may do so. Logs of version
   * 2 contain it too, but the events of that version do not name the woken waiters.
   */
  record Park(String lock, UUID claim) implements SinceVersion3 {}

  /** Refuses all further renewals of a holder. Returns 1 if that token holds the lock. */
  record Revoke(String lock, long token) implements SinceVersion2 {}

  /** Applies a write if a claim holds its lock. A recreated group reuses tokens, but no claims. */
  record Guarded(String lock, UUID claim, long token, Write write) implements SinceVersion2 {}

  /**
   * Writes an ephemeral entry and renews its owner. Returns the owner's incarnation.
   *
   * @param replaces whether to overwrite another writer's value
   */
  record PutEphemeral(EphemeralKey entry, byte[] value, boolean replaces) implements SinceVersion3 {
    public PutEphemeral {
      requireNonNull(entry, "entry");
      requireNonNull(value, "value");
    }
  }

  record RemoveEphemeral(EphemeralKey entry) implements SinceVersion3 {}

  /**
   * Renews all entries of an owner, and restores those that other writers have removed. Returns the
   * owner's incarnation, or 0 if it has no entries. A late duplicate is harmless.
   */
  record RenewOwner(UUID owner) implements SinceVersion3 {}

  /** Removes all entries of an owner. */
  record RemoveOwner(UUID owner) implements SinceVersion3 {}

  /** The timer of an owner. See {@link LeaseClock#countDown} for the deadline. */
  record CheckOwner(UUID owner, long deadlineNanos) implements SinceVersion3 {}

  /** This and the next two commands occur only in stored data. See {@link OwnedEntries}. */
  record KeepEntry(OwnedKey entry, byte[] value, boolean replaces) implements SinceVersion2 {
    public KeepEntry {
      requireNonNull(value, "value");
    }
  }

  record DropEntry(OwnedKey entry) implements SinceVersion2 {}

  record CheckEntry(OwnedKey entry, long deadlineNanos) implements SinceVersion2 {}

  static void checkTtl(Duration ttl) {
    if (!ttl.isPositive() || ttl.compareTo(Duration.ofDays(36_500)) > 0) {
      throw new IllegalArgumentException(
          "a time to live must be positive and at most 100 years, not " + ttl);
    }
  }
}
