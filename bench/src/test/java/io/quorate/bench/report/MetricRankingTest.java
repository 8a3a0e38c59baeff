// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.bench.compare.CompareOptions;
import io.quorate.s3.endpoint.LatencyModel;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MetricRankingTest {
  private final SampleRuns samples = new SampleRuns();

  MetricRankingTest() {
    samples.options.repeat = 4;
  }

  private String renderReport() {
    return samples.report().text(false);
  }

  private void setPutLimit(String limit) {
    samples.runs.forEach(
        run -> run.description().effectiveSettings().put(CostModel.PUT_LIMIT_KEY, limit));
  }

  @Test
  void marginOfErrorUsesStudentT() {
    assertThat(MeanEstimate.of(2, 4, 6, 8).mean()).isEqualTo(5);
    assertThat(MeanEstimate.of(2, 4, 6, 8).error()).isCloseTo(4.108, within(0.001));
    assertThat(MeanEstimate.of(IntStream.rangeClosed(1, 21).asDoubleStream().toArray()).error())
        .isCloseTo(2.824, within(0.003));
    assertThat(MeanEstimate.of(7).error()).isInfinite();
  }

  @Test
  void consistentLeadWinsUnlessItIsSmall() {
    samples.add("raft", 30_000, 30_100, 29_900, 30_000);
    samples.add("vsr", 31_000, 31_100, 30_900, 31_000);
    assertThat(renderReport()).containsPattern("For throughput.*, there is no clear winner[.]");

    samples.add("paxos", 35_000, 35_100, 34_900, 35_000);
    assertThat(renderReport()).containsPattern("For throughput.*, choose paxos[.]");
  }

  @Test
  void inconsistentLeadIsATie() {
    samples.add("raft", 30_000, 36_000, 24_000, 30_000);
    samples.add("vsr", 40_000, 37_000, 43_000, 40_000);
    assertThat(renderReport()).containsPattern("For throughput.*, there is no clear winner[.]");
    samples.add("s3", 1_000, 1_100, 900, 1_000);
    assertThat(renderReport()).containsPattern("For throughput.*, choose raft or vsr[.]");
  }

  @Test
  void pairingCancelsTheNoiseThatARoundShares() {
    samples.add("raft", 20_000, 40_000, 25_000, 35_000);
    samples.add("vsr", 22_100, 43_900, 27_400, 38_700);

    assertThat(renderReport())
        .containsPattern("relative to raft +1 +1.10 ±0.01\n")
        .containsPattern("For throughput.*, choose vsr[.]");
  }

  @Test
  void echoIsNeverRanked() {
    samples.add("raft", 30_000, 30_000);
    samples.add("vsr", 50_000, 50_000);
    samples.add("echo", 90_000, 90_000);

    assertThat(renderReport())
        .contains("For throughput and low latency, choose vsr.", "not checked")
        .doesNotContain("choose echo");
  }

  /** The sample run proposes 100 batches per second. */
  @ParameterizedTest
  @CsvSource({"100, true, false", "50, false, true", "200, false, false", "0, false, false"})
  void putLimitIsNamedOnlyIfItWasReached(String limit, boolean paced, boolean burst) {
    samples.add("s3", 6_400);
    setPutLimit(limit);
    assertThat(renderReport().contains("ran at the PUT limit")).isEqualTo(paced);
    assertThat(renderReport().contains("burst allowance")).isEqualTo(burst);
  }

  @Test
  void burstAllowanceDoesNotMakeAWinner() {
    samples.add("s3", 6_400, 6_400);
    setPutLimit("50");
    samples.add("raft", 3_000, 3_000);
    samples.add("vsr", 1_000, 1_000);

    assertThat(renderReport()).containsPattern("For throughput.*, choose raft[.]");
  }

  @Test
  void singleRoundHasNoWinner() {
    samples.add("raft", 30_000);
    samples.add("vsr", 90_000);
    assertThat(renderReport())
        .contains("A single round is not enough to determine a winner")
        .doesNotContain("choose");
  }

  @Test
  void coldContenderLosesOnlyByAnOrderOfMagnitude() {
    samples.timeline = SampleRuns.timeline(10, null, 1_000, 1_500, 2_000, 2_500);
    samples.add("raft", 30_000, 30_000, 30_000, 30_000);
    samples.timeline = SampleRuns.timeline(40, null, 1_000);
    samples.add("vsr", 50_000, 50_000, 50_000, 50_000);
    assertThat(renderReport())
        .contains(
            "raft: still warming up",
            "For throughput, low latency and fast failover after kill-leader, there is no clear"
                + " winner.");
    samples.add("paxos", 400_000, 400_000, 400_000, 400_000);
    assertThat(renderReport()).containsPattern("For throughput.*, choose paxos[.]");
  }

  @Test
  void failedHistoryNeverWins() {
    samples.raftVerdict = SampleRuns.LOSSY;
    samples.add("raft", 90_000, 90_000);
    samples.add("vsr", 50_000, 50_000);
    samples.add("paxos", 30_000, 30_000);
    assertThat(renderReport()).contains("FAILED", "For throughput and low latency, choose vsr.");
  }

  @Test
  void missedRateIsReportedAndItsLatencyIsNotRanked() {
    samples.options.ratePerSecond = 2_200;
    samples.options.fault = CompareOptions.Fault.NONE;
    samples.add("raft", 2_000, 2_000);
    samples.add("vsr", 1_000, 1_000);
    assertThat(renderReport())
        .contains("vsr: did not reach --rate (only 50%)")
        .doesNotContain("raft: did not", "For low latency");
  }

  @Test
  void smallFractionOfTheRateIsNotReportedAsZero() {
    samples.options.ratePerSecond = 5_000_000;
    samples.options.fault = CompareOptions.Fault.NONE;
    samples.add("raft", 2_000, 2_000);
    assertThat(renderReport()).contains("raft: did not reach --rate (less than 1%)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "38283 | 4321 | 38,000 ±4,000",
        "1.0234 | 0.047 | 1.02 ±0.05",
        "1.0234 | 0.124 | 1.02 ±0.12",
        "38283 | Infinity | 38,000",
        "11432 | Infinity | 11,400",
        "0 | 0 | 0"
      })
  void showsOnlyTheDigitsThatTheErrorSupports(double mean, double error, String shown) {
    assertThat(new MeanEstimate(mean, error).format("", 1, 2, 3).joined()).isEqualTo(shown);
  }

  @Test
  void showsTheRoundsIfTheyAreTooFewOrTooDifferentForAnInterval() {
    assertThat(format(2_600, 9_400)).isEqualTo("6,000 ms (2,600 to 9,400)");
    assertThat(format(101, 100)).isEqualTo("101 ms (100 to 101)");
    assertThat(format(70, 22, 90, 82)).isEqualTo("66 ms (22 to 90)");
    assertThat(format(0, 0, 3)).isEqualTo("1 ms (0 to 3)");
  }

  private static String format(double... rounds) {
    return MeanEstimate.of(rounds).format("ms", rounds).joined();
  }

  /** Raft's one fast round hides its difference from VSR, but it is no better than Paxos. */
  @ParameterizedTest
  @ValueSource(longs = {70, 74, 200})
  void noiseDoesNotLiftAContenderAboveAnEqualOrBetterOne(long raftMillis) {
    samples.options.repeat = 6;
    addGaps("raft", 22, 74, 75, 76, 75, raftMillis);
    addGaps("vsr", 30, 25, 35, 28, 32, 30);
    addGaps("paxos", 66, 60, 72, 63, 69, 66);

    assertThat(renderReport()).contains("For fast failover after kill-leader, choose vsr.");
  }

  private void addGaps(String contender, long... millis) {
    for (long each : millis) {
      samples.gapNanos = each * 1_000_000;
      samples.add(contender, 30_000);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0, EXPRESS, machine, true",
    "2, STANDARD, zone, true",
    "2, EXPRESS, zone, false",
    "60, STANDARD, region, false"
  })
  void bucketIsNotRankedAgainstReplicasThatSurviveMore(
      int rttMillis, LatencyModel store, String domain, boolean ranked) {
    samples.options.roundTrip = Duration.ofMillis(rttMillis);
    samples.options.store = CompareOptions.ObjectStoreOptions.embedded(store);
    ComparisonReport report = samples.add("raft", 1_000, 1_000).add("s3", 9_000, 9_000).report();

    for (String text : List.of(report.text(false), report.markdown(), report.page())) {
      assertThat(text)
          .contains("1 of 3 " + domain, ranked ? "durability of s3 differs" : "ranking omits s3");
      assertThat(text.contains("loss of a " + domain + ", choose raft")).isNotEqualTo(ranked);
      assertThat(text.contains("latency, choose s3")).isEqualTo(ranked);
    }
  }
}
