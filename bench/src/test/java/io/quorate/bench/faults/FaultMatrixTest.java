// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All times are virtual. */
final class FaultMatrixTest {
  private static final List<String> BACKENDS = List.of("raft", "vsr", "paxos", "s3");

  private static List<FaultMatrix.Cell> row(FaultScenario fault, int seeds) {
    return FaultMatrix.compute(BACKENDS, List.of(fault), 1, seeds).rows().getFirst().cells();
  }

  @Test
  @Tag("full")
  void twoRunsAreIdentical() {
    List<FaultScenario> faults = List.of(FaultScenario.values());
    FaultMatrix first = FaultMatrix.compute(BACKENDS, faults, 1, 1);

    assertThat(FaultMatrix.compute(BACKENDS, faults, 1, 1)).isEqualTo(first);
    assertThat(first.counts().getFirst().messages()).isBetween(4.0, 5.0);
    assertThat(first.counts().getFirst().fsyncs()).isBetween(2.0, 3.1);
    assertThat(first.counts().getLast().puts()).isBetween(1.0, 1.3);
  }

  @Test
  void killedLeaderIsReplacedWithoutFailureTimeout() {
    List<FaultMatrix.Cell> cells = row(FaultScenario.LEADER_CRASH, 10);

    assertThat(cells.subList(0, 3)).allMatch(cell -> cell.worstMillis() < 150);
    assertThat(cells.getLast().medianMillis()).isLessThan(1500);
  }

  @Test
  void paxosElectsLaggingHubAndRaftDoesNot() {
    List<FaultMatrix.Cell> cells = row(FaultScenario.CONSTRAINED_ELECTION, 2);

    assertThat(cells.get(0).medianMillis()).isGreaterThan(10_000);
    assertThat(cells.get(2).worstMillis()).isLessThan(5000);
  }
}
