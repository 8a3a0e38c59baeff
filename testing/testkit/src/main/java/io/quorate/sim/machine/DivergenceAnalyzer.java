// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.DeterminismAudit;
import java.util.Arrays;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Diagnoses nondeterminism by replaying a run under conditions that vary between replicas: after a
 * snapshot restore, at a different time, and after a restore over existing state. Reports the first
 * command that diverges and the likely cause.
 */
final class DivergenceAnalyzer {
  /** The number of commands to replay with reloaded classes, limited because reloading is slow. */
  private static final int RELOADED_COMMANDS_MAX = 128;

  private static final int QUERIES_TRIED = 16;

  private final Supplier<? extends StateMachine> factory;
  private final ExecutionLog log;

  private DivergenceAnalyzer(Supplier<? extends StateMachine> factory, ExecutionLog log) {
    this.factory = factory;
    this.log = log;
  }

  /** Returns the first defect found in the state machine, or null. */
  static @Nullable StateMachineDefect analyze(
      Supplier<? extends StateMachine> factory, ExecutionLog log) {
    return analyze(factory, log, System::currentTimeMillis);
  }

  /**
   * Returns the first defect found in the state machine, or null. Uses {@code millis} to detect
   * when the wall clock advances.
   */
  static @Nullable StateMachineDefect analyze(
      Supplier<? extends StateMachine> factory, ExecutionLog log, LongSupplier millis) {
    return new DivergenceAnalyzer(factory, log).run(new NondeterminismClassifier(millis));
  }

  /**
   * Replays all commands on one state machine, which serves as the reference model, and compares
   * its results with those of the run. Returns the first mismatch, or null.
   */
  static @Nullable String compare(Supplier<? extends StateMachine> factory, ExecutionLog log) {

    StateMachine model = factory.get();
    for (AppliedCommand applied : log.commands()) {
      CommandOutcome outcome = applied.replayOn(model);
      String difference = applied.outcome().findDifference(outcome);
      if (difference != null) {
        return "replay produced a different " + difference + " for " + log.format(applied);
      }
      for (RecordedQuery question : log.queriesAfter(applied)) {
        if (!Arrays.equals(question.answer(), model.query(question.query().clone(), question))) {
          return "a query result differs from that of a state machine that replayed all commands up"
              + " to "
              + log.format(applied);
        }
      }
    }
    return null;
  }

  private @Nullable StateMachineDefect run(NondeterminismClassifier classifier) {
    // Ensure that the replay sees a different time than the original run.
    classifier.awaitClockTick();
    StateMachine model = factory.get();
    StateMachine used = factory.get();
    byte[] before = StateSerializer.serialize(model);
    byte[] end = finalState();
    ReplayOutcome last = null;
    for (AppliedCommand applied : log.commands()) {
      SnapshotSource captured = StateSerializer.capture(model);
      StateMachine copy = restoreInto(factory.get(), before);
      StateMachineDefect finding =
          compareStates(before, StateSerializer.serialize(copy), DivergenceCause.SNAPSHOT, applied);
      if (finding == null) {
        restoreInto(restoreInto(used, end), before);
        finding =
            compareStates(
                before,
                StateSerializer.serialize(used),
                DivergenceCause.INCOMPLETE_RESTORE,
                applied);
      }
      if (finding != null) {
        captured.close();
        return finding;
      }
      // Replay on the restored copy first, and then on the reference state machine. If they differ
      // only because the clock advanced, the copy also differs from later replays. This identifies
      // the clock as the cause.
      ReplayOutcome copyOutcome = ReplayOutcome.replay(copy, applied);
      ReplayOutcome modelOutcome = ReplayOutcome.replay(model, applied);
      if (!Arrays.equals(before, StateSerializer.toBytes(captured))) {
        return new StateMachineDefect(
            DivergenceCause.LIVE_VIEW,
            "a captured snapshot was modified by " + log.format(applied));
      }
      if (last != null && last.resultHasChanged()) {
        return new StateMachineDefect(
            DivergenceCause.RESULT, "an earlier result was modified by " + log.format(applied));
      }
      finding = compareCopies(modelOutcome, copyOutcome, before, used, applied);
      if (finding != null) {
        byte[] state = before;
        DivergenceCause cause =
            classifier.classify(() -> restoreInto(factory.get(), state), applied, copyOutcome);
        return cause == null ? finding : new StateMachineDefect(cause, finding.symptom());
      }
      finding = checkQueries(model, modelOutcome.state(), applied);
      if (finding != null) {
        return finding;
      }
      before = modelOutcome.state();
      last = modelOutcome;
    }
    return replayWithReloadedClasses();
  }

  /** Returns the final state, which is used to check that a restore discards existing state. */
  private byte[] finalState() {
    StateMachine model = factory.get();
    for (AppliedCommand applied : log.commands()) {
      applied.replayOn(model);
    }
    return StateSerializer.serialize(model);
  }

  private @Nullable StateMachineDefect compareCopies(
      ReplayOutcome modelOutcome,
      ReplayOutcome copyOutcome,
      byte[] before,
      StateMachine used,
      AppliedCommand applied) {
    StateMachineDefect finding =
        compare(modelOutcome, copyOutcome, DivergenceCause.SNAPSHOT, applied);
    if (finding == null) {
      finding =
          compare(
              copyOutcome,
              ReplayOutcome.replay(used, applied),
              DivergenceCause.INCOMPLETE_RESTORE,
              applied);
    }
    if (finding != null) {
      return finding;
    }
    String difference = applied.outcome().findDifference(modelOutcome.outcome());
    Integer then = log.stateAt(applied.index());
    if (difference == null && then != null && then != Arrays.hashCode(modelOutcome.state())) {
      difference = "state";
    }
    return difference == null
        ? null
        : newDefect(
            changedByQuery(before) ? DivergenceCause.QUERY : DivergenceCause.CLOCK,
            difference,
            applied);
  }

  /** Returns true if any of the first few recorded queries modifies the given state. */
  private boolean changedByQuery(byte[] state) {
    StateMachine machine = restoreInto(factory.get(), state);
    byte[] before = StateSerializer.serialize(machine);
    return log.queries().stream()
        .limit(QUERIES_TRIED)
        .anyMatch(question -> {
          machine.query(question.query().clone(), question);
          return !Arrays.equals(before, StateSerializer.serialize(machine));
        });
  }

  /** Checks that queries do not modify the state. */
  private @Nullable StateMachineDefect checkQueries(
      StateMachine model, byte[] state, AppliedCommand applied) {
    for (RecordedQuery question : log.queriesAfter(applied)) {
      model.query(question.query().clone(), question);
      if (!Arrays.equals(state, StateSerializer.serialize(model))) {
        return new StateMachineDefect(
            DivergenceCause.QUERY, "a query after " + log.format(applied));
      }
    }
    return null;
  }

  private static StateMachine restoreInto(StateMachine machine, byte[] state) {
    StateSerializer.restore(machine, state);
    return machine;
  }

  private @Nullable StateMachineDefect compareStates(
      byte[] one, byte[] other, DivergenceCause cause, AppliedCommand applied) {
    if (Arrays.equals(one, other)) {
      return null;
    }
    DivergenceCause likely =
        StateSerializer.areReordered(one, other) ? DivergenceCause.ORDER : cause;
    return new StateMachineDefect(
        likely, "the state that was restored before " + log.format(applied));
  }

  private @Nullable StateMachineDefect compare(
      ReplayOutcome one, ReplayOutcome other, DivergenceCause cause, AppliedCommand applied) {
    String difference = one.findDifference(other);
    return difference == null
        ? null
        : newDefect(one.isReordered(other) ? DivergenceCause.ORDER : cause, difference, applied);
  }

  private StateMachineDefect newDefect(
      DivergenceCause cause, String difference, AppliedCommand applied) {
    return new StateMachineDefect(
        cause, "a different " + difference + " on replay of " + log.format(applied));
  }

  /** Replays with reloaded classes, to find behavior that differs only between JVMs. */
  private @Nullable StateMachineDefect replayWithReloadedClasses() {
    StateMachine machine = factory.get();
    // Other constructors cannot be called after a reload. CrossJvmChecker covers those classes.
    StateMachine audited =
        FactorySerializer.hasNoArgumentConstructor(machine.getClass())
            ? DeterminismAudit.of(factory)
            : new DeterminismAudit(machine, factory);
    int tried = 0;
    for (AppliedCommand applied : log.commands()) {
      if (tried++ == RELOADED_COMMANDS_MAX) {
        break;
      }
      try {
        applied.replayOn(audited);
      } catch (AssertionError e) {
        return new StateMachineDefect(
            DivergenceCause.ORDER_OF_ENUMS, String.valueOf(e.getMessage()));
      }
    }
    return null;
  }
}
