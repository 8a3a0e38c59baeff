// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.sim.world.SimRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** The steps of {@link FaultKind#OPERATE}. The fault's amount seeds the choices within a step. */
public enum OperatorStep {
  /** Powers off some members. */
  POWER_OFF(false, 0),
  /** Restarts some machines gracefully. */
  RESTART(false, 300),
  /** Cuts some machines off from the others. */
  PARTITION(false, 0),
  /** Ends that partition, and starts all members. */
  RECONNECT(false, 500),
  /** Gives some members the current configuration file. */
  UPDATE_FILES(false, 0),
  /** Starts machines that were replaced or removed. */
  BOOT_OLD(false, 0),
  /** Restarts some members with empty disks. */
  WIPE(false, 500),
  /** Restarts some machines with each other's IP addresses, which DNS learns late. */
  REUSE_IPS(false, 300),
  /** Suspends all writes, so that the group can fall asleep. */
  IDLE(false, 2_000),
  /** Adds a voter or a learner. */
  GROW(true, 1_000),
  /** Removes a member. */
  SHRINK(true, 500),
  /** Removes members, and adds new machines of the same names. */
  REBUILD(true, 1_000),
  /** Moves members to other addresses. */
  MOVE(true, 1_000),
  /** Takes a backup. */
  BACK_UP(true, 500),
  /** Switches the backend. */
  SWITCH(true, 1_000),
  /** Forces a recovery on one member. */
  FORCE(true, 2_000),
  /** Restores a backup to new machines. */
  RESTORE(true, 2_000),
  /**
   * Loses all machines, and recovers the group up to decades later. It checks fencing tokens, which
   * wrong clocks and other recoveries may reuse, so only scenarios have this step.
   */
  DISASTER(true, 0);

  private static final long MILLI = 1_000_000;

  /**
   * Sequences in which an old or empty machine connects to the group. Single steps rarely form
   * them.
   */
  private static final List<List<OperatorStep>> INCIDENTS =
      List.of(
          List.of(WIPE, RECONNECT),
          List.of(PARTITION, FORCE, RECONNECT),
          List.of(POWER_OFF, REBUILD, RECONNECT),
          List.of(SWITCH, WIPE, RECONNECT),
          List.of(SWITCH, RESTORE));

  private final boolean procedure;
  private final long typicalMillis;

  OperatorStep(boolean procedure, long typicalMillis) {
    this.procedure = procedure;
    this.typicalMillis = typicalMillis;
  }

  /** Returns true if the operator first repairs the members that have lost their data. */
  public boolean isProcedure() {
    return procedure;
  }

  /** Returns the step with the given name in scenario files. */
  public static OperatorStep named(String word) {
    List<String> words = new ArrayList<>();
    for (OperatorStep step : values()) {
      if (step.word().equals(word)) {
        return step;
      }
      words.add(step.word());
    }
    throw new IllegalArgumentException(
        "operator step \"" + word + "\" is unknown; use any of " + words);
  }

  /** Returns a random mix of steps for a group that starts with the given number of members. */
  public static List<Fault> generate(
      SimRandom random, int nodes, long timeNanos, boolean switches) {
    List<OperatorStep> mix = new ArrayList<>();
    for (OperatorStep step : List.of(values()).subList(0, DISASTER.ordinal())) {
      boolean optional = step.procedure || step == IDLE || step == REUSE_IPS;
      mix.addAll(Collections.nCopies(random.below(3) + (optional ? 0 : 1), step));
    }
    List<OperatorStep> first = new ArrayList<>();
    while (nodes + first.size() < 3 && random.chance(0.85)) {
      first.add(GROW);
    }
    if (random.chance(0.4)) {
      first.add(SWITCH);
    }
    List<Fault> steps = new ArrayList<>();
    for (long at = 0; at < timeNanos; ) {
      if (first.isEmpty() && random.chance(steps.size() < 4 ? 0.4 : 0.1)) {
        first.addAll(random.pick(INCIDENTS));
      }
      OperatorStep step = first.isEmpty() ? random.pick(mix) : first.removeFirst();
      if (step == SWITCH && !switches) {
        continue;
      }
      steps.add(new Fault(FaultKind.OPERATE, at, step.word(), "-", random.below(1_000_000), 0));
      at += (step.typicalMillis + random.logBetween(5, 1_000)) * MILLI;
    }
    return steps;
  }

  private String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
