// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr;

import io.quorate.core.check.BackendSettingsValidator;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.core.quorum.QuiescenceTracker;
import java.time.Duration;

/**
 * Settings of the VSR backend. Validation errors name the configuration keys under {@code
 * quorate.vsr}.
 */
public record VsrConfig(
    Timing timing, Safeguards safeguards, Pipeline pipeline, Snapshots snapshots) {
  private static final BackendSettingsValidator CHECK = new BackendSettingsValidator("quorate.vsr");

  /**
   * Timeouts and intervals.
   *
   * @param viewChangeTimeout the time without contact with the primary before a replica votes for a
   *     view change; each timeout is chosen randomly between half this value and the full value
   * @param adaptiveTimeoutMax the limit to which {@code viewChangeTimeout} grows when heartbeats
   *     arrive late
   * @param heartbeatInterval the time between heartbeats; at most a sixth of {@code
   *     viewChangeTimeout}
   * @param diskStallTimeout how long a write may take before the primary steps down
   * @param rest the extra delay between heartbeats while the group is idle, or 0 for none; see
   *     {@link QuiescenceTracker}
   */
  public record Timing(
      Duration viewChangeTimeout,
      Duration adaptiveTimeoutMax,
      Duration heartbeatInterval,
      Duration diskStallTimeout,
      Duration rest) {
    /** Validates that the durations are in range and consistent with each other. */
    public Timing {
      CHECK.requirePositive(heartbeatInterval, "heartbeat-interval");
      CHECK.requirePositive(viewChangeTimeout, "view-change-timeout");
      CHECK.requirePositive(diskStallTimeout, "disk-stall-timeout");
      CHECK.checkAdaptiveLimit(
          adaptiveTimeoutMax, "view-change-timeout-max", viewChangeTimeout, "view-change-timeout");
      CHECK.require(
          heartbeatInterval.multipliedBy(6).compareTo(viewChangeTimeout) <= 0,
          "heartbeat-interval",
          "must be at most one sixth of quorate.vsr.view-change-timeout");
      CHECK.requireAtMost(rest, QuiescenceTracker.MAX_PAUSE, "idle-heartbeat-delay");
    }

    /** Returns a copy with the given extra delay between the heartbeats of an idle group. */
    public Timing withRest(Duration pause) {
      return new Timing(
          viewChangeTimeout, adaptiveTimeoutMax, heartbeatInterval, diskStallTimeout, pause);
    }

    /**
     * Creates timing settings in which the adaptive view-change timeout can grow to 3 seconds, or
     * to {@code viewChangeTimeout} if that is longer.
     */
    public Timing(
        Duration viewChangeTimeout, Duration heartbeatInterval, Duration diskStallTimeout) {
      this(
          viewChangeTimeout,
          AdaptiveTimeout.defaultLimit(viewChangeTimeout),
          heartbeatInterval,
          diskStallTimeout,
          QuiescenceTracker.NONE);
    }

    /**
     * Returns the defaults: a view-change timeout of 300 ms that can grow to 3 s, a heartbeat every
     * 50 ms, and a disk stall timeout of 2 s.
     */
    public static Timing defaults() {
      return new Timing(Duration.ofMillis(300), Duration.ofMillis(50), Duration.ofSeconds(2));
    }
  }

  /**
   * Settings for lease reads, clocks and quorum sizes.
   *
   * @param leaseReads whether to serve {@code LEASE} reads without contacting a quorum; requires
   *     clocks that run at nearly the same rate
   * @param clockDriftMax the maximum difference in rate between two clocks, as a fraction; the
   *     lease is shortened by this fraction
   * @param clockToleranceMax the error allowed for each wall clock, in either direction, when
   *     deciding whether clocks agree
   * @param replicationQuorum the number of replicas that must persist an op before it is committed,
   *     or 0 for a majority
   * @param viewChangeQuorum the number of replicas that must take part in a view change, or 0 for
   *     the smallest safe number
   */
  public record Safeguards(
      boolean leaseReads,
      double clockDriftMax,
      Duration clockToleranceMax,
      int replicationQuorum,
      int viewChangeQuorum) {
    /** Validates the clock drift, the clock tolerance and the quorum sizes. */
    public Safeguards {
      CHECK.checkClockDrift(clockDriftMax);
      CHECK.requirePositive(clockToleranceMax, "clock-tolerance");
      CHECK.requireAtLeast(replicationQuorum, 0, "replication-quorum");
      CHECK.requireAtLeast(viewChangeQuorum, 0, "view-change-quorum");
    }

    /**
     * Returns the defaults: lease reads off, 1% clock drift, a clock tolerance of 500 ms, and
     * majority quorums.
     */
    public static Safeguards defaults() {
      return new Safeguards(false, 0.01, Duration.ofMillis(500), 0, 0);
    }
  }

  /**
   * Flow control and memory limits for replication.
   *
   * @param prepareBytesMax the maximum size of the ops in one reply to a lagging replica; a larger
   *     op is sent alone
   * @param aheadBytesMax the maximum size of the out-of-order ops that a backup buffers
   * @param batchesInFlightMax the maximum number of uncommitted ops on the primary
   * @param uncommittedBytesMax the maximum number of uncommitted bytes on the primary
   * @param logWindowBytes the size of the log tail kept in memory; older entries are read from disk
   *     for lagging replicas. A larger window is slower: the garbage collector copies entries that
   *     survive a young collection, and they have left the CPU cache by the time they are evicted
   */
  public record Pipeline(
      int prepareBytesMax,
      long aheadBytesMax,
      int batchesInFlightMax,
      long uncommittedBytesMax,
      long logWindowBytes) {
    /** Validates that the limits are in range. */
    public Pipeline {
      CHECK.requireAtLeast(prepareBytesMax, 1, "prepare-size-max");
      CHECK.requireAtLeast(aheadBytesMax, 0, "out-of-order-bytes-max");
      CHECK.requireBetween(batchesInFlightMax, 1, 65536, "batches-in-flight-max");
      CHECK.requireAtLeast(uncommittedBytesMax, 1, "uncommitted-bytes-max");
      CHECK.requireAtLeast(logWindowBytes, 1, "log-window");
    }

    /**
     * Returns the default limits: 1 MiB per reply, 16 MiB of out-of-order ops, 32 uncommitted ops
     * totaling at most 16 MiB, and 4 MiB of log cached in memory.
     */
    public static Pipeline defaults() {
      return new Pipeline(1 << 20, 16L << 20, 32, 16L << 20, 4L << 20);
    }
  }

  /**
   * Settings for snapshot transfer and log retention.
   *
   * @param chunkBytes the maximum number of snapshot bytes in one message
   * @param retainSlots the number of ops kept before the latest checkpoint of a quorum
   */
  public record Snapshots(int chunkBytes, long retainSlots) {
    /** Validates that the limits are in range. */
    public Snapshots {
      CHECK.requireAtLeast(chunkBytes, 1, "snapshot-chunk");
      CHECK.requireAtLeast(retainSlots, 0, "retain-slots");
    }

    /** Returns the defaults: 1 MiB chunks, and retention of 1024 slots. */
    public static Snapshots defaults() {
      return new Snapshots(1 << 20, 1024);
    }
  }

  /** Returns the default settings. */
  public static VsrConfig defaults() {
    return new VsrConfig(
        Timing.defaults(), Safeguards.defaults(), Pipeline.defaults(), Snapshots.defaults());
  }

  /** Returns a copy with the given timing settings. */
  public VsrConfig with(Timing other) {
    return new VsrConfig(other, safeguards, pipeline, snapshots);
  }

  /** Returns a copy with the given safeguards. */
  public VsrConfig with(Safeguards other) {
    return new VsrConfig(timing, other, pipeline, snapshots);
  }

  /** Returns a copy with the given pipeline limits. */
  public VsrConfig with(Pipeline other) {
    return new VsrConfig(timing, safeguards, other, snapshots);
  }

  /** Returns a copy with the given snapshot settings. */
  public VsrConfig with(Snapshots other) {
    return new VsrConfig(timing, safeguards, pipeline, other);
  }

  /** Returns the lower bound of the randomized view-change timeout. */
  public long viewChangeTimeoutMinNanos() {
    return timing.viewChangeTimeout.toNanos() / 2;
  }

  /** Returns the upper bound of the randomized view-change timeout, before any adaptive growth. */
  public long viewChangeTimeoutMaxNanos() {
    return timing.viewChangeTimeout.toNanos();
  }

  /**
   * Returns the lease duration, measured from when a heartbeat is sent. Backups do not vote for
   * another view for half the view-change timeout on their own clocks, so the primary subtracts the
   * maximum clock drift.
   */
  public long leaseNanos() {
    return (long) (viewChangeTimeoutMinNanos() * (1 - safeguards.clockDriftMax));
  }
}
