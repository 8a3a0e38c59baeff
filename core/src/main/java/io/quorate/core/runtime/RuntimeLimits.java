// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import java.time.Duration;

/**
 * The queue limits and snapshot settings of one replica. They may differ between replicas.
 *
 * @param commandBytesMax the maximum command size; larger commands are rejected before they are
 *     logged
 * @param inFlightBytesMax the maximum size of all admitted but unanswered commands; further
 *     commands fail with {@code Overloaded}
 * @param batchBytesMax the maximum batch size, which only a single large command may exceed
 * @param batchCommandsMax the maximum number of commands per batch
 * @param readsWaitingMax the maximum number of waiting reads; further reads fail with {@code
 *     Overloaded}
 * @param readTimeout how long a read may wait for leadership to be confirmed and the log to be
 *     applied
 * @param inboxMessagesMax the maximum number of queued peer messages; further messages are dropped
 * @param applyBacklogBytesMax the size of committed but unapplied entries in memory above which
 *     proposals pause
 * @param snapshotEveryLogBytes the amount of applied log that triggers a snapshot
 * @param snapshotsKept the number of complete snapshots to keep on disk
 * @param tailBytesMax how much of the end of the log to load into memory at startup
 * @param sessionsMax the number of open sessions at which a leader rejects new ones
 * @param sessionExpireAfter the inactivity timeout of sessions whose client does not specify one
 * @param scrubEvery the interval between scans of the whole log for damage; zero disables them
 */
public record RuntimeLimits(
    int commandBytesMax,
    long inFlightBytesMax,
    int batchBytesMax,
    int batchCommandsMax,
    int readsWaitingMax,
    Duration readTimeout,
    int inboxMessagesMax,
    long applyBacklogBytesMax,
    long snapshotEveryLogBytes,
    int snapshotsKept,
    long tailBytesMax,
    int sessionsMax,
    Duration sessionExpireAfter,
    Duration scrubEvery) {

  private static final Duration ONE_HOUR = Duration.ofHours(1);

  /**
   * The default limits: commands and batches of up to 1 MiB, 64 MiB of commands in flight, a
   * snapshot after every 256 MiB of log, two retained snapshots, and no log scrubbing.
   */
  public static final RuntimeLimits DEFAULT =
      new RuntimeLimits(
          1 << 20,
          64L << 20,
          1 << 20,
          4096,
          100_000,
          Duration.ofSeconds(5),
          8192,
          32L << 20,
          256L << 20,
          2,
          16L << 20,
          100_000,
          ONE_HOUR,
          Duration.ZERO);

  /** Returns a copy with the given scrub interval. Zero disables scrubbing. */
  public RuntimeLimits withScrubEvery(Duration every) {
    return new RuntimeLimits(
        commandBytesMax,
        inFlightBytesMax,
        batchBytesMax,
        batchCommandsMax,
        readsWaitingMax,
        readTimeout,
        inboxMessagesMax,
        applyBacklogBytesMax,
        snapshotEveryLogBytes,
        snapshotsKept,
        tailBytesMax,
        sessionsMax,
        sessionExpireAfter,
        every);
  }

  /** Validates the limits. */
  public RuntimeLimits {
    requirePositive(commandBytesMax, "commandBytesMax");
    requirePositive(inFlightBytesMax, "inFlightBytesMax");
    requirePositive(batchBytesMax, "batchBytesMax");
    requirePositive(batchCommandsMax, "batchCommandsMax");
    requirePositive(readsWaitingMax, "readsWaitingMax");
    requirePositive(readTimeout.toNanos(), "readTimeout");
    requirePositive(inboxMessagesMax, "inboxMessagesMax");
    requirePositive(applyBacklogBytesMax, "applyBacklogBytesMax");
    requirePositive(snapshotEveryLogBytes, "snapshotEveryLogBytes");
    requirePositive(snapshotsKept, "snapshotsKept");
    requirePositive(tailBytesMax, "tailBytesMax");
    requirePositive(sessionsMax, "sessionsMax");
    requirePositive(sessionExpireAfter.toNanos(), "sessionExpireAfter");
    if (scrubEvery.isNegative()) {
      throw new IllegalArgumentException("scrubEvery must not be negative, was " + scrubEvery);
    }
  }

  private static void requirePositive(long value, String name) {
    if (value <= 0) {
      throw new IllegalArgumentException(name + " must be positive, was " + value);
    }
  }
}
