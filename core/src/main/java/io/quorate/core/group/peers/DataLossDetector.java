// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.core.greeting.Greeting;
import io.quorate.core.greeting.Met;
import io.quorate.core.greeting.Start;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a replica has lost state since a peer last saw it, because its directory is an older
 * copy or is on the wrong disk. Such a replica could report acknowledged entries as missing or vote
 * twice, so it must be excluded from quorums. Both sides of a handshake run this check in both
 * directions and get the same results.
 */
final class DataLossDetector {
  private static final String OTHER_DIRECTORY = "another data directory under this name at slot ";

  private DataLossDetector() {}

  /**
   * A conflict between a directory and a peer's record of it.
   *
   * @param description what the peer has recorded
   * @param certain false if the peer's record may only be behind
   */
  record Loss(String description, boolean certain) {}

  /**
   * Compares a replica's directory with a peer's record of its name. Returns null if they agree.
   */
  static @Nullable Loss compare(PeerState replica, PeerState witness) {
    if (replica.greeting().starts().isEmpty()) {
      return null;
    }
    MemberDirectory own = replica.asMember();
    MemberDirectory known = witness.receiver().directory();
    boolean waiting = replica.directory().isWaiting();
    if (waiting
        && (!known.isKnown() || known.id() == own.id())
        && witness.admitsAt() >= 0
        && witness.admitsAt() <= own.slot()) {
      // A peer that does not know the other directory must not overrule one that does.
      return new Loss(OTHER_DIRECTORY + own.slot(), false);
    }
    String missing = detectLoss(replica.greeting(), witness.receiver().met());
    if (!own.isKnown() || own.id() == known.id() || witness.hasMet(replica)) {
      return missing == null ? null : new Loss(missing, true);
    }
    LocalDirectory.Status status = replica.directory().status();
    long knownAt = knownAt(replica, witness);
    boolean laterHolder = !waiting && own.slot() > knownAt;

    if (laterHolder || (known.isKnown() ? replacesLostDisk(replica, known) : missing == null)) {
      return null;
    }
    boolean mayBeRecordedSoon =
        status == LocalDirectory.Status.ADMITTED
            && Math.max(replica.levels().active(), witness.levels().active()) > 0;
    boolean mayBeLater =
        known.isKnown()
            && (own.slot() > known.slot()
                || (status != LocalDirectory.Status.RECORDED
                    && own.creationStamp() > known.creationStamp()));
    return new Loss(
        missing == null ? OTHER_DIRECTORY + knownAt : missing,
        !waiting && !mayBeRecordedSoon && !mayBeLater);
  }

  /**
   * Returns the last slot at which the witness believes that its recorded directory held the name.
   */
  static long knownAt(PeerState replica, PeerState witness) {
    MemberDirectory known = witness.receiver().directory();
    boolean logDecides =
        witness.levels().active() > 0
            || replica.directory().status() == LocalDirectory.Status.RECORDED;
    // A witness drops its record when it applies a removal, unless a snapshot skips that entry.
    return known.isKnown() && logDecides
        ? known.slot()
        : Math.max(known.slot(), witness.greeting().admission().slot());
  }

  /**
   * Returns true if an operator has prepared the replica's directory to take over from the known
   * one.
   */
  static boolean replacesLostDisk(PeerState replica, MemberDirectory known) {
    Greeting greeting = replica.greeting();
    long creationStamp = greeting.starts().generation();
    // A name that is added again starts at creation stamp 0, which a removed machine may exceed.
    boolean predatesKnown =
        known.creationStamp() == 0
            && Math.max(greeting.admission().slot(), greeting.lastSlot()) < known.slot();
    return replica.directory().status() != LocalDirectory.Status.RECORDED
        && creationStamp > known.creationStamp()
        && (greeting.recovering() || !predatesKnown);
  }

  /** Describes the startup or acknowledgement that a directory lacks, or returns null. */
  private static @Nullable String detectLoss(Greeting handshake, @Nullable Met peerRecord) {
    if (peerRecord == null) {
      return null;
    }
    Start last = peerRecord.last();
    if (!handshake.starts().include(last)) {
      return "start " + last.number() + " of the replica, which is missing from the directory";
    }
    boolean sameDirectory = last.generation() == handshake.starts().generation();
    boolean restarted = !last.equals(handshake.starts().last());
    if (sameDirectory
        && restarted
        && !handshake.recovering()
        && peerRecord.acknowledgedSlot() > handshake.lastSlot()) {
      return "an acknowledgement of slot "
          + peerRecord.acknowledgedSlot()
          + ", but the log ends at slot "
          + handshake.lastSlot();
    }
    return null;
  }

  /**
   * Returns true if the replica is recovering from a lost disk, but an incorrect clock has given
   * its new directory a creation stamp that is too low. It must then raise the stamp and connect
   * again, which the sender of a delayed handshake cannot do.
   */
  static boolean needsNewCreationStamp(PeerState replica, PeerState witness) {
    MemberDirectory own = replica.asMember();
    PeerRecord known = witness.receiver();
    boolean isKnown =
        known.met() == null ? own.id() == known.directory().id() : witness.hasMet(replica);
    // If the two have connected before, the witness's record is the later one. A successor would
    // then have a higher stamp, so an equal one shows that the witness has not recorded this side.
    boolean isTie =
        own.creationStamp() == known.creationStamp()
            && known.directory().isKnown()
            && own.id() != known.directory().id();
    return replica.isUnrecordedReplacement()
        && !isKnown
        && own.creationStamp() <= known.creationStamp()
        && (isTie || !replica.hasMet(witness));
  }
}
