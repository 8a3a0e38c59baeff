// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.Objects.requireNonNull;

import io.quorate.api.statemachine.Codec;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A small linearizable map with string keys. Values are compared by their encoded bytes.
 *
 * @param <V> the value type
 */
public final class SharedMap<V> {
  private final GroupClient client;
  private final Table table;
  private final Codec<V> codec;
  private final Optional<Duration> ttl;
  private final @Nullable Lease guard;

  SharedMap(
      GroupClient client,
      Table table,
      Codec<V> codec,
      Optional<Duration> ttl,
      @Nullable Lease guard) {
    this.client = client;
    this.table = table;
    this.codec = codec;
    this.ttl = ttl;
    this.guard = guard;
  }

  /**
   * Returns a view of this map whose writes expire after the given consensus time. Every write
   * replaces the expiry of its entry.
   */
  public SharedMap<V> withTtl(Duration ttl) {
    Command.checkTtl(ttl);
    return new SharedMap<>(client, table, codec, Optional.of(ttl), guard);
  }

  /**
   * Returns a view of this map whose writes the group applies only while the lease holds its lock.
   * Later writes throw {@link io.quorate.api.error.CommandRejected} with the reason {@code
   * LEASE_ENDED}, so a delayed write cannot overwrite that of the next holder.
   *
   * @param lease a lease of the same group, which replaces any earlier guard of this view
   */
  public SharedMap<V> guardedBy(Lease lease) {
    return new SharedMap<>(client, table, codec, ttl, requireNonNull(lease, "lease"));
  }

  /** Returns the value of a key, or empty if there is none. */
  public Optional<V> get(String key) {
    return client.get(table, key).map(this::decode);
  }

  /**
   * Returns a consistent copy of all entries.
   *
   * @throws io.quorate.api.error.CommandRejected with the reason {@code MAP_TOO_LARGE} if the
   *     encoded map exceeds 80 MiB
   */
  public SortedMap<String, V> entries() {
    SortedMap<String, V> copy = new TreeMap<>();
    client
        .read(table, Optional.empty())
        .entries()
        .forEach((key, value) -> copy.put(key, decode(value)));
    return copy;
  }

  /** Sets the value of a key. */
  public void put(String key, V value) {
    submit(write(key, encode(value)));
  }

  /**
   * Sets the value of a key until the returned entry is closed or this client dies.
   *
   * @throws IllegalStateException if this view has a time to live or a guard
   */
  public EphemeralEntry<V> putEphemeral(String key, V value) {
    if (ttl.isPresent() || guard != null) {
      throw new IllegalStateException(
          "an ephemeral entry cannot have a time to live or a guard. Use the plain map");
    }
    return EphemeralEntry.start(client, table, key, codec, value);
  }

  /** Sets the value and returns true if the key has no value. */
  public boolean putIfAbsent(String key, V value) {
    return submit(new Command.PutIf(Optional.empty(), write(key, encode(value)))) != 0;
  }

  /** Sets the value and returns true if the key has the expected value. */
  public boolean compareAndSet(String key, V expected, V value) {
    return submit(new Command.PutIf(encode(expected), write(key, encode(value)))) != 0;
  }

  /** Removes a key, and returns true if it had a value. */
  public boolean remove(String key) {
    return submit(write(key, Optional.empty())) != 0;
  }

  /** Removes a key and returns true if it has the expected value. */
  public boolean remove(String key, V expected) {
    return submit(new Command.PutIf(encode(expected), write(key, Optional.empty()))) != 0;
  }

  /**
   * Calls the listener with each current entry, and after each change. The value is empty if the
   * entry was removed or has expired. The size limit of {@link #entries} applies.
   */
  public Subscription watch(BiConsumer<String, Optional<V>> listener) {
    requireNonNull(listener, "listener");
    return Subscription.start(
        client, table, (key, value) -> listener.accept(key, value.map(this::decode)));
  }

  private Command.Put write(String key, Optional<byte[]> value) {
    return new Command.Put(table, key, value, ttl);
  }

  private Optional<byte[]> encode(V value) {
    return Optional.of(codec.encode(requireNonNull(value, "value")));
  }

  private V decode(Value value) {
    return codec.decode(value.bytes());
  }

  private long submit(Command.Write write) {
    return client.submit(guard == null ? write : guard.guard(write));
  }
}
