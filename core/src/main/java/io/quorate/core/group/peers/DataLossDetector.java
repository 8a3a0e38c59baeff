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
  private DataLossDetector() {}

  /**
   * Describes the state that a replica has lost, or returns null if no loss is detected.
   *
   * @param handshake the replica's handshake
   * @param peerRecord the peer's record of that replica
   */
  static @Nullable String detectLoss(Greeting handshake, @Nullable Met peerRecord) {
    if (peerRecord == null
        || handshake.starts().isEmpty()
        || needsNewGeneration(handshake, peerRecord.last())) {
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
      return "an acknowledgement of slot %s, but the log ends at slot %s"
          .replaceFirst("%s", Long.toString(peerRecord.acknowledgedSlot()))
          .replaceFirst("%s", Long.toString(handshake.lastSlot()));
    }
    return null;
  }

  /**
   * Returns true if the replica is recovering from a lost disk, but the generation number of its
   * new data directory is too low because it was derived from an incorrect clock.
   */
  static boolean needsNewGeneration(Greeting handshake, Start last) {
    return handshake.recovering()
        && handshake.starts().generation() > 0
        && last.generation() >= handshake.starts().generation()
        && !handshake.starts().include(last);
  }
}
