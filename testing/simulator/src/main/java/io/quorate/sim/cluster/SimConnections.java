// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.client.ClientHistoryCheck;
import io.quorate.core.client.GatewayDirectory;
import io.quorate.core.client.SessionGateway;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.ReplicaDoor;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.session.Nonce;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.world.World;
import java.util.Arrays;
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
    return connections.computeIfAbsent(node, id -> new Connection(cluster.node(id), () -> null));
  }

  /** Opens a connection whose calls only a replica of the expected history serves. */
  Gateway open(SimNode node, Supplier<@Nullable GroupHistory> expected) {
    return new Connection(node, expected);
  }

  @Override
  public void close() {
    closed = true;
  }

  /** A call to a replica. The response is sent to the given sink with the given tag. */
  private interface RemoteCall {
    void invoke(ReplicaDoor handler, Gateway.ReplySink sink, long tag);
  }

  private final class Connection implements SessionGateway {
    private final SimNode node;
    private final Supplier<@Nullable GroupHistory> expected;
    private int connectedTo;
    private @Nullable ServerConnection serverConnection;

    Connection(SimNode node, Supplier<@Nullable GroupHistory> expected) {
      this.expected = expected;
      this.node = node;
    }

    @Override
    public void submit(
        GroupIdentity openedIn,
        @Nullable Nonce nonce,
        CommandKind kind,
        long session,
        long sequence,
        long acknowledgedBelow,
        byte[] payload,
        int offset,
        int payloadBytes,
        ReplySink sink,
        long tag) {
      byte[] copy = Arrays.copyOfRange(payload, offset, offset + payloadBytes);
      var attempt = new CommandObserver.Attempt(client, node.id(), kind, sequence, copy);
      sendRequest(
          64L + payloadBytes,
          (handler, serverSink, serverTag) -> {
            Refusal denied = cluster.settings().checkWriteAccess(client, node.id());
            if (denied != null) {
              serverSink.refused(serverTag, denied);
              return;
            }
            handler.submit(
                openedIn,
                nonce,
                kind,
                session,
                sequence,
                acknowledgedBelow,
                copy,
                0,
                copy.length,
                serverSink,
                serverTag);
          },
          cluster.commandObserver().onSend(attempt, sink),
          tag);
    }

    @Override
    public void read(ReadConsistency consistency, byte[] query, ReplySink sink, long tag) {
      sendRequest(
          32L + query.length,
          (handler, serverSink, serverTag) ->
              handler.read(consistency, query, serverSink, serverTag),
          sink,
          tag);
    }

    @Override
    public void ask(Subject subject, byte[] question, ReplySink sink, long tag) {
      sendRequest(
          32L + question.length,
          (handler, serverSink, serverTag) -> handler.ask(subject, question, serverSink, serverTag),
          sink,
          tag);
    }

    @Override
    public void admin(AdminCommand command, ReplySink sink, long tag) {
      sendRequest(
          32,
          (handler, serverSink, serverTag) -> handler.admin(command, serverSink, serverTag),
          sink,
          tag);
    }

    @Override
    public void flush() {}

    private void sendRequest(long sizeBytes, RemoteCall call, ReplySink sink, long tag) {
      GroupHistory history = expected.get();
      network.carry(
          client,
          node.machine().value(),
          sizeBytes,
          () -> deliverRequest(history, call, sink, tag));
    }

    private void deliverRequest(
        @Nullable GroupHistory history, RemoteCall call, ReplySink sink, long tag) {
      boolean delivered =
          node.dispatch(handler -> {
            ServerConnection server = server();
            Refusal otherHistory =
                ClientHistoryCheck.check(node.id(), handler.history(), history, handler);
            if (otherHistory != null) {
              server.refused(server.register(sink, tag), otherHistory);
              return;
            }
            call.invoke(handler, server, server.register(sink, tag));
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
        node.connect(current);
      }
      return current;
    }

    private void sendResponse(long sizeBytes, World.Action arrival) {
      long busyNanos = node.clock().busyNanos();
      if (busyNanos > 0) {
        world.after(busyNanos, () -> carryResponse(sizeBytes, arrival));
      } else {
        carryResponse(sizeBytes, arrival);
      }
    }

    private void carryResponse(long sizeBytes, World.Action arrival) {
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
