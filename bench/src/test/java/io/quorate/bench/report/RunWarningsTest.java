// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.bench.compare.ParameterSweep;
import io.quorate.bench.compare.ParameterSweepResult;
import io.quorate.bench.compare.ThroughputTimeline;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RunWarningsTest {
  private static final long INTERVAL = 100_000_000;

  /** Returns a timeline that repeats each count for {@code tenths} intervals. */
  private static ThroughputTimeline timeline(int tenths, long fault, long... answers) {
    List<Long> all = new ArrayList<>();
    for (long each : answers) {
      all.addAll(Collections.nCopies(tenths, each));
    }
    return new ThroughputTimeline(INTERVAL, all, fault);
  }

  private static final ThroughputTimeline STEADY = timeline(60, -1, 100);

  @Test
  void growthComparesLastThirdWithFirst() {
    assertThat(WarmUpTrendDetector.growthPercent(timeline(20, -1, 100, 120, 138)))
        .hasValueCloseTo(38.0, within(1e-9));
    assertThat(WarmUpTrendDetector.growthPercent(timeline(20, -1, 100, 70, 80)))
        .hasValueCloseTo(-20.0, within(1e-9));
    assertThat(WarmUpTrendDetector.growthPercent(STEADY)).hasValueCloseTo(0.0, within(1e-9));
    assertThat(WarmUpTrendDetector.growthPercent(timeline(10, -1, 0, 50, 100))).isPresent();
  }

  @Test
  void growthIgnoresTimeAfterFault() {
    long fault = 30 * INTERVAL + INTERVAL / 2;

    assertThat(WarmUpTrendDetector.growthPercent(timeline(10, fault, 100, 100, 150, 0, 900)))
        .hasValueCloseTo(50.0, within(1e-9));
  }

  @Test
  void growthNeedsEnoughData() {
    assertThat(WarmUpTrendDetector.growthPercent(ThroughputTimeline.NONE)).isEmpty();
    assertThat(WarmUpTrendDetector.growthPercent(timeline(29, -1, 100))).isEmpty();
    assertThat(WarmUpTrendDetector.growthPercent(timeline(60, 29 * INTERVAL, 100))).isEmpty();
    assertThat(WarmUpTrendDetector.growthPercent(timeline(20, -1, 3, 4, 6))).isEmpty();
  }

  private static ComparisonReport report(ParameterSweepResult... runs) {
    return ComparisonReport.of(
        ParameterSweep.none(SampleRuns.options(64, 1)), List.of(runs), null, null, Instant.EPOCH);
  }

  @Test
  void allOutputsWarnOfIncompleteWarmUp() throws IOException {
    ComparisonReport report =
        report(
            SampleRuns.withoutFault("raft", 0, timeline(20, -1, 100, 120, 138)),
            SampleRuns.withoutFault("vsr", 0, timeline(20, -1, 100, 107, 114)));

    String warning =
        "still warming up: throughput rose by 38% during the measurement; use a longer --warmup";
    assertThat(report.exitCode()).isZero();
    assertThat(report.table()).endsWith("raft: " + warning + ".\n");
    assertThat(report.page())
        .contains("<td class=\"text\">" + warning + "</td>")
        .contains("<li>raft: " + warning + ".</li>")
        .doesNotContain("vsr: still");
    JsonNode json = ResultsJson.MAPPER.readTree(report.json());
    assertThat(json.at("/table/0/remarks/0").textValue()).isEqualTo(warning);
    assertThat(json.at("/runs/0/growthPercent").intValue()).isEqualTo(38);
    assertThat(json.at("/runs/1/growthPercent").intValue()).isEqualTo(14);
    assertThat(json.at("/table/1").has("remarks")).isFalse();
  }

  @Test
  void warmUpWarningMentionsFault() {
    assertThat(
            report(SampleRuns.withLeaderKill("raft", timeline(10, 30 * INTERVAL, 100, 110, 120, 0)))
                .table())
        .endsWith(
            "raft: still warming up: throughput rose by 20% during the measurement before the"
                + " fault; use a longer --warmup.\n");
  }

  @Test
  void warmUpWarningUsesMedianRun() {
    ParameterSweepResult cold = SampleRuns.withoutFault("raft", 0, timeline(20, -1, 100, 150, 200));
    ParameterSweepResult warm = SampleRuns.withoutFault("raft", 0, STEADY);

    assertThat(report(cold, warm, warm).table()).doesNotContain("warming up");
    assertThat(report(cold, warm, cold).table())
        .contains("raft: still warming up: throughput rose by 100%");
  }

  @Test
  void warnsOfSpuriousElection() {
    assertThat(report(SampleRuns.withoutFault("raft", 1, STEADY)).table())
        .containsPattern("leader changes +1\n")
        .endsWith("raft: the leader changed once without a fault.\n");
    ComparisonReport twice =
        report(
            SampleRuns.withoutFault("vsr", 0, STEADY),
            SampleRuns.withoutFault("vsr", 2, STEADY),
            SampleRuns.withoutFault("vsr", 1, STEADY));
    assertThat(twice.exitCode()).isZero();
    assertThat(twice.page())
        .contains("<li>vsr: the leader changed 3 times without a fault, in 2 of 3 runs.</li>");
  }

  @Test
  void electionAfterFaultIsExpected() {
    ComparisonReport report = report(SampleRuns.run("raft", 30_000, SampleRuns.GOOD));

    assertThat(report.table())
        .containsPattern("leader changes +1\n")
        .doesNotContain("without a fault");
    assertThat(report(SampleRuns.run("peer", 30_000, SampleRuns.GOOD)).table())
        .doesNotContain("leader changes");
  }
}
