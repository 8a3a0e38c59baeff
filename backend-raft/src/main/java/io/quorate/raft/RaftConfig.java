// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft;

import io.quorate.core.check.SettingChecks;
import io.quorate.core.quorum.Quiescence;
import java.time.Duration;

/**
 * What an operator can set about the Raft backend. Keys in messages are those of the configuration
 * file, below {@code quorate.raft}.
 */
public record RaftConfig(
    Timing timing, Safeguards safeguards, Pipeline pipeline, Snapshots snapshots) {
  private static final SettingChecks CHECK = new SettingChecks("quorate.raft");

  /**
   * When what is due.
   *
   * @param electionTimeoutMin a replica that heard no leader for this long may start to campaign,
   *     and only then gives its vote to another
   * @param electionTimeoutMax by then it has started; each wait is drawn anew between the two
   * @param patienceMax what {@code electionTimeoutMax} grows to, at most, where leaders are heard
   *     late; the lower one grows with it
   * @param heartbeatInterval a leader is heard at least this often; at most a third of {@code
   *     electionTimeoutMin}
   * @param diskStallTimeout a replica whose oldest write is not durable after this time gives
   *     leadership away and does not campaign
   * @param rest how much later a leader is heard once its group has nothing to do, see {@link
   *     Quiescence}; 0: never
   */
  public record Timing(
      Duration electionTimeoutMin,
      Duration electionTimeoutMax,
      Duration patienceMax,
      Duration heartbeatInterval,
      Duration diskStallTimeout,
      Duration rest) {
    /** Refuses what could never work. */
    public Timing {
      CHECK.positive(heartbeatInterval, "heartbeat-interval");
      CHECK.positive(electionTimeoutMin, "election-timeout");
      CHECK.positive(diskStallTimeout, "disk-stall-timeout");
      CHECK.electionTimeout(
          electionTimeoutMin, electionTimeoutMax, patienceMax, heartbeatInterval, "candidates");
      CHECK.upTo(rest, Quiescence.LONGEST, "rest");
    }

    /** Of a group that never rests. */
    public Timing(
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        Duration patienceMax,
        Duration heartbeatInterval,
        Duration diskStallTimeout) {
      this(
          electionTimeoutMin,
          electionTimeoutMax,
          patienceMax,
          heartbeatInterval,
          diskStallTimeout,
          Quiescence.NONE);
    }

    /** The same with another pause of groups that have nothing to do. */
    public Timing withRest(Duration pause) {
      return new Timing(
          electionTimeoutMin,
          electionTimeoutMax,
          patienceMax,
          heartbeatInterval,
          diskStallTimeout,
          pause);
    }

    /** With timeouts that grow to 3 s, unless they are that long already. */
    public Timing(
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        Duration heartbeatInterval,
        Duration diskStallTimeout) {
      this(
          electionTimeoutMin,
          electionTimeoutMax,
          patienceMax(electionTimeoutMax),
          heartbeatInterval,
          diskStallTimeout);
    }

    /** What the timeouts may grow to if nothing is said about it: 3 s, or what they are. */
    public static Duration patienceMax(Duration electionTimeoutMax) {
      Duration usual = Duration.ofSeconds(3);
      return electionTimeoutMax.compareTo(usual) > 0 ? electionTimeoutMax : usual;
    }

    /** 150 to 300 ms, 50 ms, 2 s. */
    public static Timing defaults() {
      return new Timing(
          Duration.ofMillis(150),
          Duration.ofMillis(300),
          Duration.ofMillis(50),
          Duration.ofSeconds(2));
    }
  }

  /**
   * What keeps the group calm and reads honest.
   *
   * @param preVote ask before a term is spent on a campaign
   * @param checkQuorum a leader that hears no majority for the upper election timeout steps down
   * @param leaseReads serve {@code LEASE} reads without asking the group; relies on clocks that run
   *     at nearly the same rate
   * @param clockDriftMax by what fraction two clocks of the group may run apart; shortens the lease
   */
  public record Safeguards(
      boolean preVote, boolean checkQuorum, boolean leaseReads, double clockDriftMax) {
    /** Refuses a drift that leaves no lease. */
    public Safeguards {
      CHECK.clockDrift(clockDriftMax);
    }

    /** Pre-vote and check-quorum on, leases off with a drift of 1 %. */
    public static Safeguards defaults() {
      return new Safeguards(true, true, false, 0.01);
    }
  }

  /**
   * How much may be on its way.
   *
   * @param appendBytesMax entries in one message; a larger entry goes alone
   * @param appendsInFlightMax unacknowledged messages to one follower
   * @param appendBytesInFlightMax unacknowledged bytes to one follower
   * @param batchesInFlightMax uncommitted batches of a leader
   * @param uncommittedBytesMax uncommitted bytes of a leader
   * @param logWindowBytes how much of the end of the log stays in memory; what is older is read
   *     from the disk again for whoever lags. More is slower: entries that outlive a young
   *     collection are copied by it, and no longer in the processor's cache when they are let go
   */
  public record Pipeline(
      int appendBytesMax,
      int appendsInFlightMax,
      long appendBytesInFlightMax,
      int batchesInFlightMax,
      long uncommittedBytesMax,
      long logWindowBytes) {
    /** Refuses bounds that would stop all progress. */
    public Pipeline {
      CHECK.atLeast(appendBytesMax, 1, "append-size-max");
      CHECK.between(appendsInFlightMax, 1, 1024, "appends-in-flight-max");
      CHECK.atLeast(appendBytesInFlightMax, 1, "append-bytes-in-flight-max");
      CHECK.between(batchesInFlightMax, 1, 65536, "batches-in-flight-max");
      CHECK.atLeast(uncommittedBytesMax, 1, "uncommitted-bytes-max");
      CHECK.atLeast(logWindowBytes, 1, "log-window");
    }

    /** 1 MiB a message, 64 messages and 16 MiB a follower, 32 batches, 16 MiB, 4 MiB. */
    public static Pipeline defaults() {
      return new Pipeline(1 << 20, 64, 16L << 20, 32, 16L << 20, 4L << 20);
    }
  }

  /**
   * How snapshots travel, and how much log is kept behind them.
   *
   * @param chunkBytes of a snapshot in one message
   * @param retainBytes of log kept behind a snapshot for followers that lag a little, about
   * @param retainSlots of log kept behind what the slowest live follower has
   */
  public record Snapshots(int chunkBytes, long retainBytes, long retainSlots) {
    /** Refuses bounds that make no sense. */
    public Snapshots {
      CHECK.atLeast(chunkBytes, 1, "snapshot-chunk");
      CHECK.atLeast(retainBytes, 0, "retain-bytes");
      CHECK.atLeast(retainSlots, 0, "retain-slots");
    }

    /** 1 MiB, 64 MiB, 1024 slots. */
    public static Snapshots defaults() {
      return new Snapshots(1 << 20, 64L << 20, 1024);
    }
  }

  /** What holds when nothing is set. */
  public static RaftConfig defaults() {
    return new RaftConfig(
        Timing.defaults(), Safeguards.defaults(), Pipeline.defaults(), Snapshots.defaults());
  }

  /** The same with another timing. */
  public RaftConfig with(Timing other) {
    return new RaftConfig(other, safeguards, pipeline, snapshots);
  }

  /** The same with other safeguards. */
  public RaftConfig with(Safeguards other) {
    return new RaftConfig(timing, other, pipeline, snapshots);
  }

  /** The same with another pipeline. */
  public RaftConfig with(Pipeline other) {
    return new RaftConfig(timing, safeguards, other, snapshots);
  }

  /** The same with another way of keeping snapshots. */
  public RaftConfig with(Snapshots other) {
    return new RaftConfig(timing, safeguards, pipeline, other);
  }

  /**
   * How long a lease lasts from the moment its heartbeat left: voters refuse others for the lower
   * election timeout by their clocks, so the leader must count less by its own.
   */
  public long leaseNanos() {
    return (long) (timing.electionTimeoutMin.toNanos() * (1 - safeguards.clockDriftMax));
  }
}
