// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.sim.check.Call;
import io.quorate.sim.check.History;
import io.quorate.sim.check.Linearizability;
import io.quorate.sim.check.Models;
import io.quorate.sim.check.Verdict;
import io.quorate.sim.oracle.Oracle;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.trace.TraceLine;
import io.quorate.sim.workload.KvCommand.Op;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the clients' requests and responses against the replicated state.
 *
 * <p>Every response carries the index of the state that produced it, so it can be checked on
 * arrival. It must match the committed log at that index, and the index must respect real-time
 * order. Given the log, this checks linearizability in linear time. At the end, {@link
 * Linearizability} checks the same history against a model, without the log.
 */
public final class Ledger {
  // The time limit is high so that only the step limit applies, which keeps runs deterministic.
  private static final Linearizability.Limits SEARCH =
      new Linearizability.Limits(300_000, Duration.ofHours(1));

  private record AppliedOperation(long id, KvAnswer response) {}

  private record ObservedIndex(long nanos, long index) {}

  private final World world;
  private final Oracle oracle;
  private final List<ClientOperation> operations = new ArrayList<>();
  private final Map<Long, AppliedOperation> effects = new HashMap<>();
  private final Map<Long, Long> atMostOnceIndexes = new HashMap<>();

  /**
   * The index at which each command was first applied, for commands that may be applied more than
   * once.
   */
  private final Map<Long, Long> firstAppliedIndexes = new HashMap<>();

  private final PublishedEventTracker events = new PublishedEventTracker();
  private final Map<Integer, TreeMap<Long, Long>> valuesByKey = new TreeMap<>();
  private final List<ObservedIndex> known = new ArrayList<>();
  private long knownIndex;
  private long applied;
  private boolean undecided;

  private final History history = new History();

  /** Creates an empty ledger. */
  public Ledger(World world, Oracle oracle) {
    this.world = world;
    this.oracle = oracle;
    known.add(new ObservedIndex(0, 0));
  }

  PublishedEventTracker events() {
    return events;
  }

  /** Returns the number of operations invoked so far. */
  public long called() {
    return operations.size();
  }

  /** Returns the number of operations that completed with a result. */
  public long completed() {
    return operations.stream()
        .filter(operation -> operation.status == ClientOperation.Status.DONE)
        .count();
  }

  /** Returns the value that {@link #knownIndex} had at the given time. */
  private long knownIndexAt(long nanos) {
    int low = 0;
    int high = known.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (known.get(middle).nanos() <= nanos) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return known.get(low).nanos() <= nanos ? known.get(low).index() : 0;
  }

  /** Records the submission of a command. */
  ClientOperation onSubmit(String client, KvCommand command) {
    return onInvoke(
        new ClientOperation(
            client, command.id(), command, null, command.key(), world.now(), knownIndex));
  }

  /** Records that another client resubmits a command with its ticket. */
  ClientOperation onResubmit(String client, ClientOperation original) {
    var again =
        new ClientOperation(
            client,
            original.id,
            original.command,
            null,
            original.key,
            world.now(),
            original.knownIndex);
    again.resubmission = true;
    return onInvoke(again);
  }

  /** Records the start of a read. */
  ClientOperation onRead(String client, long id, int key, ReadConsistency consistency) {
    return onInvoke(
        new ClientOperation(client, id, null, consistency, key, world.now(), knownIndex));
  }

  private ClientOperation onInvoke(ClientOperation operation) {
    operations.add(operation);
    Call call = operation.modelCall();
    if (call != null) {
      int client = (int) (operation.id >>> 32);
      operation.historyId = history.call(client, call, world.now());
    }
    world.trace(
        TraceKind.CALL, operation.client, TraceLine.lazy(operation::describeRequest), operation.id);
    return operation;
  }

  /** Records the result or failure of a call. */
  void onComplete(
      ClientOperation operation, @Nullable Receipt receipt, @Nullable Throwable failure) {
    if (receipt != null) {
      onSuccess(operation, receipt.index(), receipt.result());
    } else {
      onFailure(operation, failure);
    }
  }

  /** Records the result or failure of a read. */
  void onReadComplete(
      ClientOperation operation, byte @Nullable [] result, @Nullable Throwable failure) {
    if (result != null) {
      onSuccess(operation, 0, result);
    } else {
      onFailure(operation, failure);
    }
  }

  private void onFailure(ClientOperation operation, @Nullable Throwable failure) {
    Throwable cause = WorkloadClient.unwrap(failure);
    onFailure(operation, WorkloadClient.outcomeOf(cause), cause.getClass().getSimpleName());
  }

  /** Records and checks a successful response. A read takes its index from the result. */
  void onSuccess(ClientOperation operation, long commandIndex, byte[] result) {
    KvAnswer response = KvAnswer.decode(result);
    long index = operation.command == null ? response.index() : commandIndex;
    operation.status = ClientOperation.Status.DONE;

    operation.index = index;
    operation.response = response;
    if (operation.historyId >= 0) {
      history.ok(operation.historyId, operation.modelResponse(response), index, world.now());
    }
    world.trace(TraceKind.REPLY, operation.client, operation, index);
    if (operation.command != null) {
      checkWrite(operation, response);
    } else {
      world.coverage().hit("read." + kindOf(operation.consistency));
      checkRead(operation, response);
    }
    if (index > knownIndex && advancesKnownIndex(operation)) {
      knownIndex = index;
      known.add(new ObservedIndex(world.now(), index));
    }
  }

  private boolean advancesKnownIndex(ClientOperation operation) {
    return oracle.forIndex(operation.index).traits().shownIsKnown() || !operation.mayBeStale();
  }

  /** Records and checks an error response. */
  void onFailure(ClientOperation operation, Outcome outcome, String reason) {
    operation.markFailed(outcome);
    if (operation.historyId >= 0 && operation.status == ClientOperation.Status.REFUSED) {
      history.fail(operation.historyId, reason, world.now());
    } else if (operation.historyId >= 0) {
      history.info(operation.historyId, reason, world.now());
    }
    world.coverage().hit("operation." + operation.status + " " + reason);
    world.trace(TraceKind.REPLY, operation.client, operation + " " + reason, outcome.ordinal());
    if (operation.command != null) {
      checkOutcome(operation);
    }
  }

  private static String kindOf(@Nullable ReadConsistency consistency) {
    return consistency == null
        ? "linearizable"
        : consistency.getClass().getSimpleName().toLowerCase(Locale.ROOT);
  }

  private void checkWrite(ClientOperation operation, KvAnswer response) {
    AppliedOperation effect = effects.get(operation.index);
    KvCommand command = operation.command;
    if (effect == null || effect.id() != operation.id) {
      world.fail(
          operation.client
              + " received a response for "
              + operation
              + ", but the log has a different command at that index: "
              + effect);
    } else if (!effect.response().equals(response)) {
      world.fail(
          operation
              + " returned the wrong result; the result expected from the log is "
              + effect.response());
    } else if (operation.index <= operation.knownIndex && command != null && command.once()) {
      world.fail(
          operation
              + " took effect before index "
              + operation.knownIndex
              + ", which was already applied when the operation was invoked");
    }
  }

  private void checkRead(ClientOperation operation, KvAnswer response) {
    TreeMap<Long, Long> values = valuesByKey.get(operation.key);
    Map.Entry<Long, Long> entry = values == null ? null : values.floorEntry(response.index());
    long value = entry == null ? 0 : entry.getValue();
    if (value != response.value()) {
      world.fail(
          operation
              + " read a value that does not match the log, which has "
              + value
              + " at index "
              + response.index());
    }
    ReadConsistency consistency = operation.consistency;
    long minIndex =
        switch (consistency) {
          case ReadConsistency.Linearizable linearizable -> operation.knownIndex;
          case ReadConsistency.Lease lease -> operation.knownIndex;
          // Add 0.1% to the staleness bound, because the replica measures it with a clock that may
          // run slow.
          case ReadConsistency.Bounded bounded ->
              knownIndexAt(
                  operation.calledNanos - bounded.maxStaleness().toNanos() * 1001 / 1000 - 1);
          case ReadConsistency.Local local -> local.minIndex();
          case null -> 0;
        };
    if (response.index() < minIndex) {
      world.fail(
          "stale read: "
              + operation
              + " saw index "
              + response.index()
              + ", but should have seen at least index "
              + minIndex);
    }
  }

  /** Records and checks a command that a replica has applied, and the digest of its new state. */
  void onApplied(
      NodeId node,
      long epoch,
      KvCommand command,
      KvAnswer response,
      long digest,
      boolean repeated) {
    long index = response.index();
    if (command.op() == Op.PUT && command.b() != 0 && command.b() != epoch) {
      world.fail(
          "the command at index %s is valid only in epoch %s, but was applied in epoch %s"
              .formatted(index, command.b(), epoch));
    }
    oracle.forIndex(index).onState(node, index, digest);
    if (repeated) {
      world.fail(
          "applied twice: operation " + command.id() + " was applied again at index " + index);
    }
    if (effects.putIfAbsent(index, new AppliedOperation(command.id(), response)) != null) {
      return;
    }
    applied++;
    events.onApplied(index, command);
    if (command.once()) {
      Long other = atMostOnceIndexes.putIfAbsent(command.id(), index);
      if (other != null) {
        world.fail(
            "operation "
                + command.id()
                + " took effect twice, at indexes "
                + other
                + " and "
                + index);
      }
    } else {
      firstAppliedIndexes.putIfAbsent(command.id(), index);
    }
    boolean changes = command.op() == Op.PUT || command.op() == Op.ADD;
    if (command.op() == Op.CAS && response.ok()) {
      recordValue(command.key(), index, command.b());
    } else if (changes) {
      recordValue(command.key(), index, command.op() == Op.PUT ? command.a() : response.value());
    }
  }

  private void recordValue(int key, long index, long value) {
    valuesByKey.computeIfAbsent(key, k -> new TreeMap<>()).put(index, value);
  }

  void onRestored(NodeId node, long index, long digest) {
    if (index > 0) {
      oracle.forIndex(index).onState(node, index, digest);
    }
  }

  /** Returns the number of distinct user commands applied so far. */
  public long applied() {
    return applied;
  }

  /** Runs the checks that need the complete history. */
  public void checkAll() {
    checkEffects();
    if (world.failure() != null) {
      return;
    }

    for (ClientOperation operation : operations) {
      Long index = atMostOnceIndexes.get(operation.id);
      if (index != null && operation.historyId >= 0) {
        history.hint(operation.historyId, index);
      }
    }
    checkVerdict(Linearizability.check(history, Models.keyValue(), SEARCH));
  }

  /** Fails the run if the verdict is a violation or is undecided. */
  void checkVerdict(Verdict verdict) {
    switch (verdict) {
      case Verdict.Passed passed -> {}
      case Verdict.Violated violated -> world.fail(violated.text());
      case Verdict.Undecided open -> {
        world.coverage().hit("search.undecided");
        undecided |= world.failure() == null;
        world.fail(open.text());
      }
    }
  }

  /** Returns true if the run failed only because a check reached its limits without a verdict. */
  public boolean undecided() {
    return undecided;
  }

  /**
   * Checks a command's reported outcome against the log. This runs when the outcome is reported,
   * and again at the end of the run.
   */
  private void checkOutcome(ClientOperation operation) {
    Long index =
        atMostOnceIndexes.getOrDefault(operation.id, firstAppliedIndexes.get(operation.id));
    switch (operation.status) {
      case REFUSED -> {
        if (index != null) {
          world.fail(operation + " was reported as not applied, but took effect at index " + index);
        }
      }
      case DONE_WITHOUT_RESULT -> {
        if (index == null) {
          world.fail(operation + " was reported as applied, but is not in the log");
        }
      }
      case DONE -> {
        if (index == null) {
          world.fail(operation + " was acknowledged but has been lost");
        }
      }
      case OPEN, UNKNOWN -> {}
    }
  }

  private void checkEffects() {
    Map<Long, ClientOperation> lastOrdered = new TreeMap<>();
    for (ClientOperation operation : operations) {
      if (operation.command == null) {
        continue;
      }
      checkOutcome(operation);
      Long index = atMostOnceIndexes.get(operation.id);
      if (operation.orderedSession != 0 && index != null) {
        ClientOperation before = lastOrdered.put(operation.orderedSession, operation);
        Long indexBefore = before == null ? null : atMostOnceIndexes.get(before.id);
        if (indexBefore != null && indexBefore > index) {
          world.fail(
              before
                  + " took effect after "
                  + operation
                  + ", although it was submitted first in the same ordered session");
        }
      }
    }
  }
}
