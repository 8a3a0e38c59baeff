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
import io.quorate.s3.protocol.store.RootCache;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Pushes committed entries from the leader to each follower that keeps up, within the credit that
 * the follower has granted for flow control. A lagging follower reads the bucket instead. Pushing
 * is not needed for safety.
 */
public final class EntryPusher {
  private static final long NEVER = Long.MIN_VALUE / 2;

  private record InFlightEntry(long slot, int bytes) {}

  private static final class FollowerProgress {
    final NodeId node;
    final ArrayDeque<InFlightEntry> inFlight = new ArrayDeque<>();
    boolean known;
    long matchSlot;
    long sent;
    long credit;
    long inFlightBytes;
    long heardNanos = NEVER;

    FollowerProgress(NodeId node) {
      this.node = node;
    }
  }

  private final long epoch;
  private final RootCache view;
  private final S3Log log;
  private final MembershipView memberView;
  private List<NodeId> members = List.of();
  private List<FollowerProgress> feeds = List.of();

  /**
   * Creates a pusher for the other members. Pushing to a member starts once it reports its
   * position.
   */
  public EntryPusher(MembershipView memberView, long epoch, RootCache view, S3Log log) {
    this.memberView = memberView;
    this.epoch = epoch;
    this.view = view;
    this.log = log;
    updateMembers();
  }

  /** Updates the tracked followers to match the current membership. */
  private void updateMembers() {
    if (members.equals(memberView.others())) {
      return;
    }
    members = memberView.others();
    List<FollowerProgress> before = feeds;
    feeds = new ArrayList<>();
    for (NodeId member : members) {
      feeds.add(
          before.stream()
              .filter(feed -> feed.node.equals(member))
              .findFirst()
              .orElseGet(() -> new FollowerProgress(member)));
    }
  }

  /** Sends a heartbeat to all other members. */
  public void heartbeat(Effects out) {
    updateMembers();
    for (FollowerProgress feed : feeds) {
      out.send(new Outgoing(feed.node, newHeartbeat()));
    }
  }

  /** Sends a heartbeat to one replica, which may not be a member yet. */
  public void heartbeat(NodeId to, Effects out) {
    out.send(new Outgoing(to, newHeartbeat()));
  }

  private S3Message.Heartbeat newHeartbeat() {
    return new S3Message.Heartbeat(
        epoch, view.known().version(), log.committed().slot(), memberView.fingerprint());
  }

  /** Sends a message to all other members. */
  public void sendToAll(S3Message message, Effects out) {
    for (FollowerProgress feed : feeds) {
      out.send(new Outgoing(feed.node, message));
    }
  }

  /** Pushes newly committed entries. */
  public void onCommitted(Effects out) {
    for (FollowerProgress feed : feeds) {
      push(feed, out);
    }
  }

  /**
   * Updates a follower's last slot and flow control credit, and sends it more entries if the credit
   * allows.
   */
  public void onCredit(NodeId from, S3Message.PushCredit credit, Now now, Effects out) {
    for (FollowerProgress feed : feeds) {
      if (feed.node.equals(from)) {
        onCredit(feed, credit, now, out);
      }
    }
  }

  private void onCredit(FollowerProgress feed, S3Message.PushCredit credit, Now now, Effects out) {
    feed.heardNanos = now.monotonicNanos();
    // If the follower reports the same position twice while entries are in flight, either a pushed
    // entry was lost or the report was sent before it arrived. Sending an entry twice is harmless.
    boolean stuck = feed.known && credit.slot() == feed.matchSlot && feed.sent > feed.matchSlot;
    feed.known = true;
    feed.matchSlot = credit.slot();
    feed.credit = credit.bytes();
    if (stuck || feed.sent < feed.matchSlot) {
      feed.sent = feed.matchSlot;
      feed.inFlight.clear();
      feed.inFlightBytes = 0;
    }
    for (InFlightEntry first = feed.inFlight.peekFirst();
        first != null && first.slot <= feed.matchSlot;
        first = feed.inFlight.peekFirst()) {
      feed.inFlight.removeFirst();
      feed.inFlightBytes -= first.bytes;
    }
    push(feed, out);
  }

  private void push(FollowerProgress feed, Effects out) {
    while (feed.known && feed.sent < log.committed().slot()) {
      Entry entry = log.view().get(feed.sent + 1);
      if (entry == null || feed.inFlightBytes + entry.sizeBytes() > feed.credit) {
        return;
      }
      feed.sent = entry.slot();
      feed.inFlight.add(new InFlightEntry(entry.slot(), entry.sizeBytes()));
      feed.inFlightBytes += entry.sizeBytes();
      out.send(new Outgoing(feed.node, new S3Message.Push(epoch, view.known().version(), entry)));
    }
  }

  /** Returns the most up-to-date follower heard from within {@code nanos}, or null if none. */
  public @Nullable NodeId bestSuccessor(long nanos, Now now) {
    FollowerProgress best = null;
    for (FollowerProgress feed : feeds) {
      boolean alive = now.monotonicNanos() - feed.heardNanos < nanos;
      if (alive && (best == null || feed.matchSlot > best.matchSlot)) {
        best = feed;
      }
    }
    return best == null ? null : best.node;
  }

  /** Returns each follower's progress for status output. */
  public List<ReplicaStatus.Peer> peers(long nowNanos) {
    List<ReplicaStatus.Peer> peers = new ArrayList<>();
    for (FollowerProgress feed : feeds) {
      boolean fed = feed.known && feed.sent == log.committed().slot();
      peers.add(
          new ReplicaStatus.Peer(
              feed.node,
              fed ? "push" : "pull",
              feed.matchSlot,
              feed.heardNanos == NEVER ? Long.MAX_VALUE : nowNanos - feed.heardNanos));
    }
    return peers;
  }
}
