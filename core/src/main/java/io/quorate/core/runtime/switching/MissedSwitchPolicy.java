// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.LogSeal;
import io.quorate.core.port.RemoteLogManager.LogState;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a replica follows a peer that reports a later generation. It performs no I/O.
 *
 * <p>Such a peer may belong to another history, because an S3 replica learns its group id only from
 * the log. It may also be outdated, because an empty S3 replica does not know its own generation.
 * The replica could then vote for a second time in the peer's backend.
 *
 * <p>The disk is consulted first, then the bucket, and the other peers only if the bucket cannot be
 * read. Log ids and group ids take precedence over epochs, because the epochs of a restored group
 * depend on a clock.
 *
 * <p>With any backend, a wrong peer can get a replica without data excluded for good. If such a
 * replica could not help the peer to a quorum, it waits until the backend is shown to be current.
 */
final class MissedSwitchPolicy {
  enum Decision {
    FOLLOW_PEER,

    /** The peer may be outdated, or may belong to another history. */
    IGNORE_PEER,

    /** The decision must be repeated after more peers have answered or have elected a leader. */
    WAIT_FOR_QUORUM,

    /** The decision must be repeated after the bucket has been read. */
    READ_BUCKET
  }

  /**
   * What the replica knows without its bucket.
   *
   * @param generation the generation of its directory, which is 0 if that is empty
   * @param predatesSeal whether that generation is known to be the true one. It always is without
   *     an object store
   * @param log the remote log that it has used, or null if there is none or it is unknown
   * @param epoch the highest epoch that it has seen, or 0
   * @param halted whether its backend has halted, so that it no longer reads the bucket
   * @param sameGroup whether the group ids match, the seal is already accepted, or it has no bucket
   */
  record Local(
      int generation,
      boolean predatesSeal,
      @Nullable LogState log,
      long epoch,
      boolean halted,
      boolean sameGroup) {}

  /**
   * What the peers report about the offered backend.
   *
   * @param atRisk whether that backend would exclude the replica, or the replica would choose its
   *     history after a lost disk
   * @param current whether a quorum or a leader shows that the group still runs that backend
   * @param voteSafe whether the replica has no vote to lose there, or every quorum includes a voter
   *     that has no later seal
   */
  record Evidence(boolean atRisk, boolean current, boolean voteSafe) {}

  /** What the replica knows about its bucket. */
  sealed interface Bucket {
    record NotRead() implements Bucket {}

    record Unreadable(String reason) implements Bucket {}

    record Empty() implements Bucket {}

    record Holds(LogState log) implements Bucket {}
  }

  private MissedSwitchPolicy() {}

  /**
   * Decides about one peer.
   *
   * @param seal the seal in the snapshot that the peer offers
   * @param history the peer's history
   */
  static Decision decide(
      Local local, Bucket bucket, LogSeal seal, GroupHistory history, Evidence evidence) {
    Decision decision = compareLogs(local, bucket, seal, history, evidence.voteSafe());
    return decision == Decision.FOLLOW_PEER && evidence.atRisk() && !evidence.current()
        ? Decision.WAIT_FOR_QUORUM
        : decision;
  }

  private static Decision compareLogs(
      Local local, Bucket bucket, LogSeal seal, GroupHistory history, boolean voteSafe) {
    LogState own = local.log();
    if (!seal.canFollowEpoch(local.epoch()) || (own != null && excludes(seal, own, local))) {
      return Decision.IGNORE_PEER;
    }
    if ((local.predatesSeal() && local.sameGroup()) || (own != null && names(seal, own))) {
      return Decision.FOLLOW_PEER;
    }
    // Successive logs have increasing epochs, so a lower one shows that the peer is ahead.
    boolean isEarlier =
        local.predatesSeal() || (local.epoch() > 0 && local.epoch() < seal.epochFloor());
    boolean safe = isEarlier || voteSafe;
    return switch (bucket) {
      case Bucket.NotRead _ -> Decision.READ_BUCKET;
      // The store may have been shut down or emptied after the switch.
      case Bucket.Unreadable _ -> safe ? Decision.FOLLOW_PEER : Decision.IGNORE_PEER;
      case Bucket.Empty _ -> Decision.FOLLOW_PEER;
      case Bucket.Holds(LogState log) -> {
        if (names(seal, log)) {
          yield Decision.FOLLOW_PEER;
        }
        // Another group may have reused the location since the replica read its own log.
        if ((own == null || own.id().equals(log.id())) && !mayContinue(history, log)) {
          yield Decision.IGNORE_PEER;
        }
        // A replica that can read a live log finds any later seal in it.
        boolean peerIsLater =
            log.retired() ? isEarlier || log.epoch() < seal.epochFloor() : safe && local.halted();
        yield peerIsLater && !excludes(seal, log, local)
            ? Decision.FOLLOW_PEER
            : Decision.IGNORE_PEER;
      }
    };
  }

  /** Returns false if the log was retired by neither this history nor one of its ancestors. */
  private static boolean mayContinue(GroupHistory history, LogState log) {
    return !history.id().conflictsWith(log.retiredBy())
        || history.ancestors().contains(log.retiredBy());
  }

  /** Returns true if the seal ended or started the log. */
  private static boolean names(LogSeal seal, LogState log) {
    return log.id().equals(seal.predecessorLog()) || log.id().equals(seal.id());
  }

  /** Returns true if the seal ended the replica's generation, but not in this log. */
  private static boolean excludes(LogSeal seal, LogState log, Local local) {
    return seal.generation() == local.generation() + 1 && !names(seal, log);
  }
}
