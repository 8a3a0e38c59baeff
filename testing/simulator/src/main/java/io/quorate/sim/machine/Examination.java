// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.DeterminismAudit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Diagnoses nondeterminism by replaying a run under conditions that vary between replicas: after a
 * snapshot restore, at a different time, and after a restore over existing state. Reports the first
 * command that diverges and the likely cause.
 */
final class Examination {
  /** The number of commands to replay with reloaded classes, limited because reloading is slow. */
  private static final int ANEW_MAX = 128;

  private static final int QUERIES_TRIED = 16;

  private final Supplier<? extends StateMachine> kind;
  private final MachineLog log;
  private final TreeMap<Long, List<Question>> questions = new TreeMap<>();

  private Examination(Supplier<? extends StateMachine> kind, MachineLog log) {
    this.kind = kind;
    this.log = log;
    for (Question question : log.questions()) {
      questions.computeIfAbsent(question.index(), index -> new ArrayList<>()).add(question);
    }
  }

  /** Returns the first defect found in the state machine, or null. */
  static @Nullable Finding of(Supplier<? extends StateMachine> kind, MachineLog log) {
    return of(kind, log, System::currentTimeMillis);
  }

  /** Examines a state machine that may read the given clock. */
  static @Nullable Finding of(
      Supplier<? extends StateMachine> kind, MachineLog log, LongSupplier millis) {
    return new Examination(kind, log).run(new Repetition(millis));
  }

  /**
   * Replays all commands on one state machine, which serves as the reference model, and compares
   * its results with those of the run. Returns the first mismatch, or null.
   */
  static @Nullable String compare(Supplier<? extends StateMachine> kind, MachineLog log) {
    return new Examination(kind, log).compareAnswers();
  }

  private @Nullable String compareAnswers() {
    StateMachine model = kind.get();
    for (Applied applied : log.commands()) {
      CommandOutcome outcome = applied.again(model);
      String difference = applied.outcome().difference(outcome);
      if (difference != null) {
        return "replay produced a different " + difference + " for " + log.text(applied);
      }
      for (Question question : questions.getOrDefault(applied.index(), List.of())) {
        if (!Arrays.equals(question.answer(), model.query(question.query().clone(), question))) {
          return "a query result differs from that of a state machine that replayed all commands up"
              + " to "
              + log.text(applied);
        }
      }
    }
    return null;
  }

  private @Nullable Finding run(Repetition repetition) {
    repetition.awaitAnotherTime(); // so that the replay sees a different time than the run
    StateMachine model = kind.get();
    StateMachine used = kind.get();
    byte[] before = States.of(model);
    byte[] end = end();
    Reached last = null;
    for (Applied applied : log.commands()) {
      SnapshotSource captured = States.capture(model);
      StateMachine copy = restored(kind.get(), before);
      Finding finding = compareStates(before, States.of(copy), Cause.SNAPSHOT, applied);
      if (finding == null) {
        restored(restored(used, end), before);
        finding = compareStates(before, States.of(used), Cause.LEFTOVERS, applied);
      }
      if (finding != null) {
        captured.close();
        return finding;
      }
      // Apply to the copy first: if a clock tick separates it from the model, it also separates it
      // from later copies.
      Reached ofCopy = Reached.by(copy, applied);
      Reached ofModel = Reached.by(model, applied);
      if (!Arrays.equals(before, States.written(captured))) {
        return new Finding(
            Cause.LIVE_VIEW, "a captured snapshot was modified by " + log.text(applied));
      }
      if (last != null && last.resultHasChanged()) {
        return new Finding(Cause.RESULT, "an earlier result was modified by " + log.text(applied));
      }
      finding = compareCopies(ofModel, ofCopy, before, used, applied);
      if (finding != null) {
        byte[] state = before;
        Cause cause = repetition.cause(() -> restored(kind.get(), state), applied, ofCopy);
        return cause == null ? finding : new Finding(cause, finding.what());
      }
      finding = ask(model, ofModel.state(), applied);
      if (finding != null) {
        return finding;
      }
      before = ofModel.state();
      last = ofModel;
    }
    return loadAnew();
  }

  /** Returns the final state, which is used to check that a restore discards existing state. */
  private byte[] end() {
    StateMachine model = kind.get();
    for (Applied applied : log.commands()) {
      applied.again(model);
    }
    return States.of(model);
  }

  private @Nullable Finding compareCopies(
      Reached ofModel, Reached ofCopy, byte[] before, StateMachine used, Applied applied) {
    Finding finding = compare(ofModel, ofCopy, Cause.SNAPSHOT, applied);
    if (finding == null) {
      finding = compare(ofCopy, Reached.by(used, applied), Cause.LEFTOVERS, applied);
    }
    if (finding != null) {
      return finding;
    }
    String difference = applied.outcome().difference(ofModel.outcome());
    Integer then = log.stateAt(applied.index());
    if (difference == null && then != null && then != Arrays.hashCode(ofModel.state())) {
      difference = "state";
    }
    return difference == null
        ? null
        : finding(changedByQuery(before) ? Cause.QUERY : Cause.CLOCK, difference, applied);
  }

  /** Returns true if one of the first queries modifies the state. */
  private boolean changedByQuery(byte[] state) {
    StateMachine machine = restored(kind.get(), state);
    byte[] before = States.of(machine);
    return log.questions().stream()
        .limit(QUERIES_TRIED)
        .anyMatch(question -> {
          machine.query(question.query().clone(), question);
          return !Arrays.equals(before, States.of(machine));
        });
  }

  /** Checks that queries do not modify the state. */
  private @Nullable Finding ask(StateMachine model, byte[] state, Applied applied) {
    for (Question question : questions.getOrDefault(applied.index(), List.of())) {
      model.query(question.query().clone(), question);
      if (!Arrays.equals(state, States.of(model))) {
        return new Finding(Cause.QUERY, "a query after " + log.text(applied));
      }
    }
    return null;
  }

  private static StateMachine restored(StateMachine machine, byte[] state) {
    States.restore(machine, state);
    return machine;
  }

  private @Nullable Finding compareStates(byte[] one, byte[] other, Cause cause, Applied applied) {
    if (Arrays.equals(one, other)) {
      return null;
    }
    Cause likely = States.areReordered(one, other) ? Cause.ORDER : cause;
    return new Finding(likely, "the state that was restored before " + log.text(applied));
  }

  private @Nullable Finding compare(Reached one, Reached other, Cause cause, Applied applied) {
    String difference = one.difference(other);
    return difference == null
        ? null
        : finding(one.isReordered(other) ? Cause.ORDER : cause, difference, applied);
  }

  private Finding finding(Cause cause, String difference, Applied applied) {
    return new Finding(cause, "a different " + difference + " on replay of " + log.text(applied));
  }

  /** Replays with reloaded classes, to find behavior that differs only between JVMs. */
  private @Nullable Finding loadAnew() {
    StateMachine audited = DeterminismAudit.of(kind);
    int tried = 0;
    for (Applied applied : log.commands()) {
      if (tried++ == ANEW_MAX) {
        break;
      }
      try {
        applied.again(audited);
      } catch (AssertionError e) {
        return new Finding(Cause.ORDER_OF_ENUMS, String.valueOf(e.getMessage()));
      }
    }
    return null;
  }
}
