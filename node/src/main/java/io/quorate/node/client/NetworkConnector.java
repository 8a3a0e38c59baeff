// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.client;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.client.ExpectedHistory;
import io.quorate.core.client.ReplicaConnector;
import io.quorate.core.port.Gateway;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.Network.Introduction;
import io.quorate.node.plugin.Network.RemoteReplica;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Connects the client of a group through a {@link Network}. */
public record NetworkConnector(GroupId group, Network network) implements ReplicaConnector {
  private static final Logger LOG = ReplicaLogger.of(NetworkConnector.class);

  /** Converts addresses to the form that the client uses. */
  public static Map<NodeId, String> toText(Map<NodeId, Endpoint> endpoints) {
    Map<NodeId, String> addresses = new TreeMap<>();
    endpoints.forEach((node, endpoint) -> addresses.put(node, endpoint.toString()));
    return addresses;
  }

  /**
   * Returns the replica behind a connection of this class. Its gateway does not check the history,
   * so use it only to observe a replica.
   *
   * @param misdirected selects the open connections that must not be used again
   */
  public static RemoteReplica replicaOf(Connection connection, Predicate<Identity> misdirected) {
    RemoteReplica replica = ((RemoteConnection) connection).replica;
    replica.redialIf(found -> misdirected.test(identityOf(found)));
    return replica;
  }

  /** Converts a response to the form that the client uses. */
  public static Identity identityOf(Introduction found) {
    return new Identity(
        found.node(),
        found.history(),
        toText(found.members()),
        toText(found.announced()),
        found.past());
  }

  @Override
  public Connection connect(String address, ExpectedHistory expected) {

    RemoteReplica replica = network.connect(group, Endpoint.parse(address));
    return new RemoteConnection(replica, replica.gateway(expected));
  }

  @Override
  public @Nullable Connection tryConnect(String address, ExpectedHistory expected) {
    try {
      return connect(address, expected);
    } catch (RuntimeException e) {
      LOG.warn("cannot connect to {}: {}", address, e.getMessage());
      return null;
    }
  }

  private record RemoteConnection(RemoteReplica replica, Gateway gateway) implements Connection {
    @Override
    public void identify(long timeoutNanos, Consumer<@Nullable Identity> callback) {
      // An exception in the network must fail only this request, not the client's timer task.
      var _ =
          CompletableFuture.completedFuture(timeoutNanos)
              .thenCompose(replica::introduction)
              .thenApply(NetworkConnector::identityOf)
              .whenComplete((identity, failure) -> callback.accept(identity));
    }

    @Override
    public void reconnect() {
      replica.reconnect();
    }

    @Override
    public void close() {
      replica.close();
    }
  }
}
