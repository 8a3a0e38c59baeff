// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.mutant;

/** Rules of timers and effects, which no backend changes; each is broken by itself. */
public final class OutboxMutants {
  private static final String DOOR = "io.quorate.core.runtime.replica.RequestHandler";
  private static final String KEEPER = "io.quorate.core.runtime.apply.TimerProposer";
  private static final String OUTBOX = "io.quorate.core.outbox.Outbox";
  private static final String RUNNER = "io.quorate.core.outbox.OutboxRunner";
  private static final String FREEZE = "new FrozenOutbox(timers.toArray(), effects.toArray())";

  private OutboxMutants() {}

  /** A new leader attempts what its state says, though that may lack what its predecessor did. */
  public static SourceMutant beforeBarrier() {
    return SourceMutant.named("run effects before the barrier")
        .replace(
            DOOR,
            "read(ReadConsistency.LINEARIZABLE, NOTHING, question, sink, tag);",
            "read(ReadConsistency.local(0), NOTHING, question, sink, tag);");
  }

  /** Whoever knows a leader takes himself for one. */
  public static SourceMutant onFollower() {
    return SourceMutant.named("run effects on a follower")
        .replace(
            RUNNER,
            "boolean leads = present.role() == Role.LEADER;",
            "boolean leads = present.leader() != null;")
        .replace(
            RUNNER,
            "return present.role() == Role.LEADER && present.epoch() == under;",
            "return present.epoch() == under;");
  }

  /** The log has it that an effect is done, and then it is attempted. */
  public static SourceMutant acknowledgedFirst() {
    return SourceMutant.named("acknowledge an effect before running it")
        .replace(
            RUNNER,
            "busy.put(origin, begun);",
            """
            busy.put(origin, begun);
            begun.settlement = new Settlement.Done(origin, null);
            say(origin, begun);
            """);
  }

  /** The receiver takes each attempt for another effect. */
  public static SourceMutant keyOfAttempt() {
    return SourceMutant.named("give a retry a new key")
        .replace(RUNNER, "effect.idempotencyKey(group)", "effect.idempotencyKey(group) + number");
  }

  /** Timers fire when the leader's wall clock says so, wherever somebody set it. */
  public static SourceMutant timersByWallClock() {
    return SourceMutant.named("fire timers by the wall clock")
        .replace(KEEPER, "time.at(now, floorNanos).wallNanos();", "now.wallNanos();")
        .replace(OUTBOX, "if (timer.dueNanos() > timeNanos) {", "if (false) {");
  }

  /** Who restores a snapshot knows no timers. */
  public static SourceMutant timersNotSaved() {
    return SourceMutant.named("lose timers in a snapshot")
        .replace(OUTBOX, FREEZE, "new FrozenOutbox(new Timer[0], effects.toArray())");
  }

  /** Who restores a snapshot knows no effects. */
  public static SourceMutant effectsNotSaved() {
    return SourceMutant.named("lose effects in a snapshot")
        .replace(OUTBOX, FREEZE, "new FrozenOutbox(timers.toArray(), new WaitingEffect[0])");
  }
}
