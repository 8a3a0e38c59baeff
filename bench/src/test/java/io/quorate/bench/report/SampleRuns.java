// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.report;

import io.quorate.bench.compare.BurstResult;
import io.quorate.bench.compare.CallStatistics;
import io.quorate.bench.compare.CompareOptions;
import io.quorate.bench.compare.ContenderDescription;
import io.quorate.bench.compare.DiskProfile;
import io.quorate.bench.compare.HistoryValidationResult;
import io.quorate.bench.compare.ParameterSweep;
import io.quorate.bench.compare.ResourceUsage;
import io.quorate.bench.compare.ResourceUsage.Counter;
import io.quorate.bench.compare.RunResult;
import io.quorate.bench.compare.ThroughputTimeline;
import io.quorate.bench.faults.FaultMatrix;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.HdrHistogram.Histogram;

/** Builds synthetic runs and their report. Tests change the fields before they add a run. */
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

  final CompareOptions.Builder options = new CompareOptions.Builder("raft", "vsr", "s3");
  final List<RunResult> runs = new ArrayList<>();

  /** The history check of the contender "raft". All others pass. */
  HistoryValidationResult raftVerdict = GOOD;

  String fault = "killed the leader n1";
  long leaderChanges = 1;
  ThroughputTimeline timeline = timeline(1, 123.0, 3_000, 0, 3_000);
  String sweep = "";
  DiskProfile disk = new DiskProfile("/data", "ext4", "/dev/sda", false, 0.25, 0.9);
  List<String> arguments = List.of();
  FaultMatrix matrix;
  long gapNanos = 250_123_456L;
  List<BurstResult> bursts = List.of();

  SampleRuns() {
    options.warmup = Duration.ofSeconds(3);
    options.duration = Duration.ofSeconds(SECONDS);
    options.clients = 64;
    options.fault = CompareOptions.Fault.KILL_LEADER;
  }

  /** Returns a timeline that repeats each count for {@code tenths} of a second. */
  static ThroughputTimeline timeline(int tenths, Double faultMillis, long... answers) {
    List<Long> all = new ArrayList<>();
    for (long each : answers) {
      all.addAll(Collections.nCopies(tenths, each));
    }
    return new ThroughputTimeline(100, faultMillis, all);
  }

  /** Adds one round of a contender for each throughput. The name "peer" is not one of Quorate's. */
  SampleRuns add(String contender, long... throughputs) {
    LongStream.of(throughputs).forEach(each -> runs.add(run(contender, each)));
    return this;
  }

  ParameterSweep sweep() {
    return sweep.isEmpty()
        ? ParameterSweep.none(options.build())
        : ParameterSweep.parse(sweep, options.build());
  }

  Results results() {
    return Results.of(
        sweep(), runs, disk, arguments, matrix, Instant.parse("2026-11-21T20:00:00Z"));
  }

  ComparisonReport report() {
    return ComparisonReport.of(results(), null);
  }

  RunResult run(String contender, long perSecond) {
    Histogram latencies = new Histogram(3);
    for (int i = 0; perSecond > 0 && i < 10_000; i += 10) {
      latencies.recordValueWithCount(1_000_000_000L / perSecond * 64 + i * 977L, 10);
    }
    long answered = perSecond * SECONDS;
    boolean s3 = contender.equals("s3");
    boolean peer = contender.equals("peer");
    SortedMap<String, String> settings = new TreeMap<>();
    if (!peer) {
      settings.put("quorate.backend", contender);
      settings.put("quorate." + contender + ".heartbeat-interval", "50 ms <each>");
    }
    long nanos = SECONDS * 1_000_000_000L;
    long cpuNanos = 12_345_678_901L;
    Map<Counter, Long> usage = new EnumMap<>(Counter.class);
    usage.put(Counter.TIME_NANOS, nanos);
    usage.put(Counter.CPU_NANOS, cpuNanos);
    usage.put(
        Counter.BUSY_NANOS, cpuNanos + nanos * Runtime.getRuntime().availableProcessors() / 8);
    usage.put(Counter.DISK_BYTES, answered * 1_234);
    usage.put(Counter.DISK_FLUSHES, answered / 40);
    usage.put(Counter.LOOPBACK_PACKETS, answered / 5);
    usage.put(Counter.LOOPBACK_BYTES, answered * 2_345);
    return new RunResult(
        options.build(),
        contender,
        new ContenderDescription(
            s3 ? "fsync of the embedded store" : "fsync on a majority", "", settings),
        new CallStatistics(
            nanos, answered, latencies, latencies, 3, 0, 0, gapNanos, timeline, answered, ""),
        fault,
        counts(contender, answered),
        peer ? OptionalLong.empty() : OptionalLong.of(leaderChanges),
        perSecond * 1.1,
        perSecond / 64.0,
        s3 ? 1.003 : 0,
        contender.equals("raft") ? raftVerdict : GOOD,
        new ResourceUsage(usage, 0),
        /* warmedUp= */ true,
        bursts);
  }

  private static SortedMap<String, Long> counts(String contender, long answered) {
    SortedMap<String, Long> counts = new TreeMap<>();
    counts.put("peer_bytes_sent", answered * 580);
    counts.put("messages_sent", answered / 16);
    counts.put("batches_proposed", answered / 64);
    if (contender.endsWith("s3")) {
      counts.put("object_create_ok", answered / 64);
      counts.put("object_get_found", answered / 32);
    } else {
      counts.put("log_syncs", answered / 21);
    }
    return counts;
  }
}
