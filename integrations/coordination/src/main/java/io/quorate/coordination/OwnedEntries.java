// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import io.quorate.api.statemachine.ApplyContext;
import java.util.Arrays;
import java.util.Optional;

/**
 * Applies the stored commands of version 2, in which each ephemeral entry had its own lease. Since
 * version 3, clients use {@link EphemeralOwners}.
 */
record OwnedEntries(Tables tables, LeaseClock clock, ApplyContext context) {
  void keep(OwnedKey entry, byte[] value, boolean replaces) {
    Optional<byte[]> current = tables.get(entry.table(), entry.key()).map(Value::bytes);
    boolean owned = isOwned(entry);
    if (owned || replaces || current.isEmpty()) {
      tables.reserveExpiry(entry.table(), entry.key(), context);
      scheduleCheck(entry, LeaseClock.NONE);
      if (!owned || !Arrays.equals(current.orElse(null), value)) {
        tables.write(entry.table(), entry.key(), value, Optional.of(entry.timer()), context);
      }
    }
  }

  void drop(OwnedKey entry) {
    if (isOwned(entry)) {
      context.cancel(entry.timer());
      tables.remove(entry.table(), entry.key(), context);
    }
  }

  void check(OwnedKey entry, long knownDeadlineNanos) {
    long deadlineNanos = clock.countDown(LeaseTiming.DEFAULT, knownDeadlineNanos);
    if (clock.elapsedNanos() < deadlineNanos) {
      scheduleCheck(entry, deadlineNanos);
    } else {
      drop(entry);
    }
  }

  private void scheduleCheck(OwnedKey entry, long deadlineNanos) {
    context.schedule(
        entry.timer(),
        context.time().plusNanos(clock.checkDelayNanos(LeaseTiming.DEFAULT, deadlineNanos)),
        Command.CODEC.encode(new Command.CheckEntry(entry, deadlineNanos)));
  }

  private boolean isOwned(OwnedKey entry) {
    return tables
        .row(entry.table(), entry.key())
        .flatMap(Tables.Row::timer)
        .equals(Optional.of(entry.timer()));
  }
}
