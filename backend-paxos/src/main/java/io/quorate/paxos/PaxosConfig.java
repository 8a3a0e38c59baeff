// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos;

import io.quorate.core.check.BackendSettingsValidator;
import java.time.Duration;

/**
 * Settings of the Paxos backend. Validation errors name the configuration keys under {@code
 * quorate.paxos}.
 *
 * @param acceptQuorum the number of acceptors that decide a slot (the phase 2 quorum), or 0 for a
 *     majority. The phase 1 quorum is at least a majority, and large enough to intersect it
 */
public record PaxosConfig(
    Timing timing, int acceptQuorum, Leases leases, Pipeline pipeline, Snapshots snapshots) {
  private static final BackendSettingsValidator CHECK =
      new BackendSettingsValidator("quorate.paxos");

  /** Validates that the quorum size is not negative. */
  public PaxosConfig {
    CHECK.requireAtLeast(acceptQuorum, 0, "accept-quorum");
  }

  /**
   * Timeouts and intervals.
   *
   * @param electionTimeoutMin the minimum time without contact with a leader before a replica
   *     starts phase 1 or promises a ballot to another proposer
   * @param electionTimeoutMax the maximum election timeout; each timeout is chosen randomly between
   *     the two bounds
   * @param adaptiveTimeoutMax the limit to which {@code electionTimeoutMax} grows when heartbeats
   *     arrive late
   * @param heartbeatInterval the time between heartbeats; at most a third of {@code
   *     electionTimeoutMin}
   * @param diskStallTimeout how long a write may take before the leader gives up leadership
   */
  public record Timing(
      Duration electionTimeoutMin,
      Duration electionTimeoutMax,
      Duration adaptiveTimeoutMax,
      Duration heartbeatInterval,
      Duration diskStallTimeout) {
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
          "proposers");
    }

    /**
     * Returns the defaults: an election timeout of 150 to 300 ms that can grow to 3 s, a heartbeat
     * every 50 ms, and a disk stall timeout of 2 s.
     */
    public static Timing defaults() {
      return new Timing(
          Duration.ofMillis(150),
          Duration.ofMillis(300),
          Duration.ofSeconds(3),
          Duration.ofMillis(50),
          Duration.ofSeconds(2));
    }
  }

  /**
   * Settings for lease reads.
   *
   * @param reads whether to serve {@code LEASE} reads without contacting a quorum; requires clocks
   *     that run at nearly the same rate
   * @param clockDriftMax the maximum difference in rate between two clocks, as a fraction; the
   *     lease is shortened by this fraction
   */
  public record Leases(boolean reads, double clockDriftMax) {
    /** Validates that the clock drift is small enough for leases to be usable. */
    public Leases {
      CHECK.checkClockDrift(clockDriftMax);
    }

    /** Returns the defaults: lease reads off, and 1% clock drift. */
    public static Leases defaults() {
      return new Leases(false, 0.01);
    }
  }

  /**
   * Flow control and memory limits for replication.
   *
   * @param acceptBytesMax the maximum size of the entries in one message to a lagging replica; a
   *     larger entry is sent alone
   * @param aheadBytesMax the maximum size of the entries after a gap that an acceptor keeps in its
   *     hard state
   * @param batchesInFlightMax the maximum number of undecided entries on the leader
   * @param uncommittedBytesMax the maximum number of undecided bytes on the leader
   * @param logWindowBytes the size of the log tail kept in memory
   */
  public record Pipeline(
      int acceptBytesMax,
      int aheadBytesMax,
      int batchesInFlightMax,
      long uncommittedBytesMax,
      long logWindowBytes) {
    /**
     * The maximum total size of out-of-order entries. These entries are stored in the hard state,
     * which must stay small because the storage layer keeps a second copy of it outside the log.
     */
    private static final int AHEAD_BYTES_MAX = 24 << 10;

    /** Validates that the limits are in range. */
    public Pipeline {
      CHECK.requireAtLeast(acceptBytesMax, 1, "accept-size-max");
      CHECK.requireBetween(aheadBytesMax, 0, AHEAD_BYTES_MAX, "out-of-order-bytes-max");
      CHECK.requireBetween(batchesInFlightMax, 1, 65536, "batches-in-flight-max");
      CHECK.requireAtLeast(uncommittedBytesMax, 1, "uncommitted-bytes-max");
      CHECK.requireAtLeast(logWindowBytes, 1, "log-window");
    }

    /**
     * Returns the default limits: 1 MiB per message, 24 KiB of out-of-order entries, 32 undecided
     * entries totaling at most 16 MiB, and 4 MiB of log cached in memory.
     */
    public static Pipeline defaults() {
      return new Pipeline(1 << 20, AHEAD_BYTES_MAX, 32, 16L << 20, 4L << 20);
    }
  }

  /**
   * Settings for snapshot transfer.
   *
   * @param chunkBytes the maximum number of snapshot bytes in one message
   */
  public record Snapshots(int chunkBytes) {
    /** Validates that the chunk size is positive. */
    public Snapshots {
      CHECK.requireAtLeast(chunkBytes, 1, "snapshot-chunk");
    }

    /** Returns the default of 1 MiB chunks. */
    public static Snapshots defaults() {
      return new Snapshots(1 << 20);
    }
  }

  /** Returns the default settings. */
  public static PaxosConfig defaults() {
    return new PaxosConfig(
        Timing.defaults(), 0, Leases.defaults(), Pipeline.defaults(), Snapshots.defaults());
  }

  /** Returns a copy with the given pipeline limits. */
  public PaxosConfig with(Pipeline other) {
    return new PaxosConfig(timing, acceptQuorum, leases, other, snapshots);
  }

  /** Returns a copy with the given phase 2 quorum size. */
  public PaxosConfig withAcceptQuorum(int other) {
    return new PaxosConfig(timing, other, leases, pipeline, snapshots);
  }

  /** Returns a copy with the given lease settings. */
  public PaxosConfig with(Leases other) {
    return new PaxosConfig(timing, acceptQuorum, other, pipeline, snapshots);
  }

  /**
   * Returns the lease duration, measured from when a heartbeat is sent, or 0 if lease reads are
   * off. Acceptors reject other proposers for the minimum election timeout on their own clocks, so
   * the leader subtracts the maximum clock drift.
   */
  public long leaseNanos() {
    return leases.reads
        ? (long) (timing.electionTimeoutMin.toNanos() * (1 - leases.clockDriftMax))
        : 0;
  }
}
