// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import io.quorate.api.statemachine.ApplyContext;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The replicated ephemeral entries of each client. They share one lease, which expires like a
 * claim, so an outage of the group does not count against it.
 */
final class EphemeralOwners {
  /**
   * A client that has at least one entry.
   *
   * @param incarnation the index of the command that added this owner. If a client sees another
   *     one, the group has lost its entries
   * @param recovered whether a recovery may have reverted the entries
   * @param displaced the values of the entries that another write has replaced or removed
   */
  record Owner(
      long incarnation,
      boolean recovered,
      SequencedSet<EphemeralKey> entries,
      SequencedMap<EphemeralKey, byte[]> displaced) {
    Owner copy(boolean isRecovered) {
      return new Owner(
          incarnation, isRecovered, new LinkedHashSet<>(entries), new LinkedHashMap<>(displaced));
    }
  }

  private final Tables tables;
  private final SortedMap<UUID, Owner> owners;

  EphemeralOwners(Tables tables, SortedMap<UUID, Owner> owners) {
    this.tables = tables;
    this.owners = owners;
    tables.onEphemeralReplaced(this::onReplaced);
  }

  SortedMap<UUID, Owner> capture() {
    SortedMap<UUID, Owner> copy = new TreeMap<>(owners);
    copy.replaceAll((id, owner) -> owner.copy(owner.recovered()));
    return copy;
  }

  /** Removes nothing yet, because the events would be lost if the current command is rejected. */
  void onRecovery() {
    owners.replaceAll((id, owner) -> owner.copy(true));
  }

  long put(Command.PutEphemeral put, LeaseClock clock, ApplyContext context) {
    EphemeralKey entry = put.entry();
    Optional<Tables.Row> row = tables.row(entry.table(), entry.key());
    boolean owned = row.isPresent() && entry.equals(row.get().ephemeral());
    boolean displaced = row.isPresent() && !owned && !put.replaces();
    // These calls throw at their limits, so they come first.
    if (!displaced) {
      tables.reserveExpiry(entry.table(), entry.key(), context);
    }
    scheduleCheck(entry.owner(), LeaseClock.NONE, clock, context);

    if (owners.containsKey(entry.owner()) && owners.get(entry.owner()).recovered()) {
      // Writes keep an owner alive too, and its client may never send a renewal.
      removeEntries(entry.owner(), context);
      owned = false;
    }
    Owner owner =
        owners.computeIfAbsent(
            entry.owner(),
            _ -> new Owner(context.index(), false, new LinkedHashSet<>(), new LinkedHashMap<>()));
    owner.entries().add(entry);
    if (displaced) {
      owner.displaced().put(entry, put.value());
    } else if (!owned || !Arrays.equals(row.orElseThrow().value().bytes(), put.value())) {
      write(owner, entry, put.value(), context);
    }
    return owner.incarnation();
  }

  void remove(EphemeralKey entry, ApplyContext context) {
    Owner owner = owners.get(entry.owner());
    if (owner != null && owner.entries().remove(entry)) {
      if (owner.displaced().remove(entry) == null) {
        tables.remove(entry.table(), entry.key(), context);
      }
      if (owner.entries().isEmpty()) {
        removeOwner(entry.owner(), context);
      }
    }
  }

  long renew(UUID id, LeaseClock clock, ApplyContext context) {
    Owner owner = owners.get(id);
    if (owner == null || owner.recovered()) {
      // Only the client knows which of the recovered entries are still open, and their values.
      removeOwner(id, context);
      return 0;
    }
    scheduleCheck(id, LeaseClock.NONE, clock, context);
    new LinkedHashMap<>(owner.displaced())
        .forEach((entry, value) -> {
          if (tables.row(entry.table(), entry.key()).isEmpty()) {
            write(owner, entry, value, context);
          }
        });
    return owner.incarnation();
  }

  void removeOwner(UUID id, ApplyContext context) {
    context.cancel(timer(id));
    removeEntries(id, context);
  }

  private void removeEntries(UUID id, ApplyContext context) {
    Owner owner = owners.remove(id);
    if (owner != null) {
      owner.entries().stream()
          .filter(entry -> !owner.displaced().containsKey(entry))
          .forEach(entry -> tables.remove(entry.table(), entry.key(), context));
    }
  }

  /** Starts or continues the countdown of an overdue owner. */
  void check(Command.CheckOwner check, LeaseClock clock, ApplyContext context) {
    long deadlineNanos = clock.countDown(LeaseTiming.DEFAULT, check.deadlineNanos());
    if (clock.elapsedNanos() < deadlineNanos) {
      scheduleCheck(check.owner(), deadlineNanos, clock, context);
    } else {
      removeOwner(check.owner(), context);
    }
  }

  private void write(Owner owner, EphemeralKey entry, byte[] value, ApplyContext context) {
    tables.writeEphemeral(entry, value, context);
    owner.displaced().remove(entry);
  }

  private void onReplaced(EphemeralKey entry, byte[] value) {
    Owner owner = owners.get(entry.owner());
    if (owner != null && owner.entries().contains(entry)) {
      owner.displaced().put(entry, value);
    }
  }

  private static void scheduleCheck(
      UUID id, long deadlineNanos, LeaseClock clock, ApplyContext context) {
    context.schedule(
        timer(id),
        context.time().plusNanos(clock.checkDelayNanos(LeaseTiming.DEFAULT, deadlineNanos)),
        Command.CODEC.encode(new Command.CheckOwner(id, deadlineNanos)));
  }

  private static String timer(UUID id) {
    return "entries of " + id;
  }
}
