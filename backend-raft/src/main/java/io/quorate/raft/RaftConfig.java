// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft;

import io.quorate.core.check.BackendSettingsValidator;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.core.quorum.QuiescenceTracker;
import java.time.Duration;

/**
 * Settings of the Raft backend. Validation errors name the configuration keys under {@code
 * quorate.raft}.
 */
public record RaftConfig(
    Timing timing, Safeguards safeguards, Pipeline pipeline, Snapshots snapshots) {
  private static final BackendSettingsValidator CHECK =
      new BackendSettingsValidator("quorate.raft");

  /**
   * Timeouts and intervals.
   *
   * @param electionTimeoutMin the minimum time without contact with a leader before a replica
   *     campaigns or votes for another candidate
   * @param electionTimeoutMax the maximum election timeout; each timeout is chosen randomly between
   *     the two bounds
   * @param adaptiveTimeoutMax the limit to which {@code electionTimeoutMax} grows when heartbeats
   *     arrive late; the minimum grows with it
   * @param heartbeatInterval the time between heartbeats; at most a third of {@code
   *     electionTimeoutMin}
   * @param diskStallTimeout how long a write may take before the replica gives up leadership and
   *     stops campaigning
   * @param rest the extra delay between heartbeats while the group is idle, or 0 for none; see
   *     {@link QuiescenceTracker}
   */
  public record Timing(
      Duration electionTimeoutMin,
      Duration electionTimeoutMax,
      Duration adaptiveTimeoutMax,
      Duration heartbeatInterval,
      Duration diskStallTimeout,
      Duration rest) {
    /** Validates that the durations are in range and consistent with each other. */
    public Timing {
      CHECK.requirePositive(heartbeatInterval, "heartbeat-interval");
      CHECK.requirePositive(electionTimeoutMin, "election-timeout");
      CHECK.requirePositive(diskStallTimeout, "disk-stall-timeout");
      CHECK.checkElectionTimeout(
          electionTimeoutMin,
          electionTimeoutMax,
          adaptiveTimeoutMax,
          heartbeatInterval,
          "candidates");
      CHECK.requireAtMost(rest, QuiescenceTracker.MAX_PAUSE, "idle-heartbeat-delay");
    }

    /** Returns a copy with the given extra delay between the heartbeats of an idle group. */
    public Timing withRest(Duration pause) {
      return new Timing(
          electionTimeoutMin,
          electionTimeoutMax,
          adaptiveTimeoutMax,
          heartbeatInterval,
          diskStallTimeout,
          pause);
    }

    /**
     * Creates timing settings in which the adaptive election timeout can grow to 3 seconds, or to
     * {@code electionTimeoutMax} if that is longer.
     */
    public Timing(
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        Duration heartbeatInterval,
        Duration diskStallTimeout) {
      this(
          electionTimeoutMin,
          electionTimeoutMax,
          AdaptiveTimeout.defaultLimit(electionTimeoutMax),
          heartbeatInterval,
          diskStallTimeout,
          QuiescenceTracker.NONE);
    }

    /**
     * Returns the defaults: an election timeout of 150 to 300 ms that can grow to 3 s, a heartbeat
     * every 50 ms, and a disk stall timeout of 2 s.
     */
    public static Timing defaults() {
      return new Timing(
          Duration.ofMillis(150),
          Duration.ofMillis(300),
          Duration.ofMillis(50),
          Duration.ofSeconds(2));
    }
  }

  /**
   * Settings for leader stability and lease reads.
   *
   * @param preVote whether a replica must win a pre-vote before it increments its term
   * @param checkQuorum whether a leader steps down after the maximum election timeout without
   *     contact with a majority
   * @param leaseReads whether to serve {@code LEASE} reads without contacting a quorum; requires
   *     clocks that run at nearly the same rate
   * @param clockDriftMax the maximum difference in rate between two clocks, as a fraction; the
   *     lease is shortened by this fraction
   */
  public record Safeguards(
      boolean preVote, boolean checkQuorum, boolean leaseReads, double clockDriftMax) {
    /** Validates that the clock drift is small enough for leases to be usable. */
    public Safeguards {
      CHECK.checkClockDrift(clockDriftMax);
    }

    /** Returns the defaults: pre-vote and check-quorum on, lease reads off, and 1% clock drift. */
    public static Safeguards defaults() {
      return new Safeguards(true, true, false, 0.01);
    }
  }

  /**
   * Flow control and memory limits for replication.
   *
   * @param appendBytesMax the maximum size of the entries in one message; a larger entry is sent
   *     alone
   * @param appendsInFlightMax the maximum number of unacknowledged messages per follower
   * @param appendBytesInFlightMax the maximum number of unacknowledged bytes per follower
   * @param batchesInFlightMax the maximum number of uncommitted batches on the leader
   * @param uncommittedBytesMax the maximum number of uncommitted bytes on the leader
   * @param logWindowBytes the size of the log tail kept in memory; older entries are read from disk
   *     for lagging replicas. A larger window is slower: the garbage collector copies entries that
   *     survive a young collection, and they have left the CPU cache by the time they are evicted
   */
  public record Pipeline(
      int appendBytesMax,
      int appendsInFlightMax,
      long appendBytesInFlightMax,
      int batchesInFlightMax,
      long uncommittedBytesMax,
      long logWindowBytes) {
    /** Validates that the limits are in range. */
    public Pipeline {
      CHECK.requireAtLeast(appendBytesMax, 1, "append-size-max");
      CHECK.requireBetween(appendsInFlightMax, 1, 1024, "appends-in-flight-max");
      CHECK.requireAtLeast(appendBytesInFlightMax, 1, "append-bytes-in-flight-max");
      CHECK.requireBetween(batchesInFlightMax, 1, 65536, "batches-in-flight-max");
      CHECK.requireAtLeast(uncommittedBytesMax, 1, "uncommitted-bytes-max");
      CHECK.requireAtLeast(logWindowBytes, 1, "log-window");
    }

    /**
     * Returns the default limits. A message carries up to 1 MiB, and each follower may have 64
     * messages or 16 MiB in flight. The leader allows 32 uncommitted batches totaling at most 16
     * MiB, and caches 4 MiB of log in memory.
     */
    public static Pipeline defaults() {
      return new Pipeline(1 << 20, 64, 16L << 20, 32, 16L << 20, 4L << 20);
    }
  }

  /**
   * Settings for snapshot transfer and log retention.
   *
   * @param chunkBytes the maximum number of snapshot bytes in one message
   * @param retainBytes the approximate maximum size of the entries that a snapshot already covers,
   *     but that are retained for lagging followers
   * @param retainSlots the number of entries to retain in addition to those that the slowest live
   *     follower needs. The {@code retainBytes} limit still applies
   */
  public record Snapshots(int chunkBytes, long retainBytes, long retainSlots) {
    /** Validates that the limits are in range. */
    public Snapshots {
      CHECK.requireAtLeast(chunkBytes, 1, "snapshot-chunk");
      CHECK.requireAtLeast(retainBytes, 0, "retain-bytes");
      CHECK.requireAtLeast(retainSlots, 0, "retain-slots");
    }

    /** Returns the defaults: 1 MiB chunks, and retention of 64 MiB and 1024 slots. */
    public static Snapshots defaults() {
      return new Snapshots(1 << 20, 64L << 20, 1024);
    }
  }

  /** Returns the default settings. */
  public static RaftConfig defaults() {
    return new RaftConfig(
        Timing.defaults(), Safeguards.defaults(), Pipeline.defaults(), Snapshots.defaults());
  }

  /** Returns a copy with the given timing settings. */
  public RaftConfig with(Timing other) {
    return new RaftConfig(other, safeguards, pipeline, snapshots);
  }

  /** Returns a copy with the given safeguards. */
  public RaftConfig with(Safeguards other) {
    return new RaftConfig(timing, other, pipeline, snapshots);
  }

  /** Returns a copy with the given pipeline limits. */
  public RaftConfig with(Pipeline other) {
    return new RaftConfig(timing, safeguards, other, snapshots);
  }

  /** Returns a copy with the given snapshot settings. */
  public RaftConfig with(Snapshots other) {
    return new RaftConfig(timing, safeguards, pipeline, other);
  }

  /**
   * Returns the lease duration, measured from when a heartbeat is sent. Voters reject other
   * candidates for the minimum election timeout on their own clocks, so the leader subtracts the
   * maximum clock drift.
   */
  public long leaseNanos() {
    return (long) (timing.electionTimeoutMin.toNanos() * (1 - safeguards.clockDriftMax));
  }
}
