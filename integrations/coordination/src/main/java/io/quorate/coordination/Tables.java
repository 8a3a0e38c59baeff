// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import io.quorate.api.error.CommandRejected;
import io.quorate.api.statemachine.ApplyContext;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The replicated entries and their expiry. Every change is published as an event. */
final class Tables {
  /** Leaves a tenth of the group's timers for locks. A change needs a new state machine version. */
  static final int EXPIRING_MAX = 900_000;

  /** An entry. It expires if it has the name of a timer, or is ephemeral. */
  record Row(Value value, Optional<String> timer, @Nullable EphemeralKey ephemeral) {
    boolean expires() {
      return timer.isPresent() || ephemeral != null;
    }
  }

  private final SortedMap<Table, SortedMap<String, Row>> tables;
  private long expiring;
  private BiConsumer<EphemeralKey, byte[]> onEphemeralReplaced = (_, _) -> {};

  Tables(SortedMap<Table, SortedMap<String, Row>> tables) {
    this.tables = tables;
    expiring =
        tables.values().stream()
            .flatMap(rows -> rows.values().stream())
            .filter(Row::expires)
            .count();
  }

  /** Sets the listener that gets the former value when an ephemeral row is replaced or removed. */
  void onEphemeralReplaced(BiConsumer<EphemeralKey, byte[]> listener) {
    onEphemeralReplaced = listener;
  }

  SortedMap<Table, SortedMap<String, Row>> capture() {
    SortedMap<Table, SortedMap<String, Row>> copy = new TreeMap<>(tables);
    copy.replaceAll((table, rows) -> new TreeMap<>(rows));
    return copy;
  }

  Optional<Value> get(Table table, String key) {
    return row(table, key).map(Row::value);
  }

  SortedMap<String, Value> read(Table table, Optional<String> only) {
    SortedMap<String, Value> found = new TreeMap<>();
    for (String key : only.map(Collections::singleton).orElse(rows(table).keySet())) {
      get(table, key).ifPresent(value -> found.put(key, value));
    }
    return found;
  }

  /** Replaces an entry and its expiry. Returns true if the entry existed. */
  boolean put(Command.Put put, ApplyContext context) {
    Optional<Row> old = row(put.table(), put.key());
    if (put.value().isPresent()) {
      write(
          put.table(),
          put.key(),
          put.value().get(),
          put.ttl().map(ttl -> scheduleExpiry(put.table(), put.key(), ttl, context)),
          context);
    } else {
      remove(put.table(), put.key(), context);
    }
    old.flatMap(Row::timer).ifPresent(context::cancel);
    return old.isPresent();
  }

  boolean putIf(Command.PutIf command, ApplyContext context) {
    Optional<byte[]> current = get(command.put().table(), command.put().key()).map(Value::bytes);
    boolean matches = Arrays.equals(current.orElse(null), command.expected().orElse(null));
    if (matches) {
      put(command.put(), context);
    }
    return matches;
  }

  long add(Command.Add add, ApplyContext context) {
    long sum;
    try {
      sum = Math.addExact(counter(add.counter()), add.delta());
    } catch (ArithmeticException e) {
      throw new CommandRejected("OVERFLOW", "counter " + add.counter() + " would overflow");
    }
    writeCounter(add.counter(), sum, add.ttl(), context);
    return sum;
  }

  boolean setCounter(Command.SetCounter set, ApplyContext context) {
    boolean matches = set.expected().isEmpty() || set.expected().get() == counter(set.counter());
    if (matches) {
      writeCounter(set.counter(), set.value(), Optional.empty(), context);
    }
    return matches;
  }

  void write(Table table, String key, byte[] bytes, Optional<String> timer, ApplyContext context) {
    write(table, key, new Row(new Value(bytes, context.index()), timer, null), context);
  }

  private void write(Table table, String key, Row row, ApplyContext context) {
    context.publish(Change.CODEC.encode(new Change(table, key, Optional.of(row.value()))));
    onReplaced(tables.computeIfAbsent(table, _ -> new TreeMap<>()).put(key, row));
    expiring += row.expires() ? 1 : 0;
  }

  void writeEphemeral(EphemeralKey entry, byte[] bytes, ApplyContext context) {
    Row row = new Row(new Value(bytes, context.index()), Optional.empty(), entry);
    write(entry.table(), entry.key(), row, context);
  }

  void remove(Table table, String key, ApplyContext context) {
    SortedMap<String, Row> rows = tables.get(table);
    if (rows != null && rows.containsKey(key)) {
      onReplaced(rows.remove(key));
      context.publish(Change.CODEC.encode(new Change(table, key, Optional.empty())));
      if (rows.isEmpty()) {
        tables.remove(table);
      }
    }
  }

  private void onReplaced(@Nullable Row old) {
    if (old != null && old.expires()) {
      expiring--;
      if (old.ephemeral() != null) {
        onEphemeralReplaced.accept(old.ephemeral(), old.value().bytes());
      }
    }
  }

  private long counter(String name) {
    return get(new Table(Table.Kind.COUNTER, name), Table.ONLY_KEY).map(Value::number).orElse(0L);
  }

  private void writeCounter(String name, long value, Optional<Duration> ttl, ApplyContext context) {
    Table table = new Table(Table.Kind.COUNTER, name);
    Optional<String> timer =
        row(table, Table.ONLY_KEY)
            .flatMap(Row::timer)
            .or(() -> ttl.map(time -> scheduleExpiry(table, Table.ONLY_KEY, time, context)));
    write(table, Table.ONLY_KEY, Value.encode(value), timer, context);
  }

  /**
   * Cancels the timer of an entry that will get another expiry, or checks that one may be added.
   */
  void reserveExpiry(Table table, String key, ApplyContext context) {
    Optional<Row> old = row(table, key).filter(Row::expires);
    if (old.isEmpty() && expiring >= EXPIRING_MAX) {
      throw new CommandRejected(
          "TOO_MANY_EXPIRING",
          "the group has reached its limit of "
              + EXPIRING_MAX
              + " expiring entries. Remove some, or shorten their time to live");
    }
    old.flatMap(Row::timer).ifPresent(context::cancel);
  }

  private String scheduleExpiry(Table table, String key, Duration ttl, ApplyContext context) {
    if (context.version() >= 2) {
      reserveExpiry(table, key, context);
    }
    String timer = "entry " + context.index();
    Command remove = new Command.Put(table, key, Optional.empty(), Optional.empty());
    context.schedule(timer, context.time().plus(ttl), Command.CODEC.encode(remove));
    return timer;
  }

  Optional<Row> row(Table table, String key) {
    return Optional.ofNullable(rows(table).get(key));
  }

  private SortedMap<String, Row> rows(Table table) {
    return tables.getOrDefault(table, Collections.emptySortedMap());
  }
}
