// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.sim.world.SimRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates sequences of faults that stress a leader change, all within about one election timeout.
 * Independent random faults would produce them only once in thousands of runs.
 */
final class FailoverFaultGenerator {
  private static final long MILLI = 1_000_000;

  private FailoverFaultGenerator() {}

  /** Generates the faults for one leader change that starts at the given time. */
  static List<Fault> generate(SimRandom random, int nodes, long at) {
    // The backend's election timeout is unknown here, so pick a value from a range that covers all
    // backends.
    long timeoutNanos = random.logBetween(40, 1_500) * MILLI;
    return switch (random.below(4)) {
      case 0, 1 -> delayedResponses(random, at);
      case 2 -> contestedElection(random, nodes, at, timeoutNanos);
      default -> longerLog(random, nodes, at, timeoutNanos);
    };
  }

  /**
   * Drops the leader's outgoing messages and delays the responses to its earlier ones. The
   * responses arrive after a new leader is elected, but before the old one steps down.
   */
  private static List<Fault> delayedResponses(SimRandom random, long at) {
    long after = random.logBetween(5 * MILLI, 150 * MILLI) / 1_000 * 1_000;
    long muteAtNanos = at + random.between(2, 15) * MILLI;
    return List.of(
        new Fault(FaultKind.HOLD_UP, at, "leader", "-", after, 1_500 * MILLI),
        new Fault(FaultKind.MUTE, muteAtNanos, "leader", "-", 0, 1_500 * MILLI));
  }

  /**
   * Crashes the leader, delays vote requests and restarts voters, so that a voter receives requests
   * from several candidates in the same epoch.
   */
  private static List<Fault> contestedElection(
      SimRandom random, int nodes, long at, long timeoutNanos) {
    List<Fault> faults = new ArrayList<>();
    faults.add(new Fault(FaultKind.CRASH, at, "leader", "-", 0, random.between(1, 20) * MILLI));
    for (long then = at; then < at + 3 * timeoutNanos; then += timeoutNanos / 8 + MILLI) {
      String node = "n" + (1 + random.below(nodes));
      if (random.chance(0.5)) {
        faults.add(new Fault(FaultKind.CRASH, then, node, "-", 0, random.between(1, 10) * MILLI));
      } else {
        String other = "n" + (1 + random.below(nodes));
        faults.add(new Fault(FaultKind.CLOG, then, node, other, 0, timeoutNanos / 4));
      }
    }
    return faults;
  }

  /**
   * Isolates the leader while it keeps appending entries. When its successor crashes, the old
   * leader rejoins with the longest log.
   */
  private static List<Fault> longerLog(SimRandom random, int nodes, long at, long timeoutNanos) {
    long back = at + 2 * timeoutNanos;
    long dead = random.between(1, 4) * timeoutNanos;
    List<Fault> faults = new ArrayList<>();
    faults.add(new Fault(FaultKind.ISOLATE, at, "leader", "-", 0, 2 * timeoutNanos));
    faults.add(new Fault(FaultKind.CRASH, back - MILLI, "leader", "-", 0, dead));
    if (nodes > 3) {
      faults.add(new Fault(FaultKind.CRASH, back, "follower", "-", 0, dead));
    }
    return faults;
  }
}
