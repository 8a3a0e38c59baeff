// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.replica;

import io.quorate.api.GroupId;
import io.quorate.core.port.Gateway;
import io.quorate.core.runtime.ProcessResource;
import io.quorate.core.runtime.ProcessResources;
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
 * Manages the client connections that a replica opens to its peers to catch up with a backend
 * switch. Idle connections are closed, because they are needed only during a switch or while there
 * is no leader. This class is thread-safe.
 */
public final class BackendSwitchConnections implements AutoCloseable {
  /**
   * The idle timeout. It is longer than any call timeout, so that no pending call is interrupted.
   */
  private static final long IDLE_SECONDS = 15;

  private static final ProcessResource<ScheduledExecutorService> TIMER =
      ProcessResource.timer("quorate-peer-idle");

  private final GroupId group;
  private final Network network;
  private final ProcessResources resources;
  private final Map<Endpoint, RemoteReplica> connections = new TreeMap<>();
  private @Nullable Future<?> idleTimeout;
  private boolean closed;

  public BackendSwitchConnections(GroupId group, Network network, ProcessResources resources) {
    this.resources = resources;
    this.group = group;
    this.network = network;
  }

  public synchronized Gateway gateway(Endpoint address) {
    if (closed) {
      throw new IllegalStateException("the replica is closed");
    }
    cancelTimeout();
    idleTimeout = resources.get(TIMER).schedule(this::disconnect, IDLE_SECONDS, TimeUnit.SECONDS);
    try {
      return connections
          .computeIfAbsent(address, to -> network.connectAsReplica(group, to))
          .gateway();
    } catch (StartException e) {
      // Report the failure as an I/O error, which the caller retries.
      throw new UncheckedIOException(e.getMessage(), new IOException(e));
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
