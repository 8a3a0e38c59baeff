// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.sim.world.SimRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * Replaces a disk twice, and delivers the handshakes of the first replacement while the second is
 * down. Independent faults almost never have this timing.
 */
final class RepeatedDiskLossGenerator {
  private static final long MILLI = 1_000_000;

  private RepeatedDiskLossGenerator() {}

  static List<Fault> generate(SimRandom random, int nodes, long meanGapNanos, long untilNanos) {
    List<Fault> faults = new ArrayList<>();
    // Only a minority of the disks may be lost, so every sequence has the same target.
    int target = random.below(nodes);
    String node = "n" + (1 + target);
    long at = random.between(500, 2_000) * MILLI;
    while (nodes >= 3 && at < untilNanos) {
      String peer = "n" + (1 + (target + 1 + random.below(nodes - 1)) % nodes);
      long first = random.logBetween(50, 1_200) * MILLI;
      long held = first + random.between(1_500, 3_000) * MILLI;
      faults.add(new Fault(FaultKind.CLOG, at, node, peer, 0, held));
      faults.add(new Fault(FaultKind.LOSE_DISK, at, node, "-", 0, 0));
      faults.add(new Fault(FaultKind.DEAFEN, at, node, "-", 0, first));
      faults.add(new Fault(FaultKind.LOSE_DISK, at + first, node, "-", 0, 0));
      faults.add(new Fault(FaultKind.CRASH, at + held - 1_000 * MILLI, peer, "-", 0, 10 * MILLI));
      faults.add(new Fault(FaultKind.CRASH, at + held - 100 * MILLI, node, "-", 0, 500 * MILLI));
      at += held + (1_000 + random.exponential(meanGapNanos) / MILLI) * MILLI;
    }
    faults.removeIf(fault -> fault.atNanos() >= untilNanos);
    return faults;
  }
}
