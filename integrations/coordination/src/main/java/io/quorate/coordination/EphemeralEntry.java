// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.Objects.requireNonNull;

import io.quorate.api.statemachine.Codec;

/**
 * A map entry that lasts as long as its client. One renewal in the background covers all entries of
 * a {@link Coordination}. The group removes them 15 seconds after the last one, not counting its
 * own outages.
 *
 * <p>A renewal restores a missing entry, for example after a partition or a call to {@code remove}.
 * It does not overwrite a value that another writer has set.
 *
 * @param <V> the value type
 */
public final class EphemeralEntry<V> implements AutoCloseable {
  private final GroupClient client;
  private final Codec<V> codec;
  private final EntryRenewer.Entry entry;

  private EphemeralEntry(GroupClient client, Table map, String key, Codec<V> codec) {
    this.client = client;
    this.codec = codec;
    entry = client.renewer().newEntry(map.name(), key);
  }

  static <V> EphemeralEntry<V> start(
      GroupClient client, Table map, String key, Codec<V> codec, V value) {
    var started = new EphemeralEntry<>(client, map, key, codec);
    client.register(client.renewer());
    try {
      started.set(value);
    } catch (RuntimeException e) {
      var _ = client.renewer().close(started.entry);
      throw e;
    }
    return started;
  }

  /** Replaces the value. */
  public void set(V value) {
    client.checkCallable();
    client.resultOf(client.renewer().set(entry, codec.encode(requireNonNull(value, "value"))));
  }

  /**
   * Removes the entry. Waits up to five seconds for the group, and then retries in the background.
   */
  @Override
  public void close() {
    client.renewer().close(entry).join();
  }
}
