// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.mutant;

/** Mutants that each break one rule of timers and effects. They apply to every backend. */
public final class OutboxMutants {
  private static final String FREEZE = "new FrozenOutbox(timers.toArray(), effects.toArray())";

  private OutboxMutants() {}

  /**
   * Returns a mutant in which a new leader runs effects before it has applied all entries of the
   * previous leader.
   */
  public static SourceMutant effectsRunBeforeCatchUp() {
    return SourceMutant.named("run effects before the new leader has caught up")
        .replace(
            "replica.RequestHandler",
            "read(ReadConsistency.LINEARIZABLE, EMPTY, onOutbox(question), sink, tag);",
            "read(ReadConsistency.local(0), EMPTY, onOutbox(question), sink, tag);");
  }

  /** Returns a mutant in which followers also run effects. */
  public static SourceMutant effectsRunOnFollower() {
    return SourceMutant.named("run effects on a follower")
        .replace(
            "OutboxRunner",
            "boolean leads = current.role() == Role.LEADER;",
            "boolean leads = current.leader() != null;")
        .replace(
            "OutboxRunner",
            "return current.role() == Role.LEADER && current.epoch() == leaderEpoch;",
            "return current.epoch() == leaderEpoch;");
  }

  /** Returns a mutant in which an effect is logged as completed before it runs. */
  public static SourceMutant acknowledgedFirst() {
    return SourceMutant.named("acknowledge an effect before running it")
        .replace(
            "OutboxRunner",
            "inFlight.put(origin, begun);",
            """
            inFlight.put(origin, begun);
            begun.settlement = new Settlement.Done(origin, null);
            submitOutcome(origin, begun);
            """);
  }

  /**
   * Returns a mutant in which each retry of an effect has a different idempotency key, so the
   * receiver cannot deduplicate it.
   */
  public static SourceMutant newKeyPerRetry() {
    return SourceMutant.named("use a new idempotency key for each retry")
        .replace(
            "OutboxRunner",
            "idempotencyKey(group), epoch",
            "idempotencyKey(group) + number, epoch");
  }

  /** Returns a mutant in which timers use the leader's wall clock instead of consensus time. */
  public static SourceMutant timersByWallClock() {
    return SourceMutant.named("fire timers by the wall clock")
        .replace(
            "TimerScheduler",
            "shared.time.timeNanos(now, shared.applier.timeFloorNanos());",
            "now.wallNanos();")
        .replace("Outbox", "if (timer.dueNanos() > timeNanos) {", "if (false) {");
  }

  /** Returns a mutant in which snapshots omit pending timers. */
  public static SourceMutant timersNotSaved() {
    return SourceMutant.named("omit timers from snapshots")
        .replace("Outbox", FREEZE, "new FrozenOutbox(new Timer[0], effects.toArray())");
  }

  /** Returns a mutant in which snapshots omit pending effects. */
  public static SourceMutant effectsNotSaved() {
    return SourceMutant.named("omit effects from snapshots")
        .replace("Outbox", FREEZE, "new FrozenOutbox(timers.toArray(), new WaitingEffect[0])");
  }

  /** Returns a mutant in which a command that throws keeps its timers and effects. */
  public static SourceMutant failedCommandKeepsEffects() {
    return SourceMutant.named("keep the timers and effects of a command that throws")
        .replace(
            "DefaultApplyContext",
            "outbox.rollBack(/* keepScheduled= */ record.kind() == CommandKind.TIMER);",
            "");
  }

  /** Returns a mutant in which a command that throws keeps its events. */
  public static SourceMutant failedCommandKeepsEvents() {
    return SourceMutant.named("keep the events of a command that throws")
        .replace("DefaultApplyContext", "uncommittedEvents.discard();", "");
  }
}
