// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.GroupId;
import io.quorate.api.effect.Effect;
import io.quorate.api.error.CommandRejected;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.SeededRandom;
import io.quorate.core.apply.StateTransaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Records the timers, effects and events that a command requests. On a replica it forwards them to
 * the real context. In a replay it returns the recorded responses.
 */
final class ReplayContext implements ApplyContext {
  private final @Nullable ApplyContext replica;
  private final long index;
  private final long epoch;
  private final long timeNanos;
  private final int version;
  private final List<Boolean> cancelled;
  private final List<String> requests = new ArrayList<>();
  private final List<byte[]> published = new ArrayList<>();
  private @Nullable RandomGenerator random;
  private int cancels;

  /** Wraps a replica's context. */
  ReplayContext(ApplyContext replica) {
    this.replica = replica;
    index = replica.index();
    epoch = replica.epoch();
    timeNanos = replica.timeNanos();
    version = replica.version();
    cancelled = new ArrayList<>();
  }

  /** Creates a context for replaying a command. */
  ReplayContext(AppliedCommand applied) {
    replica = null;
    index = applied.index();
    epoch = applied.epoch();
    timeNanos = applied.timeNanos();
    version = applied.version();
    cancelled = applied.cancelled();
  }

  /** Applies a command in this context. */
  CommandOutcome apply(StateMachine machine, byte[] command) {
    try {
      return outcome(new StateTransaction().apply(machine, command, this), null);
    } catch (RuntimeException e) {
      return outcome(null, e);
    }
  }

  /** Migrates the state to the version of this context. */
  CommandOutcome upgrade(StateMachine machine, int fromVersion) {
    try {
      machine.upgrade(fromVersion, this);
      return outcome(new byte[0], null);
    } catch (RuntimeException e) {
      return outcome(null, e);
    }
  }

  /** Returns the outcome of the command applied in this context. */
  CommandOutcome outcome(byte @Nullable [] result, @Nullable RuntimeException thrown) {
    return new CommandOutcome(
        result,
        thrown == null ? null : thrown.toString(),
        List.copyOf(requests),
        !(thrown instanceof CommandRejected));
  }

  /** Returns the events that the replica accepted. */
  List<byte[]> published() {
    return published;
  }

  /** Returns the results of the command's {@code cancel} calls. */
  List<Boolean> cancelled() {
    return List.copyOf(cancelled);
  }

  @Override
  public long index() {
    return index;
  }

  @Override
  public long epoch() {
    return epoch;
  }

  @Override
  public long timeNanos() {
    return timeNanos;
  }

  @Override
  public int version() {
    return version;
  }

  @Override
  public RandomGenerator random() {
    RandomGenerator drawing = random;
    if (drawing == null) {
      drawing = replica != null ? replica.random() : SeededRandom.of(GroupId.of("sim"), index);
      random = drawing;
    }
    return drawing;
  }

  @Override
  public void schedule(String name, Instant due, byte[] command) {
    requests.add("timer " + name + " at " + due + " " + HexFormat.of().formatHex(command));
    if (replica != null) {
      replica.schedule(name, due, command);
    }
  }

  @Override
  public boolean cancel(String name) {
    requests.add("cancel " + name);
    if (replica != null) {
      cancelled.add(replica.cancel(name));
      return cancelled.getLast();
    }
    return cancels < cancelled.size() && cancelled.get(cancels++);
  }

  @Override
  public void publish(byte[] event) {
    requests.add("event " + HexFormat.of().formatHex(event));
    if (replica != null) {
      replica.publish(event);
      published.add(event.clone());
    }
  }

  @Override
  public void emit(Effect effect) {
    String payload = HexFormat.of().formatHex(effect.payload());
    requests.add("effect " + effect.type() + " " + effect.key() + " " + payload);
    if (replica != null) {
      replica.emit(effect);
    }
  }
}
