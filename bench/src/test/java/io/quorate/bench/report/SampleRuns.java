// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import io.quorate.bench.compare.CallStatistics;
import io.quorate.bench.compare.CompareOptions;
import io.quorate.bench.compare.ContenderDescription;
import io.quorate.bench.compare.HistoryValidationResult;
import io.quorate.bench.compare.OptionsBuilder;
import io.quorate.bench.compare.ParameterSweepResult;
import io.quorate.bench.compare.PriceList;
import io.quorate.bench.compare.ResourceUsage;
import io.quorate.bench.compare.RunResult;
import io.quorate.bench.compare.ThroughputTimeline;
import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.HdrHistogram.Histogram;

/** Creates synthetic results for tests of the reports. */
final class SampleRuns {
  static final HistoryValidationResult GOOD =
      new HistoryValidationResult(60_000, true, 0, 0, true, List.of());

  static final HistoryValidationResult WRONG =
      new HistoryValidationResult(
          60_000, false, 0, 0, true, List.of("key 7: not linearizable at <it>"));

  static final HistoryValidationResult LOSSY =
      new HistoryValidationResult(
          60_000, true, 2, 0, true, List.of("2 acknowledged writes are lost"));

  private static final int SECONDS = 10;

  private SampleRuns() {}

  static CompareOptions options(int clients, int repeat) {
    return OptionsBuilder.of("raft", "vsr", "s3")
        .timing(Duration.ofSeconds(3), Duration.ofSeconds(SECONDS))
        .clients(clients)
        .payloadBytes(256)
        .keys(1024)
        .fault(CompareOptions.Fault.KILL_LEADER)
        .repeat(repeat)
        .options();
  }

  static ParameterSweepResult run(
      String contender, long perSecond, HistoryValidationResult verdict) {
    return run("", options(64, 1), contender, perSecond, verdict);
  }

  static ParameterSweepResult run(
      String point,
      CompareOptions options,
      String contender,
      long perSecond,
      HistoryValidationResult verdict) {
    return run(
        point,
        options,
        contender,
        perSecond,
        verdict,
        "killed the leader n1",
        1,
        new ThroughputTimeline(
            100_000_000L, List.of(perSecond / 10, 0L, perSecond / 10), 123_000_000L));
  }

  /** Returns a timeline whose throughput grows linearly. */
  static ThroughputTimeline growingTimeline(int tenths, long first, long more) {
    return new ThroughputTimeline(
        100_000_000L,
        LongStream.range(0, tenths).map(tenth -> first + tenth * more).boxed().toList(),
        -1);
  }

  /** Returns a run without a fault, with the given number of leader changes. */
  static ParameterSweepResult withoutFault(
      String contender, long changes, ThroughputTimeline timeline) {
    return run("", options(64, 1), contender, 30_000, GOOD, RunResult.NO_FAULT, changes, timeline);
  }

  /** Returns a run in which the leader was killed. */
  static ParameterSweepResult withLeaderKill(String contender, ThroughputTimeline timeline) {
    return run("", options(64, 1), contender, 30_000, GOOD, "killed the leader n1", 1, timeline);
  }

  private static ParameterSweepResult run(
      String point,
      CompareOptions options,
      String contender,
      long perSecond,
      HistoryValidationResult verdict,
      String fault,
      long changes,
      ThroughputTimeline timeline) {
    Histogram latencies = new Histogram(3);
    for (int i = 0; perSecond > 0 && i < 10_000; i++) {
      latencies.recordValue(1_000_000_000L / perSecond * 64 + i * 977L);
    }
    long answered = perSecond * SECONDS;
    return new ParameterSweepResult(
        point,
        options,
        new RunResult(
            contender,
            new ContenderDescription(
                contender.equals("s3") ? "fsync of the embedded store" : "fsync on a majority",
                "",
                settings(contender)),
            new CallStatistics(
                SECONDS * 1_000_000_000L,
                answered,
                latencies,
                latencies,
                3,
                0,
                0,
                250_123_456L,
                timeline,
                answered,
                ""),
            fault,
            counts(contender, answered),
            contender.equals("peer") ? OptionalLong.empty() : OptionalLong.of(changes),
            perSecond * 1.1,
            perSecond / 64.0,
            contender.equals("s3") ? 1.003 : 0,
            PriceList.builtIn("standard"),
            verdict,
            new ResourceUsage(
                12_345_678_901L,
                OptionalDouble.of(0.125),
                OptionalLong.of(answered * 1_234),
                OptionalLong.of(answered / 40),
                OptionalLong.of(answered / 5),
                OptionalLong.of(answered * 2_345),
                OptionalLong.empty(),
                0),
            /* warmedUp= */ true,
            List.of()));
  }

  /** Returns the effective settings, which only Quorate's backends report. */
  private static SortedMap<String, String> settings(String contender) {
    SortedMap<String, String> settings = new TreeMap<>();
    if (!contender.equals("peer")) {
      settings.put("quorate.backend", contender);
      settings.put("quorate." + contender + ".heartbeat-interval", "50 ms <each>");
    }
    return settings;
  }

  private static SortedMap<String, Long> counts(String contender, long answered) {
    SortedMap<String, Long> counts = new TreeMap<>();
    counts.put("peer_bytes_sent", answered * 580);
    counts.put("messages_sent", answered / 16);
    counts.put("batches_proposed", answered / 64);
    if (contender.equals("s3")) {
      counts.put("object_create_ok", answered / 64);
      counts.put("object_get_found", answered / 32);
    } else {
      counts.put("log_syncs", answered / 21);
    }
    return counts;
  }
}
