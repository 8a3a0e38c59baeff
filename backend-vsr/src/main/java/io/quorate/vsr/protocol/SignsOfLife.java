// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.quorum.ReadRounds;
import io.quorate.vsr.message.VsrMessage.Commit;
import io.quorate.vsr.protocol.log.VsrLog;
import io.quorate.vsr.protocol.statetransfer.Checkpoints;

/** What a primary tells its backups again and again: that it lives, and how far the group is. */
final class SignsOfLife {
  private final VsrLog log;
  private final Peers peers;
  private final ReadRounds rounds;
  private final Checkpoints checkpoints;

  SignsOfLife(VsrLog log, Peers peers, ReadRounds rounds, Checkpoints checkpoints) {
    this.log = log;
    this.peers = peers;
    this.rounds = rounds;
    this.checkpoints = checkpoints;
  }

  /**
   * To all.
   *
   * @param pauseNanos how much later than usual the next one comes
   */
  void send(long pauseNanos, Now now, Effects out) {
    for (Peer peer : peers.all()) {
      sendTo(peer, pauseNanos, now, out);
    }
  }

  /** To one; ahead of the ops that are on their way, if they are many bytes. */
  void sendTo(Peer peer, long pauseNanos, Now now, Effects out) {
    if (peer.isCrowded()) {
      send(peer, 0, 0, Long.MAX_VALUE, 0, now, out);
    }
    long age = rounds.confirmedAgeNanos(now.monotonicNanos());
    send(peer, log.last(), log.commit(), age, pauseNanos, now, out);
  }

  private void send(
      Peer peer, long op, long commit, long quorumAgeNanos, long pauseNanos, Now now, Effects out) {
    out.send(
        new Outgoing(
            peer.node(),
            new Commit(
                log.view(),
                op,
                commit,
                quorumCheckpoint(),
                rounds.round(),
                quorumAgeNanos,
                peer.round(),
                now.monotonicNanos(),
                pauseNanos)));
  }

  /** Last op that a quorum can restore from its own snapshots. */
  long quorumCheckpoint() {
    return Math.max(checkpoints.ofQuorum(), peers.checkpointReached());
  }
}
