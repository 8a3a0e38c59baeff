// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.client.ClientHistoryCheck;
import io.quorate.core.client.ExpectedHistory;
import io.quorate.core.client.GatewayDirectory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.port.Gateway;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.world.World;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One client's connections to all replicas. A connection preserves order, never duplicates, and
 * breaks when either end fails.
 */
final class SimConnections implements GatewayDirectory {
  private final SimCluster cluster;
  private final World world;
  private final SimNetwork network;
  private final String client;
  private final Supplier<List<NodeId>> known;
  private final Map<NodeId, Connection> connections = new TreeMap<>();
  private boolean closed;

  SimConnections(SimCluster cluster, String client, List<NodeId> known) {
    this(cluster, client, known.isEmpty() ? cluster::activeNodes : () -> List.copyOf(known));
  }

  SimConnections(SimCluster cluster, String client, Supplier<List<NodeId>> known) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.network = cluster.network();
    this.client = client;
    this.known = known;
  }

  @Override
  public List<NodeId> nodes() {
    return known.get();
  }

  @Override
  public Gateway gateway(NodeId node) {
    return connections.computeIfAbsent(node, id -> new Connection(cluster.node(id), null));
  }

  /** Opens a connection whose calls only a replica of the expected history serves. */
  SimGateway open(SimNode node, ExpectedHistory expected) {
    return new Connection(node, expected);
  }

  @Override
  public void close() {
    closed = true;
  }

  private final class Connection extends SimGateway {
    private final SimNode node;
    private final @Nullable ExpectedHistory expected;
    private int connectedTo;
    private @Nullable ServerConnection serverConnection;
    private @Nullable ClientHistoryCheck check;
    private @Nullable GroupIdentity checkedId;

    Connection(SimNode node, @Nullable ExpectedHistory expected) {
      this.expected = expected;
      this.node = node;
    }

    @Override
    void send(Request request, ReplySink sink, long tag) {
      ReplySink observed =
          request.attempt() == null
              ? sink
              : cluster.commandObserver().onSend(request.attempt().apply(client, node.id()), sink);
      GroupIdentity id = expected == null ? null : expected.current().id();
      long seenIndex = expected == null ? 0 : expected.seenIndex();
      network.carry(
          client,
          node.machine().value(),
          request.sizeBytes(),
          () -> deliver(id, seenIndex, request, observed, tag));
    }

    private void deliver(
        @Nullable GroupIdentity id, long seenIndex, Request request, ReplySink sink, long tag) {
      boolean delivered =
          node.ask(handler -> {
            ServerConnection server = server();
            long serverTag = server.register(sink, tag);
            if (check == null) {
              check = new ClientHistoryCheck(node.id(), handler);
            }
            if (id != null && !id.equals(checkedId)) {
              checkedId = id;
              check.expect(id, seenIndex);
            }
            Refusal refusal = check.check(handler.history().id(), request.need());
            if (refusal != null) {
              server.refused(serverTag, refusal);
              return;
            }
            Refusal denied =
                request.attempt() == null
                    ? null
                    : cluster.settings().checkWriteAccess(client, node.id());
            if (denied == null) {
              request.call().invoke(handler, server, serverTag);
            } else {
              server.refused(serverTag, denied);
            }
            handler.flush();
          });
      if (!delivered) {
        Refusal gone = Refusal.of(RefusalCode.INDETERMINATE, "connection refused by " + node.id());
        sendResponse(32, () -> sink.refused(tag, gone));
      }
    }

    private ServerConnection server() {
      ServerConnection current = serverConnection;
      if (current == null || connectedTo != node.runNumber()) {
        current = new ServerConnection(world, node.id().value(), this::sendResponse);
        connectedTo = node.runNumber();
        serverConnection = current;
        check = null;
        checkedId = null;
        node.process().connect(current);
      }
      return current;
    }

    private void sendResponse(long sizeBytes, Runnable arrival) {
      long busyNanos = node.clock().busyNanos();
      if (busyNanos > 0) {
        world.after(busyNanos, () -> carryResponse(sizeBytes, arrival));
      } else {
        carryResponse(sizeBytes, arrival);
      }
    }

    private void carryResponse(long sizeBytes, Runnable arrival) {
      network.carry(
          node.machine().value(),
          client,
          sizeBytes,
          () -> {
            if (!closed) {
              arrival.run();
            }
          });
    }
  }
}
