// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos;

import io.quorate.core.check.SettingChecks;
import java.time.Duration;

/**
 * What an operator can set about the Paxos backend. Keys in messages are those of the configuration
 * file, below {@code quorate.paxos}.
 *
 * @param acceptQuorum so many acceptors decide a slot; 0: a majority. A new leader then asks as
 *     many as it takes to meet one of them
 */
public record PaxosConfig(
    Timing timing, int acceptQuorum, Leases leases, Pipeline pipeline, Snapshots snapshots) {
  private static final SettingChecks CHECK = new SettingChecks("quorate.paxos");

  /** Refuses a quorum that cannot be. */
  public PaxosConfig {
    CHECK.atLeast(acceptQuorum, 0, "accept-quorum");
  }

  /**
   * When what is due.
   *
   * @param electionTimeoutMin a replica that heard no leader for this long may propose itself, and
   *     only then promises anything to another
   * @param electionTimeoutMax by then it has; each wait is drawn anew between the two
   * @param patienceMax what {@code electionTimeoutMax} grows to, at most, where leaders are heard
   *     late
   * @param heartbeatInterval a leader is heard at least this often
   * @param diskStallTimeout a leader whose oldest write is not durable after this time lets another
   *     one lead
   */
  public record Timing(
      Duration electionTimeoutMin,
      Duration electionTimeoutMax,
      Duration patienceMax,
      Duration heartbeatInterval,
      Duration diskStallTimeout) {
    /** Refuses what could never work. */
    public Timing {
      CHECK.positive(heartbeatInterval, "heartbeat-interval");
      CHECK.positive(electionTimeoutMin, "election-timeout");
      CHECK.positive(diskStallTimeout, "disk-stall-timeout");
      CHECK.electionTimeout(
          electionTimeoutMin, electionTimeoutMax, patienceMax, heartbeatInterval, "proposers");
    }

    /** What the timeout may grow to if nothing is said about it: 3 s, or what it is. */
    public static Duration patienceMax(Duration electionTimeoutMax) {
      Duration usual = Duration.ofSeconds(3);
      return electionTimeoutMax.compareTo(usual) > 0 ? electionTimeoutMax : usual;
    }

    /** 150 to 300 ms, up to 3 s; 50 ms; 2 s. */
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
   * Reads without asking the group.
   *
   * @param reads serve {@code LEASE} reads so; relies on clocks that run at nearly the same rate
   * @param clockDriftMax by what fraction two clocks of the group may run apart; shortens the lease
   */
  public record Leases(boolean reads, double clockDriftMax) {
    /** Refuses a drift that leaves no lease. */
    public Leases {
      CHECK.clockDrift(clockDriftMax);
    }

    /** Off, with a drift of 1 %. */
    public static Leases defaults() {
      return new Leases(false, 0.01);
    }
  }

  /**
   * How much may be on its way.
   *
   * @param acceptBytesMax entries in one message to a replica that lags; a larger entry goes alone
   * @param aheadBytesMax entries that an acceptor keeps beyond a gap, in its hard state
   * @param batchesInFlightMax undecided entries of a leader
   * @param uncommittedBytesMax undecided bytes of a leader
   * @param logWindowBytes how much of the end of the log stays in memory
   */
  public record Pipeline(
      int acceptBytesMax,
      int aheadBytesMax,
      int batchesInFlightMax,
      long uncommittedBytesMax,
      long logWindowBytes) {
    /** Hard states that are longer than this are not kept a second time beside the log. */
    private static final int AHEAD_MOST = 24 << 10;

    /** Refuses bounds that would stop all progress. */
    public Pipeline {
      CHECK.atLeast(acceptBytesMax, 1, "accept-size-max");
      CHECK.between(aheadBytesMax, 0, AHEAD_MOST, "ahead-bytes-max");
      CHECK.between(batchesInFlightMax, 1, 65536, "batches-in-flight-max");
      CHECK.atLeast(uncommittedBytesMax, 1, "uncommitted-bytes-max");
      CHECK.atLeast(logWindowBytes, 1, "log-window");
    }

    /** 1 MiB a message, 24 KiB ahead, 32 entries, 16 MiB, 4 MiB. */
    public static Pipeline defaults() {
      return new Pipeline(1 << 20, AHEAD_MOST, 32, 16L << 20, 4L << 20);
    }
  }

  /**
   * How snapshots travel.
   *
   * @param chunkBytes of a snapshot in one message
   */
  public record Snapshots(int chunkBytes) {
    /** Refuses a bound that makes no sense. */
    public Snapshots {
      CHECK.atLeast(chunkBytes, 1, "snapshot-chunk");
    }

    /** 1 MiB. */
    public static Snapshots defaults() {
      return new Snapshots(1 << 20);
    }
  }

  /** What holds when nothing is set. */
  public static PaxosConfig defaults() {
    return new PaxosConfig(
        Timing.defaults(), 0, Leases.defaults(), Pipeline.defaults(), Snapshots.defaults());
  }

  /** The same with another timing. */
  public PaxosConfig with(Timing other) {
    return new PaxosConfig(other, acceptQuorum, leases, pipeline, snapshots);
  }

  /** The same with another pipeline. */
  public PaxosConfig with(Pipeline other) {
    return new PaxosConfig(timing, acceptQuorum, leases, other, snapshots);
  }

  /** The same with another number of acceptors that decide. */
  public PaxosConfig withAcceptQuorum(int other) {
    return new PaxosConfig(timing, other, leases, pipeline, snapshots);
  }

  /** The same with other leases. */
  public PaxosConfig with(Leases other) {
    return new PaxosConfig(timing, acceptQuorum, other, pipeline, snapshots);
  }

  /**
   * How long a lease lasts from the moment its sign of life left: acceptors promise nobody else a
   * ballot for the lower election timeout by their clocks, so the leader must count less by its
   * own. 0 without leases.
   */
  public long leaseNanos() {
    return leases.reads
        ? (long) (timing.electionTimeoutMin.toNanos() * (1 - leases.clockDriftMax))
        : 0;
  }
}
