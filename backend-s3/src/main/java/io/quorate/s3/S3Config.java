// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3;

import io.quorate.core.check.SettingChecks;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * What an operator can set about the protocol of the S3 backend. Keys in messages are those of the
 * configuration file, below {@code quorate.s3}, which also says where the bucket is: that is no
 * matter of the protocol.
 *
 * @param prefix what all keys begin with, without slashes at its ends; may be empty
 */
public record S3Config(
    String prefix,
    Timing timing,
    Append append,
    Reads reads,
    Requests requests,
    Snapshots snapshots,
    Members members) {
  private static final SettingChecks CHECK = new SettingChecks("quorate.s3");

  private static final Pattern PREFIX = Pattern.compile("([A-Za-z0-9._-]+(/[A-Za-z0-9._-]+)*)?");

  /** With members that register at the usual pace. */
  public S3Config(
      String prefix,
      Timing timing,
      Append append,
      Reads reads,
      Requests requests,
      Snapshots snapshots) {
    this(prefix, timing, append, reads, requests, snapshots, Members.defaults());
  }

  /** Refuses a prefix that is no plain path. */
  public S3Config {
    CHECK.require(
        PREFIX.matcher(prefix).matches() && prefix.length() <= 200,
        "prefix",
        "must be at most 200 letters, digits, '.', '-', '_', and '/' between these, was \""
            + prefix
            + "\"");
  }

  /**
   * When what is due between the replicas.
   *
   * @param heartbeatInterval a leader is heard at least this often
   * @param failureTimeout a replica that heard no leader for this long suspects it
   * @param rankStagger by how much longer each further replica waits, so that they do not race
   * @param tailQuiet a suspected leader is left alone until the log has not grown for this long
   * @param stepDownAfter a leader that cannot resolve its oldest slot for this long admits no work
   * @param rootPollInterval a leader or follower without other news reads the root this often
   */
  public record Timing(
      Duration heartbeatInterval,
      Duration failureTimeout,
      Duration rankStagger,
      Duration tailQuiet,
      Duration stepDownAfter,
      Duration rootPollInterval) {
    /** Refuses what could never work. */
    public Timing {
      CHECK.positive(heartbeatInterval, "heartbeat-interval");
      CHECK.positive(failureTimeout, "failure-timeout");
      CHECK.positive(rankStagger, "rank-stagger");
      notNegative(tailQuiet, "tail-quiet");
      CHECK.positive(stepDownAfter, "step-down-after");
      CHECK.positive(rootPollInterval, "root-poll-interval");
      CHECK.require(
          heartbeatInterval.multipliedBy(3).compareTo(failureTimeout) <= 0,
          "heartbeat-interval",
          "must be at most a third of failure-timeout");
    }

    /** 250 ms, 1.5 s, 250 ms, 750 ms, 10 s, 10 s. */
    public static Timing defaults() {
      return new Timing(
          Duration.ofMillis(250),
          Duration.ofMillis(1500),
          Duration.ofMillis(250),
          Duration.ofMillis(750),
          Duration.ofSeconds(10),
          Duration.ofSeconds(10));
    }
  }

  /**
   * How commands leave for the bucket.
   *
   * @param putsInFlightMax slots on their way at once
   * @param putBytesInFlightMax bytes of these; a larger batch goes alone
   * @param batchBytesMax of commands in one batch
   * @param batchCommandsMax commands in one batch
   * @param linger how long a batch gathers commands while another is on its way
   * @param lingerMax what the linger may grow to when the store asks for less load
   * @param putsPerSecondMax batches a second in the long run; 0: no limit
   * @param putBurst batches that may leave at once after a pause
   */
  public record Append(
      int putsInFlightMax,
      long putBytesInFlightMax,
      int batchBytesMax,
      int batchCommandsMax,
      Duration linger,
      Duration lingerMax,
      int putsPerSecondMax,
      int putBurst) {
    /** Refuses bounds that would stop all progress. */
    public Append {
      CHECK.between(putsInFlightMax, 1, 16, "puts-in-flight");
      CHECK.atLeast(putBytesInFlightMax, 1, "put-bytes-in-flight-max");
      CHECK.atLeast(batchBytesMax, 1, "batch-size-max");
      CHECK.atLeast(batchCommandsMax, 1, "batch-commands-max");
      notNegative(linger, "linger");
      CHECK.require(
          lingerMax.compareTo(linger) >= 0 && lingerMax.compareTo(Duration.ofSeconds(2)) <= 0,
          "linger-max",
          "must be between linger and 2 s, was " + lingerMax.toMillis() + " ms");
      CHECK.atLeast(putsPerSecondMax, 0, "max-puts-per-second");
      CHECK.atLeast(putBurst, 1, "put-burst");
    }

    /** 4 slots, 16 MiB, 4 MiB or 10 000 commands, 20 ms up to 2 s, 20 a second, 40 at once. */
    public static Append defaults() {
      return new Append(
          4, 16L << 20, 4 << 20, 10_000, Duration.ofMillis(20), Duration.ofSeconds(2), 20, 40);
    }
  }

  /**
   * What a linearizable read at the leader waits for. A follower may have found an entry in the
   * bucket of which its leader does not yet know that it was stored.
   */
  public enum ReadBarrier {
    /** Everything acknowledged before it. Followers then serve no linearizable reads. */
    COMMITTED,
    /** Everything sent before it, so that it sees all that any follower has shown. */
    SENT
  }

  /**
   * How reads are served.
   *
   * @param lease how long a leader may answer {@code LEASE} reads without asking the store; zero:
   *     never. Relies on clocks that run at nearly the same rate
   * @param clockDriftMax by what fraction two clocks of the group may run apart
   * @param barrier what a linearizable read at the leader waits for
   */
  public record Reads(Duration lease, double clockDriftMax, ReadBarrier barrier) {
    /** Refuses a drift that leaves no lease. */
    public Reads {
      notNegative(lease, "lease");
      CHECK.require(
          lease.compareTo(Duration.ofMinutes(1)) <= 0,
          "lease",
          "must be at most 1 m, since a take-over waits for as long");
      CHECK.require(
          clockDriftMax >= 0 && clockDriftMax <= 0.5,
          "clock-drift-max",
          "must be between 0 and 0.5, was " + clockDriftMax);
    }

    /** No leases, a drift of 1 %, sent. */
    public static Reads defaults() {
      return new Reads(Duration.ZERO, 0.01, ReadBarrier.SENT);
    }
  }

  /**
   * How single requests are made and repeated.
   *
   * @param attemptTimeoutMin an answer is awaited for at least this long; for longer when the store
   *     is slow
   * @param attemptTimeoutMax and for no longer than this
   * @param backoffMin bound of the first wait after a failure
   * @param backoffMax what this bound doubles up to
   * @param hedge repeat the PUT of the oldest slot when it takes longer than nearly all do
   * @param getsInFlightMax slots read at once by a replica that catches up
   * @param getBytesInFlightMax bytes read ahead of what is applied, about
   * @param tailPollMin how soon a replica without a leader's news looks for the next slot again
   * @param tailPollMax what this grows to while nothing comes
   */
  public record Requests(
      Duration attemptTimeoutMin,
      Duration attemptTimeoutMax,
      Duration backoffMin,
      Duration backoffMax,
      boolean hedge,
      int getsInFlightMax,
      long getBytesInFlightMax,
      Duration tailPollMin,
      Duration tailPollMax) {
    /** Refuses bounds that would stop all progress. */
    public Requests {
      CHECK.positive(attemptTimeoutMin, "attempt-timeout");
      notBelow(attemptTimeoutMax, attemptTimeoutMin, "attempt-timeout-max", "attempt-timeout");
      CHECK.positive(backoffMin, "backoff-min");
      notBelow(backoffMax, backoffMin, "backoff-max", "backoff-min");
      CHECK.between(getsInFlightMax, 1, 64, "gets-in-flight");
      CHECK.atLeast(getBytesInFlightMax, 1, "get-bytes-in-flight-max");
      CHECK.positive(tailPollMin, "tail-poll-min");
      notBelow(tailPollMax, tailPollMin, "tail-poll-max", "tail-poll-min");
    }

    /** 500 ms to 10 s, 100 ms to 5 s, hedged, 16 slots, 16 MiB, 50 ms to 2 s. */
    public static Requests defaults() {
      return new Requests(
          Duration.ofMillis(500),
          Duration.ofSeconds(10),
          Duration.ofMillis(100),
          Duration.ofSeconds(5),
          true,
          16,
          16L << 20,
          Duration.ofMillis(50),
          Duration.ofSeconds(2));
    }
  }

  /**
   * How snapshots are kept in the bucket.
   *
   * @param everySlots slots of log between two snapshots at most, however small they are
   * @param partBytes of a snapshot in one object
   * @param retainSlots of log kept behind a snapshot for replicas that lag a little
   * @param sweepInterval how often a leader looks for objects that nothing refers to
   */
  public record Snapshots(
      long everySlots, int partBytes, long retainSlots, Duration sweepInterval) {
    /** Refuses bounds that make no sense. */
    public Snapshots {
      CHECK.atLeast(everySlots, 1, "snapshot-every-slots");
      CHECK.atLeast(partBytes, 1, "snapshot-part");
      CHECK.atLeast(retainSlots, 0, "retain-slots");
      CHECK.positive(sweepInterval, "sweep-interval");
    }

    /** 2000 slots, 8 MiB, 200 slots, 1 h. */
    public static Snapshots defaults() {
      return new Snapshots(2000, 8 << 20, 200, Duration.ofHours(1));
    }
  }

  /**
   * How members are found and forgotten.
   *
   * @param interval how often a leader reads who has registered; when it hears somebody new, or a
   *     member falls silent, it does so at once
   * @param forgetAfter a leader takes a member off that it has not heard for this long
   */
  public record Members(Duration interval, Duration forgetAfter) {
    /** Refuses a pace that would be none. */
    public Members {
      CHECK.positive(interval, "members-interval");
      CHECK.positive(forgetAfter, "forget-after");
    }

    /** 5 min each. */
    public static Members defaults() {
      return new Members(Duration.ofMinutes(5), Duration.ofMinutes(5));
    }
  }

  /** What holds when nothing is set. */
  public static S3Config defaults() {
    return new S3Config(
        "",
        Timing.defaults(),
        Append.defaults(),
        Reads.defaults(),
        Requests.defaults(),
        Snapshots.defaults());
  }

  /** The same below another prefix. */
  public S3Config with(String otherPrefix) {
    return new S3Config(otherPrefix, timing, append, reads, requests, snapshots, members);
  }

  /** The same with another timing. */
  public S3Config with(Timing other) {
    return new S3Config(prefix, other, append, reads, requests, snapshots, members);
  }

  /** The same with another way of sending commands. */
  public S3Config with(Append other) {
    return new S3Config(prefix, timing, other, reads, requests, snapshots, members);
  }

  /** The same with another way of reading. */
  public S3Config with(Reads other) {
    return new S3Config(prefix, timing, append, other, requests, snapshots, members);
  }

  /** The same with other requests. */
  public S3Config with(Requests other) {
    return new S3Config(prefix, timing, append, reads, other, snapshots, members);
  }

  /** The same with another way of keeping snapshots. */
  public S3Config with(Snapshots other) {
    return new S3Config(prefix, timing, append, reads, requests, other, members);
  }

  /** The same with another way of finding members. */
  public S3Config with(Members other) {
    return new S3Config(prefix, timing, append, reads, requests, snapshots, other);
  }

  /** How long whoever takes over waits for a lease of this length to end by anybody's clock. */
  public long leaseWaitNanos(long leaseMillis) {
    return (long) Math.ceil(leaseMillis * 1e6 * (1 + reads.clockDriftMax));
  }

  private static void notNegative(Duration value, String key) {
    CHECK.require(!value.isNegative(), key, "must not be negative, was " + value);
  }

  private static void notBelow(Duration value, Duration other, String key, String otherKey) {
    CHECK.require(
        value.compareTo(other) >= 0, key, "must be at least " + otherKey + ", was " + value);
  }
}
