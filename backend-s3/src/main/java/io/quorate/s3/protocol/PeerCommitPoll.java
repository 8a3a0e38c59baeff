// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.members.MemberRegistry;
import io.quorate.s3.protocol.members.MembershipView;
import io.quorate.s3.protocol.store.RootManifestCache;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.TimerQueue;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Asks the registered peers for their commit slots before a restarted leader takes over. They may
 * be the only ones who know that the end of the log is lost. A crashed peer stays registered, so
 * the poll ends after half of the failure timeout.
 */
final class PeerCommitPoll {
  private final StoreContext store;
  private final MemberRegistry registry;
  private final MembershipView memberView;
  private final Set<NodeId> answered = new TreeSet<>();
  private long deadlineNanos;

  PeerCommitPoll(StoreContext store, MemberRegistry registry, MembershipView memberView) {
    this.store = store;
    this.registry = registry;
    this.memberView = memberView;
  }

  /** Starts the timeout. Later takeovers do not wait, because they follow a liveness check. */
  void begin(Now now) {
    deadlineNanos =
        now.monotonicNanos() + store.context().config().timing().failureTimeout().toNanos() / 2;
  }

  /** Records the evidence in a peer's message. */
  void onMessage(NodeId from, S3Message message) {
    RootManifestCache rootCache = store.rootCache();
    boolean sameLog = isAboutThisLog(from, message);
    if (sameLog || rootCache.root() == null) {
      rootCache.recordPeerEpoch(message.epoch());
    }
    long committed =
        switch (message) {
          case S3Message.Pong pong -> pong.committed();
          case S3Message.Heartbeat heartbeat -> heartbeat.committed();
          case S3Message.HandOver handOver -> handOver.end() - 1;
          default -> -1;
        };
    if (committed >= 0 && rootCache.root() != null && memberView.isPeer(from)) {
      answered.retainAll(memberView.others());
      answered.add(from);
    }
    if (sameLog && message.epoch() == rootCache.latestSeen().epoch()) {
      rootCache.recordCommit(message.epoch(), committed);
    }
  }

  /**
   * Returns false if the sender may be reading another log. The handshake admits a replica with a
   * wrong endpoint until it has applied that log's group id.
   */
  private boolean isAboutThisLog(NodeId from, S3Message message) {
    RootManifest root = store.rootCache().root();
    if (root == null) {
      return false;
    }
    long tag =
        switch (message) {
          case S3Message.Pong pong -> pong.log();
          case S3Message.Heartbeat heartbeat -> heartbeat.log();
          default -> 0;
        };
    return tag == 0
        ? message.epoch() == root.epoch() && from.equals(root.leader().node())
        : tag == store.rootCache().logTag();
  }

  /** Runs an action once the poll has ended. */
  void await(TimerQueue.Action action, Now now, Effects out) {
    List<NodeId> waiting =
        memberView.others().stream()
            .filter(peer -> registry.isRegistered(peer) && !answered.contains(peer))
            .toList();
    boolean discovered = registry.discoveryFinishedNanos() <= now.monotonicNanos();
    if (now.monotonicNanos() >= deadlineNanos || (discovered && waiting.isEmpty())) {
      action.run(now, out);
      return;
    }
    S3Message ping = new S3Message.Ping(store.rootCache().requireRoot().epoch());
    waiting.forEach(peer -> out.send(new Outgoing(peer, ping)));
    long intervalNanos = store.context().config().timing().heartbeatInterval().toNanos() / 5;
    store
        .timers()
        .scheduleAt(
            now.monotonicNanos() + intervalNanos, (then, effects) -> await(action, then, effects));
  }
}
