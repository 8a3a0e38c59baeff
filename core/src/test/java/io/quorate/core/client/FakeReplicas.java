// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.events.EventPage;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.session.OpenSessionCommand;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Fake replicas that record requests and let the test respond to them. */
final class FakeReplicas implements GatewayDirectory {

  /** A received request that is waiting for the test to respond. */
  record ReceivedRequest(
      CommandKind kind,
      long session,
      long sequence,
      long acknowledgedBelow,
      String payload,
      Gateway.ReplySink sink,
      long tag) {
    void reply(String result) {
      sink.done(tag, 100 + sequence, 1, result.getBytes(StandardCharsets.UTF_8));
    }

    void replyWithPage(EventPage page) {
      sink.done(tag, 0, 0, page.encode());
    }

    void reject(RefusalCode code, @Nullable NodeId leader) {
      sink.refused(tag, new Refusal(code, leader, code.name()));
    }

    void replyWithSession(long id, long ttlNanos) {
      sink.done(tag, id, 1, OpenSessionCommand.encodeResult(id, ttlNanos));
    }
  }

  static final class FakeGateway implements Gateway {
    final List<ReceivedRequest> received = new ArrayList<>();

    /**
     * The requests that the client sent to find a new leader while another replica was
     * unresponsive.
     */
    final List<ReceivedRequest> probes = new ArrayList<>();

    /** If set, every request is rejected immediately with this refusal. */
    @Nullable Refusal refusal;

    /** If set, every call throws this exception. */
    @Nullable RuntimeException failure;

    @Override
    public void submit(SubmitRequest command, ReplySink sink, long tag) {
      receive(
          new ReceivedRequest(
              command.kind(),
              command.session(),
              command.sequence(),
              command.acknowledgedBelow(),
              new String(command.payload(), StandardCharsets.UTF_8),
              sink,
              tag));
    }

    @Override
    public void read(ReadConsistency consistency, byte[] query, ReplySink sink, long tag) {
      receive(
          new ReceivedRequest(
              CommandKind.PLAIN,
              0,
              0,
              0,
              "read " + new String(query, StandardCharsets.UTF_8),
              sink,
              tag));
    }

    @Override
    public void ask(Subject subject, byte[] question, ReplySink sink, long tag) {
      String position =
          subject == Subject.EVENTS ? " " + EventPage.Query.decode(question).from() : "";
      receive(new ReceivedRequest(CommandKind.PLAIN, 0, 0, 0, subject + position, sink, tag));
    }

    @Override
    public void admin(AdminCommand command, ReplySink sink, long tag) {
      throw new AssertionError("unexpected admin request");
    }

    @Override
    public void flush() {}

    private void receive(ReceivedRequest call) {
      RuntimeException thrown = failure;
      if (thrown != null) {
        throw thrown;
      }
      Refusal now = refusal;
      if (now != null) {
        call.sink.refused(call.tag, now);
      } else if (call.kind == CommandKind.KEEP_ALIVE && call.tag == 0) {
        probes.add(call);
      } else {
        received.add(call);
      }
    }

    /** Removes and returns the received requests. */
    List<ReceivedRequest> take() {
      List<ReceivedRequest> all = List.copyOf(received);
      received.clear();
      return all;
    }

    ReceivedRequest takeOne() {
      List<ReceivedRequest> all = take();
      if (all.size() != 1) {
        throw new AssertionError("expected one call, got " + all);
      }
      return all.get(0);
    }
  }

  private final Map<NodeId, FakeGateway> fakes = new LinkedHashMap<>();

  /** The result of {@link #turn}. */
  long followNanos = Long.MAX_VALUE;

  /** The result of {@link #chooseReadReplica}. */
  int readReplica;

  /** The replicas that the client has reported as unreachable. */
  final List<String> unreachable = new ArrayList<>();

  volatile GroupHistory history = GroupHistory.UNKNOWN;

  FakeReplicas(String... names) {
    for (String name : names) {
      fakes.put(NodeId.of(name), new FakeGateway());
    }
  }

  FakeGateway at(String name) {
    FakeGateway fake = fakes.get(NodeId.of(name));
    if (fake == null) {
      throw new AssertionError("no replica " + name);
    }
    return fake;
  }

  void remove(String name) {
    fakes.remove(NodeId.of(name));
  }

  /** Makes all replicas refuse every request at once, or record them again if the code is null. */
  void refuseAll(@Nullable RefusalCode code) {
    fakes
        .values()
        .forEach(fake -> fake.refusal = code == null ? null : Refusal.of(code, code.name()));
  }

  /** Removes and returns the requests received by all replicas. */
  List<ReceivedRequest> takeAll() {
    List<ReceivedRequest> all = new ArrayList<>();
    fakes.values().forEach(fake -> all.addAll(fake.take()));
    return all;
  }

  @Override
  public List<NodeId> nodes() {
    return List.copyOf(fakes.keySet());
  }

  @Override
  public Gateway gateway(NodeId node) {
    return at(node.value());
  }

  @Override
  public GroupHistory history() {
    return history;
  }

  @Override
  public int chooseReadReplica(RandomGenerator random) {
    return readReplica;
  }

  @Override
  public long turn(long nowNanos, boolean hasSessions) {
    return followNanos;
  }

  @Override
  public void close() {}

  @Override
  public synchronized void unreachable(NodeId node) {
    unreachable.add(node.value());
  }
}
