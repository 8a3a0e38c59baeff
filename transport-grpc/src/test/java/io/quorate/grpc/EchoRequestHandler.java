// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Role;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.ReplicaStatus;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A fake request handler that records and echoes requests. Tests can make it reject commands or
 * delay responses.
 */
public final class EchoRequestHandler implements LocalGateway {
  /** A received command. */
  public record Command(
      CommandKind kind, long session, long sequence, long acknowledgedBelow, byte[] payload) {}

  private record DelayedResponse(ReplySink sink, long tag, byte[] result) {}

  private final List<Command> commands = new ArrayList<>();
  private final List<ReadConsistency> reads = new ArrayList<>();
  private final List<AdminCommand> admins = new ArrayList<>();
  private final List<DelayedResponse> held = new ArrayList<>();
  private final Set<ReplySink> answered = new LinkedHashSet<>();
  private @Nullable Function<Command, @Nullable Refusal> refusals;
  private boolean holding;
  private long index;
  private volatile GroupHistory history = GroupHistory.UNKNOWN;

  /** Makes the replica report a group id. */
  public EchoRequestHandler withGroupId(long id) {
    history = GroupHistory.of(GroupIdentity.of(id));
    return this;
  }

  @Override
  public GroupHistory history() {
    return history;
  }

  /** Rejects each command for which the function returns a refusal. */
  public synchronized EchoRequestHandler rejectWith(
      Function<Command, @Nullable Refusal> rejection) {
    refusals = rejection;
    return this;
  }

  /** Delays all responses until {@link #release} is called. */
  public synchronized EchoRequestHandler hold() {
    holding = true;
    return this;
  }

  /** Sends the delayed responses. */
  public void release() {
    release(UnaryOperator.identity());
  }

  /** Sends the delayed responses, with results computed from the requests. */
  public void release(UnaryOperator<byte[]> resultOf) {
    List<DelayedResponse> answers;
    synchronized (this) {
      holding = false;
      answers = List.copyOf(held);
      held.clear();
    }
    answers.forEach(a -> a.sink.done(a.tag, 1, 1, resultOf.apply(a.result)));
    answers.forEach(a -> a.sink.flush());
  }

  /** Returns the commands received so far. */
  public synchronized List<Command> commands() {
    return List.copyOf(commands);
  }

  /** Returns the number of commands received so far. */
  public synchronized int count() {
    return commands.size();
  }

  /** Returns the consistency level of each read received so far. */
  public synchronized List<ReadConsistency> reads() {
    return List.copyOf(reads);
  }

  /** Returns the admin requests received so far. */
  public synchronized List<AdminCommand> admins() {
    return List.copyOf(admins);
  }

  @Override
  public synchronized void submit(SubmitRequest request, ReplySink sink, long tag) {
    Command command =
        new Command(
            request.kind(),
            request.session(),
            request.sequence(),
            request.acknowledgedBelow(),
            request.payload());
    commands.add(command);
    Refusal refusal = refusals == null ? null : refusals.apply(command);
    if (refusal != null) {
      sink.refused(tag, refusal);
      answered.add(sink);
    } else if (holding) {
      held.add(new DelayedResponse(sink, tag, command.payload));
    } else {
      sink.done(tag, ++index, 7, command.payload);
      answered.add(sink);
    }
  }

  @Override
  public synchronized void read(
      ReadConsistency consistency, byte[] query, ReplySink sink, long tag) {
    reads.add(consistency);
    if (holding) {
      held.add(new DelayedResponse(sink, tag, query));
    } else {
      sink.done(tag, index, 0, query);
      sink.flush();
    }
  }

  @Override
  public void ask(Subject subject, byte[] question, ReplySink sink, long tag) {
    read(ReadConsistency.LEASE, question, sink, tag);
  }

  @Override
  public synchronized void admin(AdminCommand command, ReplySink sink, long tag) {
    admins.add(command);
    if (command instanceof AdminCommand.TakeSnapshot) {
      sink.refused(tag, Refusal.of(RefusalCode.UNSUPPORTED, "snapshots are not supported"));
    } else {
      sink.done(tag, 0, 0, new byte[0]);
    }
    sink.flush();
  }

  @Override
  public synchronized void flush() {
    answered.forEach(ReplySink::flush);
    answered.clear();
  }

  @Override
  public ReplicaReport report() {
    NodeId self = NodeId.of("n1");
    TreeMap<String, Long> counters = new TreeMap<>();
    counters.put("commands_applied", 41L);
    return new ReplicaReport(
        GroupId.of("orders"),
        "raft",
        new ReplicaStatus(
            self,
            Role.LEADER,
            "leader",
            3,
            self,
            "won the election of term 3",
            5,
            90,
            89,
            88,
            List.of(new ReplicaStatus.Peer(NodeId.of("n2"), "pipeline", 87, 1_000)),
            new TreeMap<>(Map.of("root_version", "7", "window", "2 of 4 slots"))),
        88,
        1_234,
        1 << 20,
        new SnapshotRef(
            "4-2-ab", 4, 2, new ChainHash(1, 2), 99, 1_000, new byte[] {1}, 77, new byte[32]),
        12,
        true,
        "ok",
        counters,
        List.of());
  }
}
