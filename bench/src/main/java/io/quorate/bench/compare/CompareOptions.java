// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.bench.TempDirectories;
import io.quorate.node.GroupConfig;
import io.quorate.node.config.Quantities;
import io.quorate.s3.endpoint.LatencyModel;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The options of a comparison, which apply to every contender (system under test).
 *
 * @param point the value of the swept option as the user wrote it, or empty if there is no sweep
 * @param backends names of the contenders
 * @param replicas size of each group
 * @param warmup duration of the load before each measurement
 * @param autoWarmup whether a cold JVM is warmed up to a steady state, rather than for {@code
 *     warmup}
 * @param duration measured time of each contender in a round, before the fault
 * @param clients maximum number of outstanding calls
 * @param ratePerSecond calls per second, or 0 for a closed loop
 * @param payloadBytes size of a command
 * @param readPercent percentage of calls that are reads, 0 to 100
 * @param keys number of counters that the calls are spread over
 * @param fault the fault to inject
 * @param repeat number of interleaved runs of each contender
 * @param seed seed for choosing keys and operations
 * @param report directory for results and histograms
 * @param store object store for the contenders that need one
 * @param settings overrides of the default settings, by full key
 * @param mode layout, durability and read consistency
 * @param dataDirectory the directory in which each run creates a temporary subdirectory
 * @param roundTrip the round-trip time that is added between replicas
 * @param runningGroup an existing group to measure, or null to start groups on this machine
 * @param customMachine the user's state machine, or null for the built-in one
 */
public record CompareOptions(
    String point,
    List<String> backends,
    int replicas,
    Duration warmup,
    boolean autoWarmup,
    Duration duration,
    int clients,
    int ratePerSecond,
    int payloadBytes,
    int readPercent,
    int keys,
    Fault fault,
    OverloadPlan overload,
    int repeat,
    long seed,
    Path report,
    ObjectStoreOptions store,
    SortedMap<String, String> settings,
    BenchmarkRunConfig mode,
    Path dataDirectory,
    Duration roundTrip,
    @Nullable GroupConfig runningGroup,
    @Nullable CustomWorkloadSpec customMachine) {

  static final int PAYLOAD_BYTES_MAX = 1 << 20;

  /**
   * The maximum payload size when benchmarking a group that is already running. Such a group stores
   * one payload per key, so the limit bounds the growth of its state.
   */
  private static final int EXTERNAL_PAYLOAD_BYTES_MAX = 4096;

  /**
   * The object store options for backends that keep their log in a bucket.
   *
   * @param url an S3 endpoint whose credentials are in the environment, or null for the embedded
   *     one
   * @param bucket the bucket for the logs; each group uses its own prefix
   * @param latency the latency model of the embedded endpoint
   * @param prices the request prices
   */
  public record ObjectStoreOptions(
      @Nullable URI url, String bucket, LatencyModel latency, PriceList prices) {
    public static ObjectStoreOptions embedded(LatencyModel latency) {
      return new ObjectStoreOptions(null, "compare", latency, PriceList.builtIn("standard"));
    }
  }

  /** The fault that is injected at the end of a round. */
  public enum Fault {
    /** The leader stops abruptly, without notifying its peers. */
    KILL_LEADER,
    /** The leader is paused and later resumed. */
    PAUSE_LEADER,
    /** The leader's log writes hang temporarily, without failing. */
    STALL_DISK,
    /** The leader is partitioned from the other replicas and from the object store. */
    PARTITION_LEADER,
    /** The object store temporarily throttles every request. */
    S3_503,
    /** No fault is injected. */
    NONE;

    /** Returns the name used on the command line. */
    public String optionValue() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns true if the fault is temporary. */
    boolean isTemporary() {
      return this != KILL_LEADER && this != NONE;
    }
  }

  /** Validates the options. Error messages name the command-line flags. */
  public CompareOptions {
    require(!backends.isEmpty(), "--backends must name at least one backend");
    require(
        (replicas >= 1 && replicas <= 7) || runningGroup != null,
        "--replicas must be between 1 and 7, was " + replicas);
    require(
        replicas >= 3 || fault == Fault.NONE || fault == Fault.S3_503,
        "--fault "
            + fault.optionValue()
            + " requires at least 3 replicas. Increase --replicas, or pass '--fault none'");
    require(
        clients >= 1 && clients <= 4096, "--clients must be between 1 and 4096, was " + clients);
    require(
        ratePerSecond >= 0 && ratePerSecond <= 10_000_000,
        "--rate must be between 1 and 10000000 calls per second, was " + ratePerSecond);
    require(
        payloadBytes >= BenchmarkStateMachine.COMMAND_BYTES && payloadBytes <= PAYLOAD_BYTES_MAX,
        "--payload must be between 16 B and 1 MiB, was " + payloadBytes + " B");
    require(
        readPercent >= 0 && readPercent <= 100,
        "--reads must be between 0% and 100%, was " + readPercent);
    require(!duration.isNegative() && !duration.isZero(), "--duration must be positive");
    require(
        mode.connections() <= clients,
        "--connections must not exceed --clients (%s), was %s"
            .formatted(clients, mode.connections()));
    require(
        !roundTrip.isNegative() && roundTrip.compareTo(Duration.ofMillis(500)) <= 0,
        "--rtt must be between 0 and 500 ms, was " + Quantities.format(roundTrip));
    require(!warmup.isNegative(), "--warmup must not be negative");
    require(repeat >= 1, "--repeat must be at least 1, was " + repeat);
    validateCombination(
        backends.stream().map(ContenderRegistry::systemOf).distinct().toList(), fault, store, mode);
    require(
        mode.otherBuild().isEmpty()
            || (fault != Fault.STALL_DISK && fault != Fault.PARTITION_LEADER),
        "--fault " + fault.optionValue() + " is not supported for another build. Remove --build");
    boolean noPeers = Collections.disjoint(backends, ContenderRegistry.PEERS);
    require(
        noPeers || roundTrip.isZero(),
        "--rtt is not supported for third-party libraries. Remove --peers");
    require(
        noPeers || customMachine == null,
        "--machine is not supported for third-party libraries. Remove --peers");
    require(
        customMachine == null || readPercent == 0 || !customMachine.queriesClass().isEmpty(),
        "--reads requires a query generator when --machine is set. Pass --queries CLASS");
    if (runningGroup != null) {
      require(
          fault == Fault.NONE,
          "faults cannot be injected into a running group (--config). Remove --fault");
      require(
          payloadBytes <= EXTERNAL_PAYLOAD_BYTES_MAX,
          "--payload must be at most 4 KiB with --config, was " + payloadBytes + " B");
    }
  }

  /**
   * Returns true if the comparison starts with a warm-up round whose results are discarded. With
   * automatic warm-up, this round is only useful for in-process replicas, because separate
   * processes start cold in every run.
   */
  public boolean hasWarmUpRound() {
    return autoWarmup ? mode.layout() == BenchmarkRunConfig.Layout.LOCAL : !warmup.isZero();
  }

  /**
   * Returns the options of the warm-up round. With automatic warm-up, the round runs at full speed,
   * because JIT compilation would take minutes at a low request rate or with a long round trip. The
   * options are unchanged when benchmarking a group that is already running.
   */
  CompareOptions forWarmUpRound() {
    if (!autoWarmup || runningGroup != null) {
      return this;
    }
    Builder fast = toBuilder();
    fast.ratePerSecond = 0;
    // Use a minimal nonzero delay, so that traffic still passes through the proxies and their code
    // is also JIT-compiled.
    fast.roundTrip = roundTrip.isZero() ? Duration.ZERO : Duration.ofNanos(2);
    return fast.build();
  }

  Builder toBuilder() {
    Builder copy = new Builder();
    copy.point = point;
    copy.backends = backends;
    copy.replicas = replicas;
    copy.warmup = warmup;
    copy.autoWarmup = autoWarmup;
    copy.duration = duration;
    copy.clients = clients;
    copy.ratePerSecond = ratePerSecond;
    copy.payloadBytes = payloadBytes;
    copy.readPercent = readPercent;
    copy.keys = keys;
    copy.fault = fault;
    copy.overload = overload;
    copy.repeat = repeat;
    copy.seed = seed;
    copy.report = report;
    copy.store = store;
    copy.settings.putAll(settings);
    copy.mode = mode;
    copy.dataDirectory = dataDirectory;
    copy.roundTrip = roundTrip;
    copy.runningGroup = runningGroup;
    copy.customMachine = customMachine;
    return copy;
  }

  /** Returns a copy of the settings in which every key has the optional {@code quorate.} prefix. */
  public SortedMap<String, String> qualifiedSettings() {
    SortedMap<String, String> qualified = new TreeMap<>();
    settings.forEach(
        (key, value) -> qualified.put(key.startsWith("quorate.") ? key : "quorate." + key, value));
    return qualified;
  }

  private static void validateCombination(
      List<String> contenders, Fault fault, ObjectStoreOptions store, BenchmarkRunConfig mode) {
    List<String> peers = contenders.stream().filter(ContenderRegistry.PEERS::contains).toList();
    require(
        fault == Fault.NONE || !contenders.contains(ContenderRegistry.ECHO),
        "echo is a single server, which cannot survive a fault. Pass '--fault none'");
    boolean etcd = peers.contains(ContenderRegistry.ETCD);
    require(
        !etcd || mode.layout() == BenchmarkRunConfig.Layout.PROCESS,
        "etcd runs in separate processes, so the other contenders must too. Pass '--layout"
            + " process'");
    require(
        !etcd || mode.durability() == BenchmarkRunConfig.Durability.FSYNC,
        "--durability os is not supported for etcd. Remove one of them");
    require(
        mode.applyNanos() == 0 || !(etcd || peers.contains(ContenderRegistry.ECHO)),
        "etcd and echo do not run the benchmark's state machine. Remove --apply-time");
    require(
        fault != Fault.PAUSE_LEADER || mode.layout() == BenchmarkRunConfig.Layout.PROCESS,
        "--fault pause-leader requires each replica to run in its own process. Pass"
            + " '--layout process'");
    require(
        fault != Fault.PARTITION_LEADER || peers.isEmpty(),
        "--fault partition-leader is not supported for "
            + String.join(" and ", peers)
            + ", whose connections cannot be proxied. Use network namespaces or a firewall");
    boolean bucket = contenders.stream().anyMatch(ContenderRegistry::usesBucket);
    require(
        fault != Fault.PARTITION_LEADER || store.url() == null || !bucket,
        "--fault partition-leader requires the embedded object store. Remove --s3");
    require(
        fault != Fault.STALL_DISK || peers.isEmpty(),
        "--fault stall-disk is not supported for "
            + String.join(" and ", peers)
            + ", whose disk access cannot be intercepted. Remove --peers");
    require(
        fault != Fault.STALL_DISK || !bucket,
        "--fault stall-disk does not apply to the s3 backend, which has no local log."
            + " Pass '--backends raft,vsr,paxos' or '--fault s3-503'");
    require(
        fault != Fault.S3_503 || contenders.equals(List.of("s3")) && store.url() == null,
        "--fault s3-503 requires --backends s3 and the embedded object store, and"
            + " cannot be combined with --peers");
    require(
        peers.isEmpty() || mode.reads().equals("linearizable"),
        "--consistency "
            + mode.reads()
            + " is not supported for "
            + String.join(" and ", peers)
            + ". Use linearizable reads, or remove --peers");
    require(
        mode.durability() == BenchmarkRunConfig.Durability.FSYNC || !bucket,
        "--durability os does not apply to the s3 backend, which has no local log."
            + " Remove s3 from --backends");
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  /** Options that are not validated yet. The defaults describe one short round without a fault. */
  public static final class Builder {
    public String point = "";
    public List<String> backends;
    public int replicas = 3;
    public Duration warmup = Duration.ZERO;
    public boolean autoWarmup;
    public Duration duration = Duration.ofSeconds(1);
    public int clients = 16;
    public int ratePerSecond;
    public int payloadBytes = 256;
    public int readPercent;
    public int keys = 1024;
    public Fault fault = Fault.NONE;
    public OverloadPlan overload = OverloadPlan.NONE;
    public int repeat = 1;
    public long seed = 1;
    public Path report = Path.of("report");
    public ObjectStoreOptions store = ObjectStoreOptions.embedded(LatencyModel.NONE);
    public final SortedMap<String, String> settings = new TreeMap<>();
    public BenchmarkRunConfig mode = BenchmarkRunConfig.DEFAULT;
    public Path dataDirectory = TempDirectories.parent();
    public Duration roundTrip = Duration.ZERO;
    public @Nullable GroupConfig runningGroup;
    public @Nullable CustomWorkloadSpec customMachine;

    public Builder(String... backends) {
      this.backends = List.of(backends);
    }

    public CompareOptions build() {
      return new CompareOptions(
          point,
          backends,
          replicas,
          warmup,
          autoWarmup,
          duration,
          clients,
          ratePerSecond,
          payloadBytes,
          readPercent,
          keys,
          fault,
          overload,
          repeat,
          seed,
          report,
          store,
          new TreeMap<>(settings),
          mode,
          dataDirectory,
          roundTrip,
          runningGroup,
          customMachine);
    }
  }
}
