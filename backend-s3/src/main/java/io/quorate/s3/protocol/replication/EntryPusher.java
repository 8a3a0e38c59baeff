// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.replication;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.log.S3Log;
import io.quorate.s3.protocol.members.MembershipView;
import io.quorate.s3.protocol.store.RootManifestCache;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Pushes committed entries from the leader to up-to-date followers, subject to flow control. A
 * lagging follower reads the entries from the bucket instead, so pushing is only an optimization.
 */
public final class EntryPusher {
  private static final long NEVER = Long.MIN_VALUE / 2;

  private record InFlightEntry(long slot, int bytes) {}

  private static final class FollowerProgress {
    final NodeId node;
    final ArrayDeque<InFlightEntry> inFlight = new ArrayDeque<>();
    boolean positionKnown;
    long matchSlot;
    long lastSentSlot;
    long credit;
    long inFlightBytes;
    long lastContactNanos = NEVER;

    FollowerProgress(NodeId node) {
      this.node = node;
    }
  }

  private final long epoch;
  private final RootManifestCache rootCache;
  private final S3Log log;
  private final MembershipView memberView;
  private List<NodeId> members = List.of();
  private List<FollowerProgress> followers = List.of();

  /**
   * Creates an instance that pushes entries to the other members. A member receives entries only
   * after it has reported its log position.
   */
  public EntryPusher(
      MembershipView memberView, long epoch, RootManifestCache rootCache, S3Log log) {
    this.memberView = memberView;
    this.epoch = epoch;
    this.rootCache = rootCache;
    this.log = log;
    updateMembers();
  }

  /** Updates the tracked followers to match the current membership. */
  private void updateMembers() {
    if (members.equals(memberView.others())) {
      return;
    }
    members = memberView.others();
    List<FollowerProgress> before = followers;
    followers = new ArrayList<>();
    for (NodeId member : members) {
      followers.add(
          before.stream()
              .filter(follower -> follower.node.equals(member))
              .findFirst()
              .orElseGet(() -> new FollowerProgress(member)));
    }
  }

  /** Sends a heartbeat to all other members. */
  public void sendHeartbeat(Now now, Effects out) {
    updateMembers();
    sendToAll(newHeartbeat(now), out);
  }

  /** Sends a heartbeat to one replica, which may not be a member yet. */
  public void sendHeartbeat(NodeId to, Now now, Effects out) {
    out.send(new Outgoing(to, newHeartbeat(now)));
  }

  private S3Message.Heartbeat newHeartbeat(Now now) {
    return new S3Message.Heartbeat(
        epoch,
        rootCache.requireRoot().version(),
        log.committed().slot(),
        memberView.fingerprint(),
        rootCache.logTag(),
        memberView.silence().silentMillis(now));
  }

  /** Sends a message to all other members. */
  public void sendToAll(S3Message message, Effects out) {
    for (FollowerProgress follower : followers) {
      out.send(new Outgoing(follower.node, message));
    }
  }

  /** Pushes newly committed entries. */
  public void onCommitted(Effects out) {
    for (FollowerProgress follower : followers) {
      push(follower, out);
    }
  }

  /**
   * Updates a follower's last slot and flow control credit, and sends it more entries if the credit
   * allows.
   */
  public void onCredit(NodeId from, S3Message.PushCredit credit, Now now, Effects out) {
    for (FollowerProgress follower : followers) {
      if (follower.node.equals(from)) {
        onCredit(follower, credit, now, out);
      }
    }
  }

  private void onCredit(
      FollowerProgress follower, S3Message.PushCredit credit, Now now, Effects out) {
    follower.lastContactNanos = now.monotonicNanos();
    // Resend the entries in flight if the follower reports the same position twice, because one of
    // them may have been lost. If they were only delayed, the duplicates are harmless.
    boolean stuck =
        follower.positionKnown
            && credit.slot() == follower.matchSlot
            && follower.lastSentSlot > follower.matchSlot;
    follower.positionKnown = true;
    follower.matchSlot = credit.slot();
    follower.credit = credit.bytes();
    if (stuck || follower.lastSentSlot < follower.matchSlot) {
      follower.lastSentSlot = follower.matchSlot;
      follower.inFlight.clear();
      follower.inFlightBytes = 0;
    }
    for (InFlightEntry first = follower.inFlight.peekFirst();
        first != null && first.slot <= follower.matchSlot;
        first = follower.inFlight.peekFirst()) {
      follower.inFlight.removeFirst();
      follower.inFlightBytes -= first.bytes;
    }
    push(follower, out);
  }

  private void push(FollowerProgress follower, Effects out) {
    while (follower.positionKnown && follower.lastSentSlot < log.committed().slot()) {
      Entry entry = log.view().get(follower.lastSentSlot + 1);
      if (entry == null || follower.inFlightBytes + entry.sizeBytes() > follower.credit) {
        return;
      }
      follower.lastSentSlot = entry.slot();
      follower.inFlight.add(new InFlightEntry(entry.slot(), entry.sizeBytes()));
      follower.inFlightBytes += entry.sizeBytes();
      out.send(
          new Outgoing(
              follower.node, new S3Message.Push(epoch, rootCache.requireRoot().version(), entry)));
    }
  }

  /**
   * Returns the best follower heard from within {@code timeoutNanos}, or null if there is none.
   * Followers that can serve are preferred, and then those with the longest log.
   */
  public @Nullable NodeId bestSuccessor(long timeoutNanos, Now now) {
    FollowerProgress best = null;
    for (FollowerProgress follower : followers) {
      boolean alive = now.monotonicNanos() - follower.lastContactNanos < timeoutNanos;
      if (alive && (best == null || isBetterSuccessor(follower, best))) {
        best = follower;
      }
    }
    return best == null ? null : best.node;
  }

  private boolean isBetterSuccessor(FollowerProgress follower, FollowerProgress other) {
    boolean serves = memberView.serving().canServe(follower.node);
    return serves == memberView.serving().canServe(other.node)
        ? follower.matchSlot > other.matchSlot
        : serves;
  }

  /**
   * Returns the lowest slot of the followers heard from after {@code sinceNanos}, or {@link
   * Long#MAX_VALUE} if there is none.
   */
  public long slowestFollowerSlot(long sinceNanos) {
    long slot = Long.MAX_VALUE;
    for (FollowerProgress follower : followers) {
      if (follower.lastContactNanos > sinceNanos) {
        slot = Math.min(slot, follower.matchSlot);
      }
    }
    return slot;
  }

  /** Returns each follower's progress for status output. */
  public List<ReplicaStatus.Peer> peers(long nowNanos) {
    List<ReplicaStatus.Peer> peers = new ArrayList<>();
    for (FollowerProgress follower : followers) {
      boolean upToDate = follower.positionKnown && follower.lastSentSlot == log.committed().slot();
      peers.add(
          new ReplicaStatus.Peer(
              follower.node,
              upToDate ? "push" : "pull",
              follower.matchSlot,
              follower.lastContactNanos == NEVER
                  ? Long.MAX_VALUE
                  : nowNanos - follower.lastContactNanos,
              0,
              memberView.serving().reports().get(follower.node)));
    }
    return peers;
  }

  /** Records that a sleeping follower was alive at the given time. */
  public void onPeerAlive(NodeId peer, long atNanos) {
    for (FollowerProgress follower : followers) {
      if (follower.node.equals(peer)) {
        follower.lastContactNanos = Math.max(follower.lastContactNanos, atNanos);
      }
    }
  }
}
