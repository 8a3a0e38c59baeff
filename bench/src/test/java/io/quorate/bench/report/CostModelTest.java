// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.bench.compare.RunResult;
import io.quorate.s3.S3Config;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

/** Checks the cost model against manual calculations, the documentation and the lab. */
final class CostModelTest {
  private static final double MACHINE = 0.0816 * 730;
  private static final double DISK = 20 * 0.08;
  private static final double SECONDS = 730 * 3600;
  private static final Offset<Double> CENT = within(0.01);

  private static final RunResult RAFT = new SampleRuns().run("raft", 32_000);
  private static final RunResult S3 = new SampleRuns().run("s3", 6_400);

  @Test
  void idleCostCoversMachinesAndStorage() {
    assertThat(CostModel.of(RAFT).orElseThrow().perIdleMonth())
        .isCloseTo(3 * (MACHINE + DISK), CENT);
    assertThat(CostModel.of(S3, 1).orElseThrow().perIdleMonth())
        .isCloseTo(MACHINE + 0.023 + SECONDS / 10 * 0.4e-6, CENT);
  }

  @Test
  void commandCostIncludesMachinesAndTraffic() {
    double machines = 3 * (MACHINE + DISK) / SECONDS / RAFT.perSecondBeforeFault();
    double traffic = 580 * 0.02 / (1 << 30);
    assertThat(CostModel.of(RAFT).orElseThrow().perMillionAtThisLoad())
        .isCloseTo(1e6 * (machines + traffic), within(1e-6));
  }

  @Test
  void anotherBackendOnABucketIsNotPricedLikeS3() {
    assertThat(CostModel.of(new SampleRuns().run("teaching-s3", 600))).isEmpty();
  }

  @Test
  void unknownTrafficIsNotPriced() {
    RunResult unmetered = new SampleRuns().run("peer", 32_000);
    unmetered.counts().remove("peer_bytes_sent");

    assertThat(CostModel.of(unmetered).orElseThrow().perMillionAtThisLoad()).isNaN();
    assertThat(CostModel.of(unmetered).orElseThrow().perIdleMonth())
        .isCloseTo(3 * (MACHINE + DISK), CENT);
    SampleRuns samples = new SampleRuns();
    samples.runs.addAll(List.of(unmetered, RAFT));
    assertThat(samples.report().json()).contains("\"contender\" : \"peer\"");
  }

  @Test
  void lingerDeterminesPutsWithoutLimit() {
    // With a linger of 20 ms, 50 commands per second form 25 batches. A snapshot of 1 GiB takes
    // 130 PUTs, and follows 16,000 batches.
    double perBatch = 5 / 1e6;
    RunResult unlimited = new SampleRuns().run("s3", 6_400);
    unlimited.description().effectiveSettings().put(CostModel.PUT_LIMIT_KEY, "0");
    CostModel alone = CostModel.of(unlimited, 1).orElseThrow();
    assertThat(alone.perMonth(50) - alone.perIdleMonth())
        .isCloseTo(SECONDS * 25 * (1 + 130.0 / 16_000) * perBatch, within(0.1));
  }

  @Test
  void costsAreEqualAtCrossover() {
    CostModel alone = CostModel.of(S3, 1).orElseThrow();
    CostModel raft = CostModel.of(RAFT).orElseThrow();

    assertThat(alone.crossovers(raft)).isNotEmpty();
    for (double load : alone.crossovers(raft)) {
      assertThat(alone.perMonth(load)).isCloseTo(raft.perMonth(load), CENT);
    }
    assertThat(alone.isCheaperThan(raft, 0.1)).isTrue();
  }

  @Test
  void documentationMatchesModel() {
    assertThat(source("docs/learning/protocol-differences.md"))
        .content(StandardCharsets.UTF_8)
        .contains(
            "| | 1 | 20 | 2,000 | 10,000 |",
            "Paxos on three machines" + row(RAFT, 3),
            "S3 on three machines" + row(S3, 3),
            "S3 on two machines" + row(S3, 2),
            "S3 on one machine" + row(S3, 1));
  }

  /**
   * Checks that the cost calculator on the {@code quorate lab} page matches the cost model. The
   * lab's browser test expects the same result of $472.
   */
  @Test
  void labMatchesModel() {
    assertThat(source("lab/page/src/main/web/chooser.js"))
        .content(StandardCharsets.UTF_8)
        .contains(
            "BYTES = " + (256 + CostModel.OVERHEAD_BYTES) + ";",
            "PUTS_MAX = " + S3Config.Append.defaults().putsPerSecondMax() + ";",
            "POLL_SECONDS = " + S3Config.Timing.defaults().rootPollInterval().toSeconds() + ";");
    assertThat(Math.round(CostModel.of(S3).orElseThrow().perMonth(1000))).isEqualTo(472);
  }

  private static Path source(String file) {
    return Path.of(System.getProperty("quorate.root"), file);
  }

  private static String row(RunResult run, int machines) {
    CostModel model = CostModel.of(run, machines).orElseThrow();
    return Stream.of(1, 20, 2_000, 10_000)
        .map(load -> Long.toString(Math.round(model.perMonth(load))))
        .collect(Collectors.joining(" | ", " | ", " |"));
  }
}
