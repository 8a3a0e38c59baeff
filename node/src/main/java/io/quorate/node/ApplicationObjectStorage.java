// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.node.plugin.ObjectStorage;
import java.util.OptionalLong;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The object storage that an application has bound for one replica. It opens a single store for the
 * backends, the startup checks and the switches, because a binding may return the same instance
 * every time. This class is thread-safe.
 */
final class ApplicationObjectStorage implements ObjectStorage {
  private final ObjectStorage bound;
  private @Nullable ObjectStore store; // Guarded by this.

  ApplicationObjectStorage(ObjectStorage bound) {
    this.bound = bound;
  }

  @Override
  public synchronized ObjectStore open(GroupId group, NodeId node) {
    if (store == null) {
      store = bound.open(group, node);
    }
    return new NonClosingStore(store);
  }

  /** Closes the store. The replica opens it again if it is restarted. */
  synchronized void close() {
    if (store != null) {
      store.close();
      store = null;
    }
  }

  private record NonClosingStore(ObjectStore store) implements ObjectStore {
    @Override
    public void submit(ObjectRequest request, long timeoutNanos, Listener listener) {
      store.submit(request, timeoutNanos, listener);
    }

    @Override
    public OptionalLong wallNanos() {
      return store.wallNanos();
    }

    @Override
    public SortedMap<String, Long> counters() {
      return store.counters();
    }

    @Override
    public void close() {}
  }
}
