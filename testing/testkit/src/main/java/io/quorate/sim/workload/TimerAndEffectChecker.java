// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.NodeId;
import io.quorate.api.effect.Attempt;
import io.quorate.api.effect.Effect;
import io.quorate.core.log.Entry;
import io.quorate.core.outbox.Origin;
import io.quorate.core.outbox.Settlement;
import io.quorate.core.port.ReplicaReport;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.oracle.Oracle;
import io.quorate.sim.outside.Receiver;
import io.quorate.sim.workload.EffectChain.CommandSource;
import io.quorate.sim.workload.EffectChain.Request;
import io.quorate.sim.world.Participant;
import io.quorate.sim.world.World;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A reference model of timers and effects, derived only from the committed log. Fails the run if a
 * replica fires a timer, attempts an effect or records an effect's outcome when the model does not
 * allow it.
 */
public final class TimerAndEffectChecker implements Receiver.Watcher, Participant {
  /**
   * The maximum number of pending effects. The limit ensures that all effects can complete in
   * bounded time at the end of the run.
   */
  private static final int WAITING_MAX = 8;

  /** An emitted effect, retained for the whole run. */
  private static final class TrackedEffect {
    final Origin origin;
    final Effect effect;
    @Nullable String key;
    int failures;
    boolean pending = true;

    /** The epoch of the entry that recorded the effect's outcome, if there is one yet. */
    long settledEpoch;

    TrackedEffect(Origin origin, Effect effect) {
      this.origin = origin;
      this.effect = effect;
    }

    @Override
    public String toString() {
      return "effect " + origin + " (" + effect + ")";
    }
  }

  private final World world;
  private final SimCluster cluster;
  private final Receiver receiver;
  private final TreeMap<String, Request.Schedule> timers = new TreeMap<>();
  private final Map<Long, TrackedEffect> effects = new HashMap<>();
  private final TreeMap<Origin, TrackedEffect> byOrigin = new TreeMap<>();
  private final Map<String, TrackedEffect> byKey = new HashMap<>();
  private final TreeMap<String, TreeSet<Origin>> pendingByKey = new TreeMap<>();
  private int waiting;
  private long lastIndex;

  /** Creates the model and installs a receiver in a cluster that has processed no commands yet. */
  TimerAndEffectChecker(World world, SimCluster cluster) {
    this.world = world;
    this.cluster = cluster;
    this.receiver = new Receiver(world, this);
    cluster.useReceiver(receiver);
    cluster.oracle().onSettlement(this::onSettled);
  }

  /** Returns the simulated external service that executes effects. */
  public Receiver receiver() {
    return receiver;
  }

  /** Returns true if more effects may be emitted. */
  boolean hasCapacity() {
    return waiting < WAITING_MAX;
  }

  /**
   * Updates the model with the timers and effects of an applied command. Every replica reports each
   * command, so duplicates are ignored.
   */
  void onApplied(long index, long timeNanos, KvCommand command, boolean cancelled) {
    if (index <= lastIndex) {
      return;
    }
    lastIndex = index;
    if (command.chain().cause() == CommandSource.TIMER) {
      onTimerFired(command, timeNanos);
    }
    if (command.op() == KvCommand.Op.FAIL) {
      world.coverage().hit("effect chain.discarded");
      return;
    }
    int ordinal = 0;
    for (Request request : EffectChain.requests(command, timeNanos)) {
      switch (request) {
        case Request.Schedule timer -> {
          world.coverage().hit("timer.set");
          if (timers.put(timer.name(), timer) != null) {
            world.coverage().hit("timer.replaced");
          }
        }
        case Request.Cancel timer -> {
          boolean existed = timers.remove(timer.name()) != null;
          world.coverage().hit(existed ? "timer.cancelled" : "timer.nothing to cancel");
          if (existed != cancelled) {
            world.fail(
                "timer %s was %s, which contradicts the result of cancel() at index %s"
                    .formatted(timer.name(), existed ? "scheduled" : "not scheduled", index));
          }
        }
        case Request.Emit emitted -> emit(new Origin(index, ordinal++), emitted);
      }
    }
  }

  private void onTimerFired(KvCommand command, long timeNanos) {
    String name = "e" + command.chain().name();
    Request.Schedule timer = timers.get(name);
    if (timer == null || timer.command().id() != command.id()) {
      world.fail("timer " + name + " fired after it had already been cancelled, replaced or fired");
      return;
    }
    if (timeNanos < timer.dueNanos()) {
      world.fail("timer " + name + " fired " + (timer.dueNanos() - timeNanos) + " ns too early");
    }
    world.coverage().hit("timer.fired");
    timers.remove(name);
  }

  private void emit(Origin origin, Request.Emit emitted) {
    world.coverage().hit("effect.emitted");
    TrackedEffect tracked = new TrackedEffect(origin, emitted.effect());
    effects.put(emitted.command().id(), tracked);
    byOrigin.put(origin, tracked);
    waiting++;
    if (!tracked.effect.key().isEmpty()) {
      pendingByKey.computeIfAbsent(tracked.effect.key(), none -> new TreeSet<>()).add(origin);
    }
  }

  @Override
  public void onAttempt(NodeId from, String type, byte[] payload, Attempt attempt) {
    TrackedEffect tracked = effects.get(KvCommand.decode(Receiver.content(payload)).id());
    String what =
        from + " attempted " + (tracked == null ? type : tracked) + " in epoch " + attempt.epoch();
    if (tracked == null) {
      world.fail(what + ", but no successful command emitted that effect");
      return;
    }
    Oracle oracle = cluster.oracleOf(attempt.epoch());
    if (!from.equals(oracle.leaders().get(attempt.epoch()))) {
      world.fail(what + ", but is not the leader of that epoch");
    }
    long before = oracle.lastSlotBefore(attempt.epoch());
    ReplicaReport report = cluster.node(from).report();
    if (report == null || report.appliedSlot() < before) {
      world.fail(
          what
              + " without having applied slot "
              + before
              + ", which was committed before it became leader");
    }
    if (!tracked.pending && tracked.settledEpoch <= attempt.epoch()) {
      world.fail(what + ", but the outcome was already recorded in epoch " + tracked.settledEpoch);
    }
    if (attempt.number() > tracked.failures + 1) {
      world.fail(
          what
              + " as attempt number "
              + attempt.number()
              + " after only "
              + tracked.failures
              + " failures");
    }
    TreeSet<Origin> line = pendingByKey.get(tracked.effect.key());
    if (tracked.pending && line != null && !line.first().equals(tracked.origin)) {
      world.fail(
          what
              + ", but the earlier effect "
              + line.first()
              + " with the same ordering key is still pending");
    }
    checkKey(what, tracked, attempt.key());
  }

  private void checkKey(String what, TrackedEffect tracked, String key) {
    if (tracked.key != null && !tracked.key.equals(key)) {
      world.fail(what + " with idempotency key " + key + ", but previously used " + tracked.key);
    }
    tracked.key = key;
    TrackedEffect other = byKey.putIfAbsent(key, tracked);
    if (other != null && other != tracked) {
      world.fail(what + " with the idempotency key of " + other);
    }
  }

  /** Checks the outcome that the log records for an effect. */
  private void onSettled(Entry entry, Settlement settlement) {
    TrackedEffect tracked = byOrigin.get(settlement.origin());
    if (tracked == null) {
      world.fail(settlement + " refers to an effect that no command emitted");
      return;
    }
    boolean counts = tracked.pending;
    switch (settlement) {
      case Settlement.Done done -> {
        if (tracked.key == null || !receiver.hasDone(tracked.key)) {
          world.fail(tracked + " is recorded as done, but its receiver never executed it");
        }
        if (counts) {
          markSettled(tracked, entry, "effect.done");
        }
      }
      case Settlement.Died died -> {
        if (counts && died.attempt() == tracked.failures + 1) {
          markSettled(tracked, entry, "effect.dead letter");
        }
      }
      case Settlement.Failed failed -> {
        if (counts && failed.attempt() == tracked.failures + 1) {
          tracked.failures++;
          world.coverage().hit("effect.failed");
        }
      }
      case Settlement.Again again ->
          throw new IllegalStateException("unexpected dead letter retry");
      case Settlement.Dropped drop ->
          throw new IllegalStateException("unexpected dead letter drop");
    }
  }

  private void markSettled(TrackedEffect tracked, Entry entry, String counterName) {
    world.coverage().hit(counterName);
    tracked.pending = false;
    tracked.settledEpoch = entry.epoch();
    waiting--;
    TreeSet<Origin> line = pendingByKey.get(tracked.effect.key());
    if (line != null) {
      line.remove(tracked.origin);
      if (line.isEmpty()) {
        pendingByKey.remove(tracked.effect.key());
      }
    }
  }

  @Override
  public @Nullable String describePendingWork() {
    if (waiting == 0) {
      return null;
    }
    return byOrigin.values().stream()
        .filter(tracked -> tracked.pending)
        .map(tracked -> tracked + " has neither completed nor become a dead letter")
        .findFirst()
        .orElse(null);
  }

  /**
   * Describes a timer that is overdue at the given consensus time, or returns null if there is
   * none.
   */
  public @Nullable String describeOverdueTimer(long timeNanos) {
    for (Request.Schedule timer : timers.values()) {
      if (timer.dueNanos() <= timeNanos) {
        return "timer " + timer.name() + " is overdue and did not fire";
      }
    }
    return null;
  }
}
