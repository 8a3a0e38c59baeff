// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.tail;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.log.S3Log;
import io.quorate.s3.protocol.members.Roster;
import io.quorate.s3.protocol.store.RootView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Pushes committed entries from the leader to each follower that keeps up, within the credit that
 * it has granted. A lagging follower reads the bucket instead. Pushing is not needed for safety.
 */
public final class Pushes {
  private static final long NEVER = Long.MIN_VALUE / 2;

  private record Sent(long slot, int bytes) {}

  private static final class Feed {
    final NodeId node;
    final ArrayDeque<Sent> underWay = new ArrayDeque<>();
    boolean known;
    long has;
    long sent;
    long credit;
    long underWayBytes;
    long heardNanos = NEVER;

    Feed(NodeId node) {
      this.node = node;
    }
  }

  private final long epoch;
  private final RootView view;
  private final S3Log log;
  private final Roster roster;
  private List<NodeId> members = List.of();
  private List<Feed> feeds = List.of();

  /** Creates a feed for each other member. Pushing starts once the member reports its position. */
  public Pushes(Roster roster, long epoch, RootView view, S3Log log) {
    this.roster = roster;
    this.epoch = epoch;
    this.view = view;
    this.log = log;
    follow();
  }

  /** Updates the feeds to match the current membership. */
  private void follow() {
    if (members.equals(roster.others())) {
      return;
    }
    members = roster.others();
    List<Feed> before = feeds;
    feeds = new ArrayList<>();
    for (NodeId member : members) {
      feeds.add(
          before.stream()
              .filter(feed -> feed.node.equals(member))
              .findFirst()
              .orElseGet(() -> new Feed(member)));
    }
  }

  /** Sends a heartbeat to all other members. */
  public void heartbeat(Effects out) {
    follow();
    for (Feed feed : feeds) {
      out.send(new Outgoing(feed.node, beat()));
    }
  }

  /** Sends a heartbeat to one replica, which may not be a member yet. */
  public void heartbeat(NodeId to, Effects out) {
    out.send(new Outgoing(to, beat()));
  }

  private S3Message.Heartbeat beat() {
    return new S3Message.Heartbeat(
        epoch, view.known().version(), log.committed().slot(), roster.fingerprint());
  }

  /** Sends a message to all other members. */
  public void sendToAll(S3Message message, Effects out) {
    for (Feed feed : feeds) {
      out.send(new Outgoing(feed.node, message));
    }
  }

  /** Pushes newly committed entries. */
  public void onCommitted(Effects out) {
    for (Feed feed : feeds) {
      push(feed, out);
    }
  }

  /** Handles a follower's report of its position and credit. */
  public void onCredit(NodeId from, S3Message.PushCredit credit, Now now, Effects out) {
    for (Feed feed : feeds) {
      if (feed.node.equals(from)) {
        onCredit(feed, credit, now, out);
      }
    }
  }

  private void onCredit(Feed feed, S3Message.PushCredit credit, Now now, Effects out) {
    feed.heardNanos = now.monotonicNanos();
    // The same position twice with entries in flight means that a push was lost or the messages
    // crossed. Sending an entry twice is harmless.
    boolean stuck = feed.known && credit.slot() == feed.has && feed.sent > feed.has;
    feed.known = true;
    feed.has = credit.slot();
    feed.credit = credit.bytes();
    if (stuck || feed.sent < feed.has) {
      feed.sent = feed.has;
      feed.underWay.clear();
      feed.underWayBytes = 0;
    }
    for (Sent first = feed.underWay.peekFirst();
        first != null && first.slot <= feed.has;
        first = feed.underWay.peekFirst()) {
      feed.underWay.removeFirst();
      feed.underWayBytes -= first.bytes;
    }
    push(feed, out);
  }

  private void push(Feed feed, Effects out) {
    while (feed.known && feed.sent < log.committed().slot()) {
      Entry entry = log.view().get(feed.sent + 1);
      if (entry == null || feed.underWayBytes + entry.sizeBytes() > feed.credit) {
        return;
      }
      feed.sent = entry.slot();
      feed.underWay.add(new Sent(entry.slot(), entry.sizeBytes()));
      feed.underWayBytes += entry.sizeBytes();
      out.send(new Outgoing(feed.node, new S3Message.Push(epoch, view.known().version(), entry)));
    }
  }

  /** Returns the most up-to-date follower heard from within {@code nanos}, or null if none. */
  public @Nullable NodeId mostSuitable(long nanos, Now now) {
    Feed best = null;
    for (Feed feed : feeds) {
      boolean alive = now.monotonicNanos() - feed.heardNanos < nanos;
      if (alive && (best == null || feed.has > best.has)) {
        best = feed;
      }
    }
    return best == null ? null : best.node;
  }

  /** Returns each follower's progress for status output. */
  public List<ReplicaStatus.Peer> peers(long nowNanos) {
    List<ReplicaStatus.Peer> peers = new ArrayList<>();
    for (Feed feed : feeds) {
      boolean fed = feed.known && feed.sent == log.committed().slot();
      peers.add(
          new ReplicaStatus.Peer(
              feed.node,
              fed ? "push" : "pull",
              feed.has,
              feed.heardNanos == NEVER ? Long.MAX_VALUE : nowNanos - feed.heardNanos));
    }
    return peers;
  }
}
