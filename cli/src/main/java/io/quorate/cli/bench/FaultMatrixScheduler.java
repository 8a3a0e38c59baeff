// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.bench;

import io.quorate.bench.compare.ComparisonRunner.Progress;
import io.quorate.bench.faults.FaultMatrixProcess;
import java.util.List;

/**
 * Computes the fault matrix during the discarded warm-up round. No measured round starts before the
 * matrix is complete.
 */
record FaultMatrixScheduler(FaultMatrixProcess matrix, Progress display) implements Progress {
  @Override
  public void run(List<String> contenders, int round, int rounds) {
    if (round > 0) {
      matrix.await();
    } else {
      matrix.start();
    }
    display.run(contenders, round, rounds);
  }

  @Override
  public void onSweepPoint(String option, String value) {
    display.onSweepPoint(option, value);
  }

  @Override
  public void onPhase(String contender, String what) {
    display.onPhase(contender, what);
  }

  @Override
  public void onSecond(String contender, String phase, long remainingSeconds, long callsPerSecond) {
    display.onSecond(contender, phase, remainingSeconds, callsPerSecond);
  }
}
