// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.quorate.api.NodeId;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.port.LocalGateway;
import io.quorate.grpc.access.AccessLevel;
import io.quorate.grpc.access.CallerIdentity;
import io.quorate.grpc.codec.Frame;
import io.quorate.grpc.codec.MessageStream;
import io.quorate.node.config.Endpoint;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Accepts client streams while the replica is available. */
final class ClientService {
  final ServerConfig config;
  final BackendSwitchAccessPolicy switchAccess = new BackendSwitchAccessPolicy();
  private final ClientMemory memory;
  private final Set<ClientConnection> connections = ConcurrentHashMap.newKeySet();
  private volatile @Nullable LocalGateway handler;
  private volatile Supplier<SortedMap<NodeId, Endpoint>> members;
  private final CompletableFuture<Void> drained = new CompletableFuture<>();
  private volatile boolean closed;
  private volatile GroupHistory lastHistory = GroupHistory.UNKNOWN;

  ClientService(ServerConfig config, ClientMemory memory) {
    this.memory = memory;
    this.config = config;
    this.members = config::members;
  }

  /** Sets the source of member addresses. */
  void setMemberSource(Supplier<SortedMap<NodeId, Endpoint>> to) {
    members = to;
  }

  /** Returns the member addresses to advertise to clients. */
  SortedMap<NodeId, Endpoint> members() {
    return members.get();
  }

  /** Returns the addresses that peers advertise, where they differ from {@link #members}. */
  SortedMap<NodeId, Endpoint> announcedAddresses() {
    SortedMap<NodeId, Endpoint> announced = new TreeMap<>();
    LocalGateway replica = handler;
    if (replica != null) {
      replica
          .announcedAddresses()
          .forEach((node, address) -> announced.put(node, Endpoint.parse(address)));
    }
    announced.entrySet().removeAll(members().entrySet());
    return announced;
  }

  CallerIdentity identify(Attributes connection, Metadata headers) {
    return new CallerIdentity(config.access(), config.group(), this::members, connection, headers);
  }

  ClientMemory memory() {
    return memory;
  }

  void open(LocalGateway to) {
    handler = to;
  }

  @Nullable LocalGateway handler() {
    return handler;
  }

  /**
   * Returns the last known history of the replica, which may report none during a backend switch.
   */
  GroupHistory history() {
    LocalGateway replica = handler;
    GroupHistory latest = replica == null ? lastHistory : replica.history();
    if (latest.id().isKnown() && !latest.equals(lastHistory)) {
      lastHistory = latest;
    }
    return lastHistory;
  }

  /** Returns true if new clients are accepted. */
  boolean isOpen() {
    return !closed && handler != null;
  }

  /** Rejects new clients and closes each existing stream once its pending calls have completed. */
  CompletableFuture<Void> drain() {
    closed = true;
    connections.forEach(ClientConnection::drain);
    onEnd();
    return drained.copy();
  }

  /** Rejects new clients and closes the existing streams. */
  void close() {
    closed = true;
    connections.forEach(ClientConnection::close);
    memory.requests().close(); // A replica that is stuck never answers its calls.
  }

  private void onEnd() {
    if (closed && connections.isEmpty()) {
      drained.complete(null);
    }
  }

  void onClosed(ClientConnection connection) {
    connections.remove(connection);
    onEnd();
  }

  void accept(MessageStream<Frame> stream, Metadata headers) {
    LocalGateway to = handler;
    if (closed || to == null) {
      stream.close(
          ClientConnection.rejection(
              "node " + config.self() + (closed ? " is closing" : " is starting")));
      return;
    }
    CallerIdentity caller = identify(stream.attributes(), headers);
    // The check marks the connection as authorized, which it must be before a large frame arrives.
    var _ = caller.hasAccess(AccessLevel.READ);
    var connection = new ClientConnection(this, to, caller, stream);
    connections.add(connection);
    if (closed) {
      // Drain the connection here, because a concurrent shutdown may have missed it.
      connection.drain();
    }
    connection.start();
  }
}
