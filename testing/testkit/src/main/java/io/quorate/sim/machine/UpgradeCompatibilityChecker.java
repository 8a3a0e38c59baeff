// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.StateMachine;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Replays the commands of the old version on the old and the new code side by side. This identifies
 * the incompatibility that caused a run to fail, and also finds incompatibilities that the run's
 * timing did not expose.
 */
final class UpgradeCompatibilityChecker {
  /**
   * The number of commands between snapshot compatibility checks. At the start of the log, the
   * check runs after every command.
   */
  private static final int SNAPSHOT_INTERVAL = 32;

  private final UpgradeSpec upgrade;
  private final ExecutionLog log;
  private final StateMachine oldMachine;
  private final StateMachine newMachine;

  /**
   * A second instance of the old state machine, used as a control. If it also diverges, the upgrade
   * is not the cause.
   */
  private final StateMachine control;

  private boolean nondeterministic;

  UpgradeCompatibilityChecker(UpgradeSpec upgrade, ExecutionLog log) {
    this.upgrade = upgrade;
    this.log = log;
    this.oldMachine = upgrade.oldCode().get();
    this.newMachine = upgrade.newCode().get();
    this.control = upgrade.oldCode().get();
  }

  /** Returns the first incompatibility, or null. */
  @Nullable StateMachineDefect run(List<byte[]> newCommands) {
    StateMachineDefect finding = replay(newCommands);
    if (nondeterministic) {
      log.onSkipped(
          "the comparison of the old and the new code: two instances of the old code differ. Test"
              + " it with audit()");
    }
    return nondeterministic ? null : finding;
  }

  private @Nullable StateMachineDefect replay(List<byte[]> newCommands) {
    List<AppliedCommand> commands =
        log.commands().stream().filter(each -> each.version() <= upgrade.oldVersion()).toList();
    for (int i = 0; i < commands.size(); i++) {
      AppliedCommand applied = commands.get(i);
      StateMachineDefect finding = apply(applied, log.format(applied));
      if (finding == null
          && (i < SNAPSHOT_INTERVAL || i % SNAPSHOT_INTERVAL == 0 || i == commands.size() - 1)) {
        finding = exchangeSnapshots(log.format(applied));
      }
      if (finding == null) {
        finding = compareQueries(log.queriesAfter(applied));
      }
      if (finding != null) {
        return finding;
      }
    }
    return commands.isEmpty() ? null : tryNewCommands(newCommands, commands.getLast());
  }

  /**
   * Applies the new commands that an upgraded leader would accept while the old version is still
   * active.
   */
  private @Nullable StateMachineDefect tryNewCommands(List<byte[]> commands, AppliedCommand last) {
    long index = last.index();
    for (byte[] command : commands) {
      if (UpgradeSpec.decodeFailure(newMachine, command) != null) {
        continue;
      }
      String text = log.formatters().command().apply(command);
      int required = newMachine.requiredVersion(command.clone());
      StateMachineDefect finding = null;
      if (required > upgrade.newVersion()) {
        finding =
            new StateMachineDefect(
                DivergenceCause.VERSION_NOT_RAISED,
                text
                    + " requires version "
                    + required
                    + ", but version() is "
                    + upgrade.newVersion());
      } else if (required <= upgrade.oldVersion()) {
        index++;
        finding =
            apply(
                new AppliedCommand(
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

  private @Nullable StateMachineDefect apply(AppliedCommand applied, String text) {
    if (!applied.isUpgrade()) {
      String ofOld = UpgradeSpec.decodeFailure(oldMachine, applied.command());
      String ofNew = UpgradeSpec.decodeFailure(newMachine, applied.command());
      if ((ofOld == null) != (ofNew == null)) {
        return ofOld != null
            ? new StateMachineDefect(
                DivergenceCause.NEW_COMMAND, text + ": the old code throws " + ofOld)
            : new StateMachineDefect(
                DivergenceCause.OLD_COMMAND, text + ": the new code throws " + ofNew);
      }
    }
    CommandOutcome ofOld = applied.replayOn(oldMachine).ignoringText();
    CommandOutcome ofNew = applied.replayOn(newMachine);
    nondeterministic |= ofOld.findDifference(applied.replayOn(control)) != null;
    String difference = ofOld.findDifference(ofNew);
    if (difference == null) {
      return null;
    }
    boolean onlyOldThrew = ofOld.thrown() != null && ofNew.thrown() == null;
    return new StateMachineDefect(
        onlyOldThrew ? DivergenceCause.NEW_COMMAND : DivergenceCause.CHANGED_RULE,
        text
            + ": the "
            + difference
            + " differs; the old code produced "
            + ofOld.format(log.formatters())
            + ", but the new code produced "
            + ofNew.format(log.formatters()));
  }

  private @Nullable StateMachineDefect compareQueries(List<RecordedQuery> queries) {
    for (RecordedQuery query : queries) {
      byte[] ofOld = runQuery(oldMachine, query);
      byte[] ofNew = runQuery(newMachine, query);
      nondeterministic |= !Arrays.equals(ofOld, runQuery(control, query));
      if (!Arrays.equals(ofOld, ofNew)) {
        return new StateMachineDefect(
            DivergenceCause.CHANGED_RULE,
            "the result of the query "
                + log.formatters().query().apply(query.query())
                + " differs after command "
                + query.index());
      }
    }
    return null;
  }

  private static byte @Nullable [] runQuery(StateMachine machine, RecordedQuery query) {
    try {
      return machine.query(query.query().clone(), query);
    } catch (RuntimeException e) {
      return null;
    }
  }

  /**
   * Checks that each version can read the other's snapshots. States are compared as serialized by
   * the old version, because the new version may encode them differently.
   */
  private @Nullable StateMachineDefect exchangeSnapshots(String after) {
    byte[] state = StateSerializer.serialize(oldMachine);
    nondeterministic |=
        !Arrays.equals(state, StateSerializer.serialize(control))
            || !Arrays.equals(state, rewrite(upgrade.oldCode(), state));
    String where = "the snapshot after " + after;
    byte[] upgraded;
    try {
      upgraded = rewrite(upgrade.newCode(), state);
    } catch (RuntimeException e) {
      return new StateMachineDefect(DivergenceCause.OLD_SNAPSHOT, where + ": " + e);
    }
    if (newMachine.snapshotVersion() > upgrade.oldVersion()) {
      return new StateMachineDefect(
          DivergenceCause.NEW_SNAPSHOT,
          where
              + ": snapshotVersion() is "
              + newMachine.snapshotVersion()
              + " while version "
              + upgrade.oldVersion()
              + " is active");
    }
    try {
      boolean sameState =
          Arrays.equals(state, rewrite(upgrade.oldCode(), StateSerializer.serialize(newMachine)));
      boolean survives = Arrays.equals(state, rewrite(upgrade.oldCode(), upgraded));
      if (sameState) {
        return survives
            ? null
            : new StateMachineDefect(
                DivergenceCause.OLD_SNAPSHOT, where + " restores a different state");
      }
      return survives
          ? new StateMachineDefect(DivergenceCause.CHANGED_RULE, "the state differs after " + after)
          : new StateMachineDefect(
              DivergenceCause.NEW_SNAPSHOT, where + " restores a different state");
    } catch (RuntimeException e) {
      return new StateMachineDefect(DivergenceCause.NEW_SNAPSHOT, where + ": " + e);
    }
  }

  private static byte[] rewrite(Supplier<? extends StateMachine> code, byte[] state) {
    StateMachine machine = code.get();
    StateSerializer.restore(machine, state);
    return StateSerializer.serialize(machine);
  }
}
