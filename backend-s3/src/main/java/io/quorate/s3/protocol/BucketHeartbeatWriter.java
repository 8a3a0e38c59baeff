// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.s3.S3Config;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.TimerQueue;
import java.util.List;
import java.util.TreeSet;

/**
 * Writes the leader's heartbeats to the bucket while followers ask for them there. The leader looks
 * for such a ping only at the start of its epoch, and only if a member has not responded, so a
 * connected group sends no requests. Rule: Take over only from an unresponsive leader.
 */
final class BucketHeartbeatWriter {
  private final long epoch;
  private final BucketSignal heartbeat;
  private final BucketSignal ping;
  private final TimerQueue.Action onLaterEpoch;
  private final long pingTimeoutNanos;
  private final long responseTimeoutNanos;

  /** The members that have not responded in this epoch. They may have been removed since. */
  private final TreeSet<NodeId> silent = new TreeSet<>();

  private long startNanos;
  private long requestedUntilNanos = Long.MIN_VALUE;
  private long clientRequests;

  BucketHeartbeatWriter(StoreContext store, long epoch, TimerQueue.Action onLaterEpoch) {
    S3Config.Timing timing = store.context().config().timing();
    this.epoch = epoch;
    this.heartbeat = BucketSignal.heartbeat(store);
    this.ping = BucketSignal.ping(store);
    this.onLaterEpoch = onLaterEpoch;
    this.pingTimeoutNanos = BucketSignal.pingTimeoutNanos(timing);
    this.responseTimeoutNanos = 2 * timing.heartbeatInterval().toNanos();
  }

  void start(Now now) {
    startNanos = now.monotonicNanos();
  }

  void onClientRequest() {
    clientRequests++;
  }

  /** Runs whenever the leader sends its periodic heartbeats. */
  void tick(List<ReplicaStatus.Peer> peers, Now now, Effects out) {
    long nowNanos = now.monotonicNanos();
    if (nowNanos - startNanos < pingTimeoutNanos) {
      for (ReplicaStatus.Peer peer : peers) {
        if (peer.silentNanos() == Long.MAX_VALUE) {
          silent.add(peer.node());
        } else {
          silent.remove(peer.node());
        }
      }
    }
    if (isActive(nowNanos) && nowNanos - startNanos >= responseTimeoutNanos) {
      ping.poll(this::onPing, now, out);
    }
    if (nowNanos < requestedUntilNanos) {
      heartbeat.writeIfDue(epoch, clientRequests, now, out);
    }
  }

  /** Returns true if a follower has asked for heartbeats, or may be about to. */
  boolean isActive(long nowNanos) {
    return nowNanos < requestedUntilNanos
        || (!silent.isEmpty() && nowNanos - startNanos < pingTimeoutNanos);
  }

  private void onPing(long pingEpoch, long unused, Now now, Effects out) {
    if (pingEpoch == epoch) {
      requestedUntilNanos = now.monotonicNanos() + pingTimeoutNanos;
    } else if (pingEpoch > epoch) {
      // A deposed leader must stop soon, because it overwrites its successor's heartbeats.
      onLaterEpoch.run(now, out);
    }
  }
}
