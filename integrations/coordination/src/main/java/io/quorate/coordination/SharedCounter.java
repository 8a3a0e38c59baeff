// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A linearizable counter that starts at 0. An overflow fails with {@code CommandRejected}. */
public final class SharedCounter {
  private final GroupClient client;
  private final Table table;
  private final @Nullable Lease guard;

  SharedCounter(GroupClient client, String name, @Nullable Lease guard) {
    this.guard = guard;
    this.client = client;
    table = new Table(Table.Kind.COUNTER, name);
  }

  /** Returns a view of this counter whose writes are {@linkplain SharedMap#guardedBy guarded}. */
  public SharedCounter guardedBy(Lease lease) {
    return new SharedCounter(client, table.name(), requireNonNull(lease, "lease"));
  }

  /** Returns the current value. */
  public long get() {
    return client.get(table, Table.ONLY_KEY).map(Value::number).orElse(0L);
  }

  /** Adds 1, and returns the new value. */
  public long incrementAndGet() {
    return addAndGet(1);
  }

  /** Adds a number, which may be negative, and returns the new value. */
  public long addAndGet(long delta) {
    return submit(new Command.Add(table.name(), delta, Optional.empty()));
  }

  /**
   * Like {@link #addAndGet(long)}, and resets the counter after {@code ttl} unless a reset is
   * already scheduled. This counts events in fixed windows, as a rate limit does.
   */
  public long addAndGet(long delta, Duration ttl) {
    return submit(new Command.Add(table.name(), delta, Optional.of(ttl)));
  }

  /** Sets the value. */
  public void set(long value) {
    submit(new Command.SetCounter(table.name(), Optional.empty(), value));
  }

  /** Sets the value and returns true if the counter has the expected value. */
  public boolean compareAndSet(long expected, long value) {
    return submit(new Command.SetCounter(table.name(), Optional.of(expected), value)) != 0;
  }

  /** Resets the counter to 0, cancels its expiry and frees its memory. */
  public void reset() {
    submit(new Command.Put(table, Table.ONLY_KEY, Optional.empty(), Optional.empty()));
  }

  /** Calls the listener with the current value, and after each change. */
  public Subscription watch(LongConsumer listener) {
    requireNonNull(listener, "listener");
    return Subscription.start(
        client, table, (key, value) -> listener.accept(value.map(Value::number).orElse(0L)));
  }

  private long submit(Command.Write write) {
    return client.submit(guard == null ? write : guard.guard(write));
  }
}
