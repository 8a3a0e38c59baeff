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
import io.quorate.sim.outside.Receiver;
import io.quorate.sim.workload.Errand.Cause;
import io.quorate.sim.workload.Errand.Request;
import io.quorate.sim.world.World;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A reference model of timers and effects, derived only from the committed log. Fails the run if a
 * timer fires, or an effect is attempted or settled, when it must not.
 */
public final class Errands implements Receiver.Watcher {
  /** Limits pending effects, so that they drain in bounded time at the end of the run. */
  private static final int WAITING_MAX = 8;

  /** An emitted effect, retained for the whole run. */
  private static final class Told {
    final Origin origin;
    final Effect effect;
    @Nullable String key;
    int failures;
    boolean waits = true;

    /** The epoch of the entry that settled the effect, once it is settled. */
    long settledIn;

    Told(Origin origin, Effect effect) {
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
  private final Map<Long, Told> effects = new HashMap<>();
  private final TreeMap<Origin, Told> byOrigin = new TreeMap<>();
  private final Map<String, Told> byKey = new HashMap<>();
  private final TreeMap<String, TreeSet<Origin>> lines = new TreeMap<>();
  private int waiting;
  private long lastIndex;

  /** Creates the model and installs a receiver in a cluster that has processed no commands yet. */
  Errands(World world, SimCluster cluster) {
    this.world = world;
    this.cluster = cluster;
    this.receiver = new Receiver(world, this);
    cluster.useReceiver(receiver);
    cluster.oracle().onSettlement(this::onSettled);
  }

  /** Returns the receiver of effects. */
  public Receiver receiver() {
    return receiver;
  }

  /** Returns true if more effects may be emitted. */
  boolean hasRoom() {
    return waiting < WAITING_MAX;
  }

  /** Handles {@link SimKv.Watcher#onErrand}. Only the first report of each index counts. */
  void onApplied(long index, long timeNanos, KvCommand command, boolean cancelled) {
    if (index <= lastIndex) {
      return;
    }
    lastIndex = index;
    if (command.errand().cause() == Cause.TIMER) {
      fired(command, timeNanos);
    }
    int ordinal = 0;
    for (Request request : Errand.requests(command, timeNanos)) {
      switch (request) {
        case Request.Schedule timer -> {
          world.coverage().hit("timer.set");
          if (timers.put(timer.name(), timer) != null) {
            world.coverage().hit("timer.replaced");
          }
        }
        case Request.Cancel timer -> {
          boolean there = timers.remove(timer.name()) != null;
          world.coverage().hit(there ? "timer.cancelled" : "timer.nothing to cancel");
          if (there != cancelled) {
            world.fail(
                "timer %s is %s, but cancel() at index %s returned the opposite"
                    .formatted(timer.name(), there ? "scheduled" : "not scheduled", index));
          }
        }
        case Request.Emit emitted -> emit(new Origin(index, ordinal++), emitted);
      }
    }
  }

  private void fired(KvCommand command, long timeNanos) {
    String name = "e" + command.errand().name();
    Request.Schedule timer = timers.get(name);
    if (timer == null || timer.command().id() != command.id()) {
      world.fail("timer " + name + " fires, but was cancelled, replaced or fired before");
      return;
    }
    if (timeNanos < timer.dueNanos()) {
      world.fail("timer " + name + " fires " + (timer.dueNanos() - timeNanos) + " ns too early");
    }
    world.coverage().hit("timer.fired");
    timers.remove(name);
  }

  private void emit(Origin origin, Request.Emit emitted) {
    world.coverage().hit("effect.emitted");
    Told told = new Told(origin, emitted.effect());
    effects.put(emitted.command().id(), told);
    byOrigin.put(origin, told);
    waiting++;
    if (!told.effect.key().isEmpty()) {
      lines.computeIfAbsent(told.effect.key(), none -> new TreeSet<>()).add(origin);
    }
  }

  @Override
  public void onAttempt(NodeId from, String type, byte[] payload, Attempt attempt) {
    Told told = effects.get(KvCommand.decode(Receiver.content(payload)).id());
    String what =
        from + " attempts " + (told == null ? type : told) + " in epoch " + attempt.epoch();
    if (told == null) {
      world.fail(what + ", which no command emitted");
      return;
    }
    if (!from.equals(cluster.oracle().leaders().get(attempt.epoch()))) {
      world.fail(what + ", which it does not lead");
    }
    long before = cluster.oracle().lastSlotBefore(attempt.epoch());
    ReplicaReport report = cluster.node(from).report();
    if (report == null || report.appliedSlot() < before) {
      world.fail(what + " without having applied slot " + before + ", committed before it led");
    }
    if (!told.waits && told.settledIn <= attempt.epoch()) {
      world.fail(what + ", but epoch " + told.settledIn + " already settled it");
    }
    if (attempt.number() > told.failures + 1) {
      world.fail(
          what
              + " as attempt number "
              + attempt.number()
              + " after only "
              + told.failures
              + " failures");
    }
    TreeSet<Origin> line = lines.get(told.effect.key());
    if (told.waits && line != null && !line.first().equals(told.origin)) {
      world.fail(what + " before effect " + line.first() + " of the same key");
    }
    checkKey(what, told, attempt.key());
  }

  private void checkKey(String what, Told told, String key) {
    if (told.key != null && !told.key.equals(key)) {
      world.fail(what + " with idempotency key " + key + ", but previously used " + told.key);
    }
    told.key = key;
    Told other = byKey.putIfAbsent(key, told);
    if (other != null && other != told) {
      world.fail(what + " with the idempotency key of " + other);
    }
  }

  /** Checks the outcome that the log records for an effect. */
  private void onSettled(Entry entry, Settlement settlement) {
    Told told = byOrigin.get(settlement.origin());
    if (told == null) {
      world.fail(settlement + " refers to an effect that no command emitted");
      return;
    }
    boolean counts = told.waits;
    switch (settlement) {
      case Settlement.Done done -> {
        if (told.key == null || !receiver.hasDone(told.key)) {
          world.fail(told + " is recorded as done, but its receiver never executed it");
        }
        if (counts) {
          settled(told, entry, "effect.done");
        }
      }
      case Settlement.Died died -> {
        if (counts && died.attempt() == told.failures + 1) {
          settled(told, entry, "effect.dead letter");
        }
      }
      case Settlement.Failed failed -> {
        if (counts && failed.attempt() == told.failures + 1) {
          told.failures++;
          world.coverage().hit("effect.failed");
        }
      }
      case Settlement.Again again ->
          throw new IllegalStateException("unexpected dead letter retry");
      case Settlement.Dropped drop ->
          throw new IllegalStateException("unexpected dead letter drop");
    }
  }

  private void settled(Told told, Entry entry, String how) {
    world.coverage().hit(how);
    told.waits = false;
    told.settledIn = entry.epoch();
    waiting--;
    TreeSet<Origin> line = lines.get(told.effect.key());
    if (line != null) {
      line.remove(told.origin);
      if (line.isEmpty()) {
        lines.remove(told.effect.key());
      }
    }
  }

  /**
   * Describes an effect that is neither done nor a dead letter, or returns null if there is none.
   */
  public @Nullable String waiting() {
    if (waiting == 0) {
      return null;
    }
    return byOrigin.values().stream()
        .filter(told -> told.waits)
        .map(told -> told + " is neither done nor a dead letter")
        .findFirst()
        .orElse(null);
  }

  /**
   * Describes a timer that is overdue at the given consensus time, or returns null if there is
   * none.
   */
  public @Nullable String overdue(long timeNanos) {
    for (Request.Schedule timer : timers.values()) {
      if (timer.dueNanos() <= timeNanos) {
        return "timer " + timer.name() + " is overdue and did not fire";
      }
    }
    return null;
  }
}
