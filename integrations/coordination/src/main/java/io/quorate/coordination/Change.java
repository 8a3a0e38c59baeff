// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import io.quorate.api.statemachine.Codec;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The event for a written or removed entry.
 *
 * @param woken the waiters that must renew, because the lock of this table is free or they are
 *     overdue. Such an event repeats the current value
 */
record Change(Table table, String key, Optional<Value> value, Set<UUID> woken) {
  static final Codec<Change> CODEC = Codec.of(Change.class);

  Change(Table table, String key, Optional<Value> value) {
    this(table, key, value, Set.of());
  }
}
