// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.StateMachine;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Replays the commands of the old version on the old and the new code side by side. This names the
 * mistake behind a failed run, and finds those that a run survived because of its timing.
 */
final class UpgradeCheck {
  /** Snapshots are exchanged after each of the first commands, and then at this interval. */
  private static final int SNAPSHOT_INTERVAL = 32;

  private final Upgrade upgrade;
  private final MachineLog log;
  private final StateMachine oldMachine;
  private final StateMachine newMachine;

  /** A second copy of the old code: if it differs too, the upgrade is not the cause. */
  private final StateMachine control;

  private boolean nondeterministic;

  UpgradeCheck(Upgrade upgrade, MachineLog log) {
    this.upgrade = upgrade;
    this.log = log;
    this.oldMachine = upgrade.oldCode().get();
    this.newMachine = upgrade.newCode().get();
    this.control = upgrade.oldCode().get();
  }

  /** Returns the first incompatibility, or null. */
  @Nullable Finding run(List<byte[]> newCommands) {
    Finding finding = replay(newCommands);
    return nondeterministic ? null : finding;
  }

  private @Nullable Finding replay(List<byte[]> newCommands) {
    Map<Long, List<Question>> questions =
        log.questions().stream().collect(Collectors.groupingBy(Question::index));
    List<Applied> commands =
        log.commands().stream().filter(each -> each.version() <= upgrade.oldVersion()).toList();
    for (int i = 0; i < commands.size(); i++) {
      Applied applied = commands.get(i);
      Finding finding = apply(applied, log.text(applied));
      if (finding == null
          && (i < SNAPSHOT_INTERVAL || i % SNAPSHOT_INTERVAL == 0 || i == commands.size() - 1)) {
        finding = exchangeSnapshots(log.text(applied));
      }
      if (finding == null) {
        finding = ask(questions.getOrDefault(applied.index(), List.of()));
      }
      if (finding != null) {
        return finding;
      }
    }
    return commands.isEmpty() ? null : tryNewCommands(newCommands, commands.getLast());
  }

  /** Applies those that a leader with the new code would log while the old version is active. */
  private @Nullable Finding tryNewCommands(List<byte[]> commands, Applied last) {
    long index = last.index();
    for (byte[] command : commands) {
      if (Upgrade.decodeFailure(newMachine, command) != null) {
        continue;
      }
      String text = log.words().command().apply(command);
      int required = newMachine.requiredVersion(command.clone());
      Finding finding = null;
      if (required > upgrade.newVersion()) {
        finding =
            new Finding(
                Cause.VERSION_NOT_RAISED,
                text
                    + " requires version "
                    + required
                    + ", but version() is "
                    + upgrade.newVersion());
      } else if (required <= upgrade.oldVersion()) {
        index++;
        finding =
            apply(
                new Applied(
                    index,
                    last.epoch(),
                    last.timeNanos(),
                    last.version(),
                    0,
                    command,
                    last.outcome(),
                    List.of()),
                text);
      }
      if (finding != null) {
        return finding;
      }
    }
    return index == last.index() ? null : exchangeSnapshots("the new commands");
  }

  private @Nullable Finding apply(Applied applied, String text) {
    if (!applied.isUpgrade()) {
      String ofOld = Upgrade.decodeFailure(oldMachine, applied.command());
      String ofNew = Upgrade.decodeFailure(newMachine, applied.command());
      if ((ofOld == null) != (ofNew == null)) {
        return ofOld != null
            ? new Finding(Cause.NEW_COMMAND, text + ": the old code throws " + ofOld)
            : new Finding(Cause.OLD_COMMAND, text + ": the new code throws " + ofNew);
      }
    }
    CommandOutcome ofOld = applied.again(oldMachine).ignoringText();
    CommandOutcome ofNew = applied.again(newMachine);
    nondeterministic |= ofOld.difference(applied.again(control)) != null;
    String difference = ofOld.difference(ofNew);
    if (difference == null) {
      return null;
    }
    boolean onlyOldThrew = ofOld.thrown() != null && ofNew.thrown() == null;
    return new Finding(
        onlyOldThrew ? Cause.NEW_COMMAND : Cause.CHANGED_RULE,
        text
            + ": the "
            + difference
            + " differs; the old code gives "
            + ofOld.text(log.words())
            + ", the new code "
            + ofNew.text(log.words()));
  }

  private @Nullable Finding ask(List<Question> questions) {
    for (Question question : questions) {
      byte[] ofOld = answer(oldMachine, question);
      byte[] ofNew = answer(newMachine, question);
      nondeterministic |= !Arrays.equals(ofOld, answer(control, question));
      if (!Arrays.equals(ofOld, ofNew)) {
        return new Finding(
            Cause.CHANGED_RULE,
            "the answer to the query "
                + log.words().query().apply(question.query())
                + " differs after command "
                + question.index());
      }
    }
    return null;
  }

  private static byte @Nullable [] answer(StateMachine machine, Question question) {
    try {
      return machine.query(question.query().clone(), question);
    } catch (RuntimeException e) {
      return null;
    }
  }

  /** Compares states as the old code writes them, since the new code may write other bytes. */
  private @Nullable Finding exchangeSnapshots(String after) {
    byte[] state = States.of(oldMachine);
    nondeterministic |=
        !Arrays.equals(state, States.of(control))
            || !Arrays.equals(state, rewrite(upgrade.oldCode(), state));
    String where = "the snapshot after " + after;
    byte[] upgraded;
    try {
      upgraded = rewrite(upgrade.newCode(), state);
    } catch (RuntimeException e) {
      return new Finding(Cause.OLD_SNAPSHOT, where + ": " + e);
    }
    if (newMachine.snapshotVersion() > upgrade.oldVersion()) {
      return new Finding(
          Cause.NEW_SNAPSHOT,
          where
              + ": snapshotVersion() is "
              + newMachine.snapshotVersion()
              + " while version "
              + upgrade.oldVersion()
              + " is active");
    }
    try {
      boolean sameState = Arrays.equals(state, rewrite(upgrade.oldCode(), States.of(newMachine)));
      boolean survives = Arrays.equals(state, rewrite(upgrade.oldCode(), upgraded));
      if (sameState) {
        return survives
            ? null
            : new Finding(Cause.OLD_SNAPSHOT, where + " restores a different state");
      }
      return survives
          ? new Finding(Cause.CHANGED_RULE, "the state differs after " + after)
          : new Finding(Cause.NEW_SNAPSHOT, where + " restores a different state");
    } catch (RuntimeException e) {
      return new Finding(Cause.NEW_SNAPSHOT, where + ": " + e);
    }
  }

  private static byte[] rewrite(Supplier<? extends StateMachine> code, byte[] state) {
    StateMachine machine = code.get();
    States.restore(machine, state);
    return States.of(machine);
  }
}
