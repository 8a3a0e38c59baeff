// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.NodeId;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.QueryView;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.StateMachineWrapper;
import io.quorate.core.apply.StateTransaction;
import io.quorate.sim.workload.LoadProfile;
import io.quorate.sim.world.World;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Wraps one replica's state machine and records what it applies. Prefixes snapshots and query
 * results with their log index.
 */
final class RecordingStateMachine<M extends StateMachine> implements StateMachineWrapper {
  private final StateMachine machine;
  private final boolean isNewCode;
  private final NodeId node;
  private final StateMachineTestConfig<M, ?, ?> config;
  private final World world;
  private final ExecutionTree tree;
  private final LoadProfile profile;
  private ExecutionLog log;
  private long index;

  RecordingStateMachine(
      NodeId node,
      StateMachineTestConfig<M, ?, ?> config,
      World world,
      ExecutionTree tree,
      LoadProfile profile,
      boolean isNewCode) {
    this.machine = (isNewCode ? config.latest() : config.factory).get();
    this.isNewCode = isNewCode;
    this.node = node;
    this.config = config;
    this.world = world;
    this.tree = tree;
    this.log = tree.logs().getFirst();
    this.profile = profile;
  }

  /** Returns the index of the last applied command. */
  long index() {
    return index;
  }

  int stateHash() {
    return Arrays.hashCode(StateSerializer.serialize(machine));
  }

  /** Decodes a result of {@link #query(byte[], QueryContext)} into the answer and its context. */
  static RecordedQuery decodeQueryResult(byte[] query, byte[] encodedResult) {
    ByteBuffer in = ByteBuffer.wrap(encodedResult);
    long index = in.getLong();
    long timeNanos = in.getLong();
    int version = in.getInt();
    return new RecordedQuery(
        index,
        timeNanos,
        version,
        query,
        Arrays.copyOfRange(encodedResult, in.position(), encodedResult.length));
  }

  @Override
  public StateMachine wrapped() {
    return machine;
  }

  @Override
  public void upgrade(int fromVersion, ApplyContext context) {
    ReplayContext recording = new ReplayContext(context);
    CommandOutcome outcome = recording.upgrade(machine, fromVersion);
    AppliedCommand applied = record(recording, fromVersion, new byte[0], outcome);
    if (outcome.thrown() != null) {
      log.fail(applied, "upgrade() threw " + outcome.thrown() + " at ");
    }
  }

  @Override
  public byte[] apply(byte[] command, ApplyContext context) {
    profile.onApply(node);
    byte[] kept = command.clone();
    ReplayContext recording = new ReplayContext(context);
    byte[] result = null;
    RuntimeException thrown = null;
    try {
      // Roll a RocksState back here, before the invariants are checked.
      result = new StateTransaction().apply(machine, command, recording);
    } catch (RuntimeException e) {
      thrown = e;
    }
    CommandOutcome outcome = recording.outcome(result == null ? null : result.clone(), thrown);
    AppliedCommand applied = record(recording, 0, kept, outcome);
    if (thrown != null) {
      throw thrown;
    }
    if (result == null) {
      log.fail(applied, "apply() returned null for ");
      return new byte[0];
    }
    return result;
  }

  private AppliedCommand record(
      ReplayContext context, int fromVersion, byte[] command, CommandOutcome outcome) {
    // Until the new version is active, replicas may run different code, so do not compare exception
    // messages or snapshot bytes.
    UpgradeSpec upgrade = config.upgrade;
    boolean mixed = upgrade != null && context.version() <= upgrade.oldVersion();
    AppliedCommand applied =
        new AppliedCommand(
            context.index(),
            context.epoch(),
            context.timeNanos(),
            context.version(),
            fromVersion,
            command,
            mixed ? outcome.ignoringText() : outcome,
            context.cancelled());
    log = tree.follow(log, index, applied);
    index = context.index();
    log.onApplied(node, applied, config.audit && !mixed ? stateHash() : null);
    if (outcome.thrown() == null) {
      log.events().onPublished(index, context.published());
    }
    checkInvariants(applied);
    return applied;
  }

  private void checkInvariants(@Nullable AppliedCommand applied) {
    config.invariants.forEach((name, invariant) -> {
      if (!holds(name, invariant)) {
        String what = "the invariant \"" + name + "\" is violated on " + node + " by ";
        if (applied == null) {
          world.fail(what + "a snapshot");
        } else {
          log.fail(applied, what);
        }
      }
    });
  }

  // The type M is erased, so a mismatch shows up as a ClassCastException in the invariant.
  @SuppressWarnings("unchecked")
  private boolean holds(String name, Predicate<? super M> invariant) {
    try {
      return invariant.test((M) machine);
    } catch (ClassCastException e) {
      if (isNewCode) {
        log.onSkipped(
            "the invariant \"" + name + "\" on the new code: it accepts only the old class");
        return true;
      }
      throw e;
    }
  }

  @Override
  public byte[] query(byte[] query, QueryContext context) {
    if (tree.allowsBranches()) {
      return queryAndRecord(query, context);
    }
    return withContext(machine.query(query, context), context);
  }

  /** Passes a view on, so that its answer is checked against the state at its index. */
  @Override
  public @Nullable QueryView queryView(byte[] query) {
    QueryView view = tree.allowsBranches() ? null : machine.queryView(query);
    if (view == null) {
      return null;
    }
    return new QueryView() {
      @Override
      public byte[] answer(QueryContext context) {
        return withContext(view.answer(context), context);
      }

      @Override
      public void close() {
        view.close();
      }
    };
  }

  private static byte[] withContext(byte[] answer, QueryContext context) {
    return ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES + answer.length)
        .putLong(context.index())
        .putLong(context.timeNanos())
        .putInt(context.version())
        .put(answer)
        .array();
  }

  /** Records the answer here, because a client does not know which history has answered. */
  private byte[] queryAndRecord(byte[] query, QueryContext context) {
    // The context's index may be that of a command of the operator, which the log omits.
    var asked =
        new RecordedQuery(
            index, context.timeNanos(), context.version(), query.clone(), new byte[0]);
    byte[] answer = machine.query(query, asked);
    log.onQueryCompleted(
        new RecordedQuery(
            index, asked.timeNanos(), asked.version(), asked.query(), answer.clone()));
    return answer;
  }

  @Override
  public SnapshotSource capture() {
    long captured = index;
    int history = tree.logs().indexOf(log);
    SnapshotSource prefix =
        out -> {
          new DataOutputStream(out).writeLong(captured);
          if (tree.allowsBranches()) {
            new DataOutputStream(out).writeInt(history);
          }
        };
    return new PrefixedSnapshot(prefix, /* comparesPrefix= */ false, machine.capture());
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    index = new DataInputStream(in).readLong();
    if (tree.allowsBranches()) {
      log = tree.logs().get(new DataInputStream(in).readInt());
    }
    machine.restore(in, version);
    checkInvariants(null);
  }
}
