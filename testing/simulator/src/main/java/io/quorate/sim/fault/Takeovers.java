// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.sim.world.SimRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates difficult leader changes: sequences of faults within about one election timeout.
 * Independent random faults would produce them only once in thousands of runs.
 */
final class Takeovers {
  private static final long MILLI = 1_000_000;

  private Takeovers() {}

  /** Generates the faults for one leader change that starts at the given time. */
  static List<Fault> draw(SimRandom random, int nodes, long at) {
    // Schedules are protocol-independent, so this range covers every election timeout.
    long patience = random.logBetween(40, 1_500) * MILLI;
    return switch (random.below(4)) {
      case 0, 1 -> heardLate(random, at);
      case 2 -> ballots(random, nodes, at, patience);
      default -> longerLog(random, nodes, at, patience);
    };
  }

  /**
   * Mutes the leader and delays the responses to its earlier messages. They arrive after a new
   * leader is elected, but before the old one steps down.
   */
  private static List<Fault> heardLate(SimRandom random, long at) {
    long after = micros(random.logBetween(5 * MILLI, 150 * MILLI));
    long spoken = at + random.between(2, 15) * MILLI;
    return List.of(
        new Fault(FaultKind.HOLD_UP, at, "leader", "-", after, 1_500 * MILLI),
        new Fault(FaultKind.MUTE, spoken, "leader", "-", 0, 1_500 * MILLI));
  }

  /**
   * Crashes the leader, delays vote requests and restarts voters, so that a voter sees several
   * candidates in one epoch.
   */
  private static List<Fault> ballots(SimRandom random, int nodes, long at, long patience) {
    List<Fault> faults = new ArrayList<>();
    faults.add(new Fault(FaultKind.CRASH, at, "leader", "-", 0, random.between(1, 20) * MILLI));
    for (long then = at; then < at + 3 * patience; then += patience / 8 + MILLI) {
      String node = "n" + (1 + random.below(nodes));
      if (random.chance(0.5)) {
        faults.add(new Fault(FaultKind.CRASH, then, node, "-", 0, random.between(1, 10) * MILLI));
      } else {
        String other = "n" + (1 + random.below(nodes));
        faults.add(new Fault(FaultKind.CLOG, then, node, other, 0, patience / 4));
      }
    }
    return faults;
  }

  /**
   * Isolates a leader, which keeps appending. It returns with the longest log when its successor
   * crashes.
   */
  private static List<Fault> longerLog(SimRandom random, int nodes, long at, long patience) {
    long back = at + 2 * patience;
    long dead = random.between(1, 4) * patience;
    List<Fault> faults = new ArrayList<>();
    faults.add(new Fault(FaultKind.ISOLATE, at, "leader", "-", 0, 2 * patience));
    faults.add(new Fault(FaultKind.CRASH, back - MILLI, "leader", "-", 0, dead));
    if (nodes > 3) {
      faults.add(new Fault(FaultKind.CRASH, back, "follower", "-", 0, dead));
    }
    return faults;
  }

  private static long micros(long nanos) {
    return nanos / 1_000 * 1_000;
  }
}
