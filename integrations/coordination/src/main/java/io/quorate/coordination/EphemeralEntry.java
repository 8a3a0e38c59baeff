// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.Objects.requireNonNull;

import io.quorate.api.statemachine.Codec;

/**
 * A map entry that is renewed in the background. The group removes it 15 seconds after the last
 * renewal, not counting its own outages.
 *
 * <p>A renewal restores a missing entry, for example after a partition or a call to {@code remove}.
 * It does not overwrite a value that another writer has set.
 *
 * @param <V> the value type
 */
public final class EphemeralEntry<V> implements AutoCloseable {
  private final GroupClient client;
  private final Codec<V> codec;
  private final EntryRenewer renewer;

  private EphemeralEntry(GroupClient client, OwnedKey key, Codec<V> codec) {
    this.client = client;
    this.codec = codec;
    renewer = new EntryRenewer(client, key);
  }

  static <V> EphemeralEntry<V> start(GroupClient client, OwnedKey key, Codec<V> codec, V value) {
    var entry = new EphemeralEntry<>(client, key, codec);
    client.register(entry.renewer);
    try {
      entry.set(value);
    } catch (RuntimeException e) {
      entry.renewer.stop();
      throw e;
    }
    entry.renewer.scheduleRenewal();
    return entry;
  }

  /** Replaces the value. */
  public void set(V value) {
    client.checkCallable();
    renewer.set(codec.encode(requireNonNull(value, "value")));
  }

  /** Removes the entry. If the group does not respond within five seconds, it expires instead. */
  @Override
  public void close() {
    renewer.stop();
    renewer.stopped().join();
  }
}
