// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.GroupId;
import io.quorate.core.port.Gateway;
import io.quorate.core.runtime.ThreadPools;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.Network.RemoteReplica;
import io.quorate.node.plugin.StartException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The client connections with which a replica follows a backend switch. They are needed only during
 * a switch or while there is no leader, so they are closed when idle. This class is thread-safe.
 */
final class PeerConnections implements AutoCloseable {
  /** Longer than the timeout of any call on these connections. */
  private static final long IDLE_SECONDS = 15;

  private static final ScheduledExecutorService TIMER = ThreadPools.timer("quorate-peer-idle");

  private final GroupId group;
  private final Network network;
  private final Map<Endpoint, RemoteReplica> connections = new TreeMap<>();
  private @Nullable Future<?> idleTimeout;
  private boolean closed;

  PeerConnections(GroupId group, Network network) {
    this.group = group;
    this.network = network;
  }

  synchronized Gateway gateway(Endpoint address) {
    if (closed) {
      throw new IllegalStateException("the replica is closed");
    }
    cancelTimeout();
    idleTimeout = TIMER.schedule(this::disconnect, IDLE_SECONDS, TimeUnit.SECONDS);
    try {
      return connections
          .computeIfAbsent(address, to -> network.connectAsReplica(group, to))
          .gateway();
    } catch (StartException e) {
      throw new UncheckedIOException(e.getMessage(), new IOException(e)); // The caller retries.
    }
  }

  private void cancelTimeout() {
    if (idleTimeout != null) {
      idleTimeout.cancel(false);
    }
  }

  private synchronized void disconnect() {
    connections.values().forEach(RemoteReplica::close);
    connections.clear();
  }

  @Override
  public synchronized void close() {
    closed = true;
    cancelTimeout();
    disconnect();
  }
}
