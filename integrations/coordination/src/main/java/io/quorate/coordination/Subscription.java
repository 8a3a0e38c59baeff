// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import io.quorate.api.error.Closed;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.EventsGone;
import io.quorate.api.watch.Watch;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A running watch. Its listener receives the current state and then each change, in order and on
 * its own thread. An exception from the listener is logged.
 *
 * <p>If the listener falls behind the retained events, or the group is restored or recreated, the
 * listener receives the difference to the current state instead of the missed changes.
 */
public final class Subscription implements AutoCloseable {
  private static final Duration REFUSED_DELAY = Duration.ofSeconds(5);

  private final GroupClient client;
  private final GroupClient.Resource resource = this::close;
  private final Table table;
  private final BiConsumer<String, Optional<Value>> listener;

  /** The entries that the listener has seen. */
  private final Map<String, Value> delivered = new TreeMap<>();

  private volatile boolean closed;
  private volatile @Nullable Watch watch;

  private Subscription(
      GroupClient client, Table table, BiConsumer<String, Optional<Value>> listener) {
    this.client = client;
    this.table = table;
    this.listener = listener;
    if (table.kind() != Table.Kind.MAP) {
      // Report the initial state even if there is no entry.
      delivered.put(Table.ONLY_KEY, new Value(new byte[0], 0));
    }
  }

  static Subscription start(
      GroupClient client, Table table, BiConsumer<String, Optional<Value>> listener) {
    Result initial = client.read(table, Optional.empty());
    Subscription subscription = new Subscription(client, table, listener);
    client.register(subscription.resource);
    var _ = client.runtime().start("a watch", () -> subscription.run(initial));
    return subscription;
  }

  /** Stops the watch. Does not wait for a call of the listener that is in progress. */
  @Override
  public void close() {
    closed = true;
    Watch current = watch;
    if (current != null) {
      current.close();
    }
    client.unregister(resource);
  }

  private void run(Result initial) {
    for (boolean first = true; !closed; first = false) {
      try {
        follow(first ? initial : client.read(table, Optional.empty()));
      } catch (Closed | InterruptedException e) {
        close();
      } catch (ConsensusException e) {
        client.warn(
            "the watch of " + table.name(), "reading the current state again: " + e.getMessage());
        if (!(e instanceof EventsGone)) { // The listener's state is outdated until the next read.
          LockSupport.parkNanos(
              (GroupClient.isTemporary(e) ? LeaseTiming.RETRY_DELAY : REFUSED_DELAY).toNanos());
        }
      }
    }
  }

  private void follow(Result state) throws InterruptedException {
    Set<String> keys = new TreeSet<>(delivered.keySet());
    keys.addAll(state.entries().keySet());
    // Open the watch first, so that it notices if the group is replaced while the listener runs.
    try (Watch events = client.watchAfter(state.number())) {
      watch = events;
      keys.forEach(key -> deliver(key, Optional.ofNullable(state.entries().get(key))));
      while (!closed) {
        Change change = Change.CODEC.decode(events.next().payload());
        if (change.table().equals(table)) {
          deliver(change.key(), change.value());
        }
      }
    }
  }

  private void deliver(String key, Optional<Value> value) {
    Value current = value.orElse(null);
    Value seen = current == null ? delivered.remove(key) : delivered.put(key, current);
    if (!closed && !isSame(seen, current)) {
      GroupClient.runLogged("a watch listener", () -> listener.accept(key, value));
      Thread.interrupted(); // A listener that sets the flag must not end the watch.
    }
  }

  /** Compares the contents too, because a group that was rolled back reuses versions. */
  private static boolean isSame(@Nullable Value one, @Nullable Value other) {
    return one == null || other == null
        ? one == null && other == null
        : one.version() == other.version() && Arrays.equals(one.bytes(), other.bytes());
  }
}
