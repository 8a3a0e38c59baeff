// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3;

import io.quorate.core.check.BackendSettingsValidator;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * Protocol settings of the S3 backend. Error messages name the configuration keys under {@code
 * quorate.s3}. The bucket's location is configured in the same section, but is not part of this
 * record.
 *
 * @param prefix the prefix of all object keys, without a leading or trailing slash; may be empty
 */
public record S3Config(
    String prefix,
    Timing timing,
    Append append,
    Reads reads,
    Requests requests,
    Snapshots snapshots,
    Members members) {
  private static final BackendSettingsValidator CHECK = new BackendSettingsValidator("quorate.s3");

  private static final Pattern PREFIX = Pattern.compile("([A-Za-z0-9._-]+(/[A-Za-z0-9._-]+)*)?");

  /** Validates that the prefix is a plain path of at most 200 characters. */
  public S3Config {
    CHECK.require(
        PREFIX.matcher(prefix).matches() && prefix.length() <= 200,
        "prefix",
        "must be at most 200 letters, digits, '.', '-' or '_', with '/' only as a "
            + "separator, was \""
            + prefix
            + "\"");
  }

  /**
   * Heartbeat and failure detection settings.
   *
   * @param heartbeatInterval the interval between the leader's heartbeats
   * @param failureTimeout how long the leader may be silent before a follower suspects it
   * @param rankStagger the delay between the timeouts of successive followers, which keeps them
   *     from all attempting a takeover at the same time
   * @param tailQuiet how long the log must stop growing before a silent leader is replaced
   * @param stepDownAfter how long the store may be unresponsive before the leader stops accepting
   *     requests
   * @param rootPollInterval how often a replica reads the root manifest if nothing else has
   *     confirmed that its copy is current
   */
  public record Timing(
      Duration heartbeatInterval,
      Duration failureTimeout,
      Duration rankStagger,
      Duration tailQuiet,
      Duration stepDownAfter,
      Duration rootPollInterval) {
    /** Validates the durations. The failure timeout must be at least three heartbeat intervals. */
    public Timing {
      CHECK.requirePositive(heartbeatInterval, "heartbeat-interval");
      CHECK.requirePositive(failureTimeout, "failure-timeout");
      CHECK.requirePositive(rankStagger, "takeover-stagger");
      requireNonNegative(tailQuiet, "log-idle-timeout");
      CHECK.requirePositive(stepDownAfter, "step-down-after");
      CHECK.requirePositive(rootPollInterval, "root-poll-interval");
      CHECK.require(
          heartbeatInterval.multipliedBy(3).compareTo(failureTimeout) <= 0,
          "heartbeat-interval",
          "must be at most a third of failure-timeout ("
              + failureTimeout.toMillis()
              + " ms), was "
              + heartbeatInterval.toMillis()
              + " ms");
    }

    /**
     * Returns the defaults: a heartbeat every 250 ms, a failure timeout of 1.5 s, a {@code
     * rankStagger} of 250 ms, a {@code tailQuiet} of 750 ms, and 10 s for both {@code
     * stepDownAfter} and {@code rootPollInterval}.
     */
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
   * Batching and rate limits for writes to the log.
   *
   * @param putsInFlightMax the maximum number of in-flight slots
   * @param putBytesInFlightMax the total size of in-flight slots at which further batches wait; a
   *     single batch may exceed it
   * @param batchBytesMax the maximum total size of the commands in a batch
   * @param batchCommandsMax the maximum number of commands in a batch
   * @param linger how long a batch collects commands while another is in flight
   * @param lingerMax the maximum linger time; the linger time grows when the store throttles
   *     requests
   * @param putsPerSecondMax the sustained limit on batches per second, or 0 for no limit
   * @param putBurst the number of batches that may be sent in a burst after a pause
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
    /** Rejects limits that are out of range or would prevent progress. */
    public Append {
      CHECK.requireBetween(putsInFlightMax, 1, 16, "puts-in-flight");
      CHECK.requireAtLeast(putBytesInFlightMax, 1, "put-bytes-in-flight-max");
      CHECK.requireAtLeast(batchBytesMax, 1, "batch-size-max");
      CHECK.requireAtLeast(batchCommandsMax, 1, "batch-commands-max");
      requireNonNegative(linger, "linger");
      CHECK.require(
          lingerMax.compareTo(linger) >= 0 && lingerMax.compareTo(Duration.ofSeconds(2)) <= 0,
          "linger-max",
          "must be between quorate.s3.linger and 2 s, was " + lingerMax.toMillis() + " ms");
      CHECK.requireAtLeast(putsPerSecondMax, 0, "max-puts-per-second");
      CHECK.requireAtLeast(putBurst, 1, "put-burst");
    }

    /**
     * Returns the defaults: 4 slots or 16 MiB in flight, batches of 4 MiB or 10,000 commands, a
     * linger time of 20 ms to 2 s, and 20 PUTs per second with bursts of 40.
     */
    public static Append defaults() {
      return new Append(
          4, 16L << 20, 4 << 20, 10_000, Duration.ofMillis(20), Duration.ofSeconds(2), 20, 40);
    }
  }

  /**
   * Determines which entries a linearizable read on the leader waits for. This matters because a
   * follower may read an entry from the bucket before the leader knows that the entry is stored.
   */
  public enum ReadBarrier {
    /** Waits for all previously acknowledged entries. Followers cannot serve linearizable reads. */
    COMMITTED,
    /**
     * Waits for all entries that the leader has already sent to the store, including any that a
     * follower may have read and served to clients.
     */
    SENT
  }

  /**
   * Read settings.
   *
   * @param lease how long the leader may serve {@code LEASE} reads without contacting the store, or
   *     zero to disable leases. Leases rely on bounded clock drift
   * @param clockDriftMax the maximum difference between two replicas' clock rates, as a fraction
   * @param barrier the entries that a linearizable read on the leader waits for
   */
  public record Reads(Duration lease, double clockDriftMax, ReadBarrier barrier) {
    /** Validates that the lease is from 0 to 1 minute and the drift from 0 to 0.5. */
    public Reads {
      requireNonNegative(lease, "lease");
      CHECK.require(
          lease.compareTo(Duration.ofMinutes(1)) <= 0,
          "lease",
          "must be at most 1 minute, because a new leader must wait for the previous"
              + " lease to expire");
      CHECK.require(
          clockDriftMax >= 0 && clockDriftMax <= 0.5,
          "clock-drift-max",
          "must be between 0 and 0.5, was " + clockDriftMax);
    }

    /**
     * Returns the defaults: leases disabled, a maximum clock drift of 1% and {@link
     * ReadBarrier#SENT}.
     */
    public static Reads defaults() {
      return new Reads(Duration.ZERO, 0.01, ReadBarrier.SENT);
    }
  }

  /**
   * Timeouts, retries and concurrency of store requests.
   *
   * @param attemptTimeoutMin the minimum timeout of an attempt; it grows when the store is slow
   * @param attemptTimeoutMax the maximum timeout of an attempt
   * @param backoffMin the upper bound of the first retry delay
   * @param backoffMax the maximum retry delay; the backoff doubles after each failure
   * @param hedge whether to resend the oldest slot's PUT when it is unusually slow
   * @param getsInFlightMax the maximum number of slots read concurrently during catch-up
   * @param getBytesInFlightMax the approximate limit on bytes read but not yet applied
   * @param tailPollMin the initial interval for polling the log while the leader is silent
   * @param tailPollMax the maximum polling interval; the interval doubles while no new entries are
   *     found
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
    /** Rejects limits that are out of range or would prevent progress. */
    public Requests {
      CHECK.requirePositive(attemptTimeoutMin, "attempt-timeout");
      requireAtLeast(
          attemptTimeoutMax, attemptTimeoutMin, "attempt-timeout-max", "attempt-timeout");
      CHECK.requirePositive(backoffMin, "backoff-min");
      requireAtLeast(backoffMax, backoffMin, "backoff-max", "backoff-min");
      CHECK.requireBetween(getsInFlightMax, 1, 64, "gets-in-flight");
      CHECK.requireAtLeast(getBytesInFlightMax, 1, "get-bytes-in-flight-max");
      CHECK.requirePositive(tailPollMin, "tail-poll-min");
      requireAtLeast(tailPollMax, tailPollMin, "tail-poll-max", "tail-poll-min");
    }

    /**
     * Returns the defaults: timeouts of 500 ms to 10 s, backoff of 100 ms to 5 s, hedging enabled,
     * read-ahead of 16 slots or 16 MiB, and polling every 50 ms to 2 s.
     */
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
   * Settings for snapshots in the bucket.
   *
   * @param everySlots the maximum number of slots between snapshots, regardless of their size
   * @param partBytes the maximum number of snapshot bytes in one object
   * @param retainSlots the number of slots retained before a snapshot for slightly lagging replicas
   * @param sweepInterval how often the leader looks for unreferenced objects
   */
  public record Snapshots(
      long everySlots, int partBytes, long retainSlots, Duration sweepInterval) {
    /** Rejects values that are out of range. */
    public Snapshots {
      CHECK.requireAtLeast(everySlots, 1, "snapshot-every-slots");
      CHECK.requireAtLeast(partBytes, 1, "snapshot-part");
      CHECK.requireAtLeast(retainSlots, 0, "retain-slots");
      CHECK.requirePositive(sweepInterval, "sweep-interval");
    }

    /**
     * Returns the defaults: a snapshot every 2,000 slots, 8 MiB parts, 200 retained slots and
     * hourly garbage collection.
     */
    public static Snapshots defaults() {
      return new Snapshots(2000, 8 << 20, 200, Duration.ofHours(1));
    }
  }

  /**
   * Settings for member discovery and expiry.
   *
   * @param interval how often the leader reads the registrations; it also reads them when a new
   *     replica contacts it or a member becomes silent
   * @param forgetAfter how long a member may be unresponsive before the leader removes it
   */
  public record Members(Duration interval, Duration forgetAfter) {
    /** Validates that both durations are positive. */
    public Members {
      CHECK.requirePositive(interval, "members-interval");
      CHECK.requirePositive(forgetAfter, "member-timeout");
    }

    /** Returns the defaults: 5 minutes for both durations. */
    public static Members defaults() {
      return new Members(Duration.ofMinutes(5), Duration.ofMinutes(5));
    }
  }

  /** Returns the default configuration. */
  public static S3Config defaults() {
    return new S3Config(
        "",
        Timing.defaults(),
        Append.defaults(),
        Reads.defaults(),
        Requests.defaults(),
        Snapshots.defaults(),
        Members.defaults());
  }

  /** Returns a copy with the given key prefix. */
  public S3Config with(String otherPrefix) {
    return new S3Config(otherPrefix, timing, append, reads, requests, snapshots, members);
  }

  /** Returns a copy with the given timing settings. */
  public S3Config with(Timing other) {
    return new S3Config(prefix, other, append, reads, requests, snapshots, members);
  }

  /** Returns a copy with the given append settings. */
  public S3Config with(Append other) {
    return new S3Config(prefix, timing, other, reads, requests, snapshots, members);
  }

  /** Returns a copy with the given read settings. */
  public S3Config with(Reads other) {
    return new S3Config(prefix, timing, append, other, requests, snapshots, members);
  }

  /** Returns a copy with the given request settings. */
  public S3Config with(Requests other) {
    return new S3Config(prefix, timing, append, reads, other, snapshots, members);
  }

  /** Returns a copy with the given snapshot settings. */
  public S3Config with(Snapshots other) {
    return new S3Config(prefix, timing, append, reads, requests, other, members);
  }

  /** Returns a copy with the given membership settings. */
  public S3Config with(Members other) {
    return new S3Config(prefix, timing, append, reads, requests, snapshots, other);
  }

  /**
   * Returns how long a new leader waits for the given lease to expire, allowing for clock drift.
   */
  public long leaseWaitNanos(long leaseMillis) {
    return (long) Math.ceil(leaseMillis * 1e6 * (1 + reads.clockDriftMax));
  }

  private static void requireNonNegative(Duration value, String key) {
    CHECK.require(!value.isNegative(), key, "must not be negative, was " + value);
  }

  private static void requireAtLeast(Duration value, Duration other, String key, String otherKey) {
    CHECK.require(
        value.compareTo(other) >= 0, key, "must be at least " + otherKey + ", was " + value);
  }
}
