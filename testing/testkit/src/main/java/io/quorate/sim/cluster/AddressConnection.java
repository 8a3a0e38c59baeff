// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.client.ExpectedHistory;
import io.quorate.core.client.ReplicaConnector;
import io.quorate.core.client.ReplicaConnector.Identity;
import io.quorate.core.group.GroupView;
import io.quorate.core.port.Gateway;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection to an address. Like TCP, it stays with one process until that stops or
 * hangs.
 */
final class AddressConnection extends SimGateway implements ReplicaConnector.Connection {
  private static final long FAILURE_DELAY_NANOS = 1_000_000;

  /** The interval plus the timeout of gRPC's keep-alive pings. */
  private static final long KEEP_ALIVE_NANOS = 15_000_000_000L;

  private final SimConnector owner;
  private final String address;
  private final ExpectedHistory expected;
  private final Set<Call> pending = new LinkedHashSet<>();
  private @Nullable Target target;
  private @Nullable Target pinged;
  private boolean closed;

  private record Target(SimCluster cluster, SimNode node, int runNumber, SimGateway gateway) {}

  AddressConnection(SimConnector owner, String address, ExpectedHistory expected) {
    this.owner = owner;
    this.address = address;
    this.expected = expected;
    var _ = expected.ready().thenRun(() -> List.copyOf(pending).forEach(Call::send));
  }

  private @Nullable Target connected() {
    Target last = target;
    return last != null
            && last.cluster.equals(owner.cluster())
            && last.node.isUp()
            && last.node.runNumber() == last.runNumber
        ? last
        : null;
  }

  private @Nullable Target connect() {
    if (connected() == null) {
      SimCluster cluster = owner.cluster();
      SimNode node = owner.resolve(address);
      target =
          node == null
              ? null
              : new Target(cluster, node, node.runNumber(), owner.open(node, expected));
    }
    if (target != null && target.node.isPaused() && !target.equals(pinged)) {
      Target hung = target;
      pinged = hung;
      hung.cluster.world().after(KEEP_ALIVE_NANOS, () -> onKeepAliveTimeout(hung));
    }
    return target;
  }

  private void onKeepAliveTimeout(Target hung) {
    pinged = null;
    if (hung.equals(connected()) && hung.node.isPaused()) {
      hung.cluster.world().coverage().hit("client.keep-alive expired");
      disconnect();
    }
  }

  @Override
  public Gateway gateway() {
    return this;
  }

  @Override
  public void identify(long timeoutNanos, Consumer<@Nullable Identity> callback) {
    Target open = connected();
    SimNode node = open == null ? owner.resolve(address) : open.node;
    owner.identify(node, expected, timeoutNanos, callback);
  }

  @Override
  public void reconnect() {
    owner.cluster().world().coverage().hit("client.reconnected");
    disconnect();
  }

  @Override
  public void close() {
    closed = true;
    disconnect();
  }

  private void disconnect() {
    target = null;
    Refusal lost = Refusal.of(RefusalCode.INDETERMINATE, "the connection was closed");
    List.copyOf(pending).forEach(call -> call.refused(call.tag, lost));
  }

  @Override
  void send(Request request, ReplySink sink, long tag) {
    Call call = new Call(sink, tag, request);
    pending.add(call);
    if (closed) {
      call.refused(tag, Refusal.of(RefusalCode.CLOSED, "the connection is closed"));
    } else if (expected.ready().isDone()) {
      call.send();
    }
  }

  /** A call, which waits until the client knows which history to expect. */
  private final class Call implements ReplySink {
    private final ReplySink sink;
    private final long tag;
    private final Request request;

    Call(ReplySink sink, long tag, Request request) {
      this.sink = sink;
      this.tag = tag;
      this.request = request;
    }

    void send() {
      Target to = connect();
      if (to != null) {
        to.gateway.send(request, this, tag);
      } else {
        Refusal down = Refusal.of(RefusalCode.NOT_READY, "no machine has the address " + address);
        owner.cluster().world().after(FAILURE_DELAY_NANOS, () -> refused(tag, down));
      }
    }

    @Override
    public void done(long unused, long index, long epoch, byte[] result) {
      deliver(() -> {
        if (request.subject() == Subject.MEMBERS) {
          GroupView.decode(result)
              .configuration()
              .members()
              .forEach(member -> owner.onLearned(member.address()));
        }
        sink.done(tag, index, epoch, result);
      });
    }

    @Override
    public void refused(long unused, Refusal refusal) {
      deliver(() -> sink.refused(tag, refusal));
    }

    private void deliver(Runnable response) {
      if (pending.remove(this)) {
        owner.deliver(() -> {
          response.run();
          sink.flush();
        });
      }
    }
  }
}
