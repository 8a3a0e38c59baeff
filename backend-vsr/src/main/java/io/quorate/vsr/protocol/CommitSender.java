// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.quorum.FollowerTracker;
import io.quorate.core.quorum.HeartbeatScheduler;
import io.quorate.vsr.message.VsrMessage.Commit;
import io.quorate.vsr.protocol.group.GroupConfiguration;
import io.quorate.vsr.protocol.log.VsrLog;
import io.quorate.vsr.protocol.statetransfer.CheckpointCompactor;

/** Sends the primary's heartbeat, the {@code Commit} message (VRR §4.1 step 6). */
record CommitSender(
    VsrLog log,
    GroupConfiguration group,
    FollowerTracker<BackupProgress> peers,
    HeartbeatScheduler heartbeats,
    CheckpointCompactor checkpoints) {

  /**
   * Sends a heartbeat. If many bytes are in flight, an extra heartbeat without an op-number is sent
   * ahead of them.
   */
  void sendTo(BackupProgress peer, long pauseNanos, Now now, Effects out) {
    if (peer.isCongested()) {
      send(peer, 0, 0, Long.MAX_VALUE, 0, out);
    }
    send(peer, log.last(), log.commit(), heartbeats.quorumAgeNanos(now), pauseNanos, out);
  }

  private void send(
      BackupProgress peer,
      long op,
      long commit,
      long quorumAgeNanos,
      long pauseNanos,
      Effects out) {
    out.send(
        new Outgoing(
            peer.node(),
            new Commit(
                log.view(),
                op,
                commit,
                quorumCheckpoint(),
                heartbeats.round(),
                quorumAgeNanos,
                peer.round(),
                pauseNanos)));
  }

  /** Returns the highest op that is known to be covered by a snapshot on a quorum of replicas. */
  long quorumCheckpoint() {
    return Math.max(checkpoints.quorumCheckpoint(), group.quorumValue(this::checkpointOf));
  }

  private long checkpointOf(NodeId voter) {
    BackupProgress peer = peers.find(voter);
    return peer == null ? log.checkpoint() : peer.checkpoint();
  }
}
