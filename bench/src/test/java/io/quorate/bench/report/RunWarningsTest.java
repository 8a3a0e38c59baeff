// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static io.quorate.bench.report.SampleRuns.timeline;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.bench.compare.RunResult;
import io.quorate.bench.compare.ThroughputTimeline;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RunWarningsTest {
  private static final ThroughputTimeline STEADY = timeline(60, null, 100);

  private final SampleRuns samples = new SampleRuns();

  private SampleRuns addWithoutFault(String contender, long changes, ThroughputTimeline timeline) {
    samples.fault = RunResult.NO_FAULT;
    samples.leaderChanges = changes;
    samples.timeline = timeline;
    return samples.add(contender, 30_000);
  }

  /** Compares the last third before the fault with the first, if there is enough data. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # tenths | fault | answers           | growth
          20       |       | 100 120 138       | 38
          20       |       | 100 70 80         | -20
          60       |       | 100               | 0
          10       |       | 0 50 100          | 100000
          10       | 3050  | 100 100 150 0 900 | 50
          0        |       | 100               | NaN
          29       |       | 100               | NaN
          60       | 2900  | 100               | NaN
          20       |       | 3 4 6             | NaN
          """)
  void computesGrowth(int tenths, Double faultMillis, String answers, double percent) {
    long[] counts = Stream.of(answers.split(" ")).mapToLong(Long::parseLong).toArray();
    assertThat(
            WarmUpTrendDetector.growthPercent(timeline(tenths, faultMillis, counts))
                .orElse(Double.NaN))
        .isCloseTo(percent, within(1e-9));
  }

  @Test
  void allOutputsWarnOfIncompleteWarmUp() throws IOException {
    addWithoutFault("raft", 0, timeline(20, null, 100, 120, 138));
    ComparisonReport report = addWithoutFault("vsr", 0, timeline(20, null, 100, 107, 114)).report();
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
    samples.timeline = timeline(10, 3000.0, 100, 110, 120, 0);
    assertThat(samples.add("raft", 30_000).report().table())
        .endsWith(
            "raft: still warming up: throughput rose by 20% during the measurement before the"
                + " fault; use a longer --warmup.\n");
  }

  @Test
  void warmUpWarningUsesMedianRun() {
    ThroughputTimeline cold = timeline(20, null, 100, 150, 200);
    List.of(cold, STEADY, STEADY).forEach(timeline -> addWithoutFault("raft", 0, timeline));
    assertThat(samples.report().table()).doesNotContain("warming up");

    samples.runs.removeLast();
    assertThat(addWithoutFault("raft", 0, cold).report().table())
        .contains("raft: still warming up: throughput rose by 100%");
  }

  @Test
  void warnsOfSpuriousElection() {
    assertThat(addWithoutFault("raft", 1, STEADY).report().table())
        .containsPattern("leader changes +1\n")
        .endsWith("raft: the leader changed once without a fault.\n");
    List.of(0, 2, 1).forEach(changes -> addWithoutFault("vsr", changes, STEADY));
    ComparisonReport twice = samples.report();
    assertThat(twice.exitCode()).isZero();
    assertThat(twice.page())
        .contains("<li>vsr: the leader changed 3 times without a fault, in 2 of 3 runs.</li>");
  }

  @Test
  void electionAfterFaultIsExpected() {
    ComparisonReport report = new SampleRuns().add("raft", 30_000).report();

    assertThat(report.table())
        .containsPattern("leader changes +1\n")
        .doesNotContain("without a fault");
    assertThat(new SampleRuns().add("peer", 30_000).report().table())
        .doesNotContain("leader changes");
  }
}
