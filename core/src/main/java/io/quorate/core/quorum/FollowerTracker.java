// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.ConfigurationHistory;
import io.quorate.core.group.Member;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.ServingView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a leader's followers: their liveness, their free disk space and the entries that they
 * still need.
 *
 * @param <F> the protocol's record of a follower
 */
public final class FollowerTracker<F extends FollowerProgress>
    implements MembershipChangeDriver.LeaderContext {
  /**
   * The number of timeout periods without a response from a follower after which its snapshot
   * transfer is abandoned.
   */
  private static final int SNAPSHOT_TIMEOUTS = 8;

  private final LeaderOperations protocol;
  private final ReplicaLog log;
  private final NodeId self;
  private final long timeoutNanos;
  private final QuiescenceTracker quiescence;
  private final FullDiskTracker fullDisks;
  private final List<F> followers = new ArrayList<>();
  private ServingView serving = ServingView.EMPTY;

  FollowerTracker(
      LeaderOperations protocol,
      ReplicaLog log,
      NodeId self,
      long timeoutNanos,
      QuiescenceTracker quiescence) {
    this.protocol = protocol;
    this.log = log;
    this.self = self;
    this.timeoutNanos = timeoutNanos;
    this.quiescence = quiescence;
    this.fullDisks = new FullDiskTracker(self);
  }

  /**
   * Adds and removes followers to match the configuration. Returns the followers that were added.
   */
  public List<NodeId> update(Configuration members, Function<NodeId, F> create) {
    followers.removeIf(follower -> !members.has(follower.node()));
    List<NodeId> added = new ArrayList<>();
    for (Member member : members.members()) {
      if (!member.node().equals(self) && find(member.node()) == null) {
        followers.add(create.apply(member.node()));
        added.add(member.node());
      }
    }
    return added;
  }

  /** Returns the internal list of followers, with new followers last. Callers may reorder it. */
  public List<F> all() {
    return followers;
  }

  /** Returns a follower, or null for the leader itself and for an unknown replica. */
  public @Nullable F find(NodeId node) {
    for (int i = 0; i < followers.size(); i++) {
      if (followers.get(i).node().equals(node)) {
        return followers.get(i);
      }
    }
    return null;
  }

  @Override
  public ConfigurationHistory configurations() {
    return log.configurations();
  }

  @Override
  public long commit() {
    return log.commit();
  }

  @Override
  public long lastSlot() {
    return log.last();
  }

  @Override
  public long match(NodeId node) {
    F follower = find(node);
    return follower != null ? follower.match() : node.equals(self) ? log.durable() : 0;
  }

  @Override
  public boolean isAlive(NodeId node, Now now) {
    F follower = find(node);
    return follower == null ? node.equals(self) : isAlive(follower, now);
  }

  @Override
  public boolean canServe(NodeId node) {
    return serving.canServe(node);
  }

  @Override
  public boolean servesAt(NodeId node, long slot) {
    return serving.servesAt(node, slot) && !fullDisks.isFull(node);
  }

  ServingView serving() {
    return serving;
  }

  void serving(ServingView view) {
    serving = view;
  }

  boolean isAlive(FollowerProgress follower, Now now) {
    return now.monotonicNanos() - quiescence.silentSinceNanos(follower.contactNanos())
        < timeoutNanos;
  }

  /**
   * Returns the last heartbeat round that a voter has acknowledged, or {@code ownRound} for the
   * leader.
   */
  public long roundOf(NodeId voter, long ownRound) {
    F follower = find(voter);
    return follower != null ? follower.round() : voter.equals(self) ? ownRound : 0;
  }

  /**
   * Returns true if every live follower has the whole log and has acknowledged the heartbeat round.
   */
  boolean allCaughtUp(long round, Now now) {
    for (F follower : followers) {
      boolean current = follower.match() == log.last() && follower.round() == round;
      if (!current && isAlive(follower, now)) {
        return false;
      }
    }
    return true;
  }

  /** Records whether a member's disk is full. */
  public void reportDisk(NodeId member, boolean full, Now now) {
    if (fullDisks.update(member, full)) {
      recomputeDiskQuorum(now);
    }
  }

  /**
   * Records whether the leader's own disk is full. Returns true if leadership should be transferred
   * to a replica that has free space.
   */
  boolean checkDisks(boolean ownDiskFull, Now now) {
    fullDisks.update(self, ownDiskFull);
    recomputeDiskQuorum(now);
    return fullDisks.shouldTransferLeadership();
  }

  FullDiskTracker fullDisks() {
    return fullDisks;
  }

  boolean isQuorum(Predicate<NodeId> voters) {
    return protocol.quorumReached(voter -> voters.test(voter) ? 1 : 0) == 1;
  }

  private void recomputeDiskQuorum(Now now) {
    fullDisks.recompute(
        voter -> {
          F follower = find(voter);
          return follower != null && follower.countsTowardsQuorum() && isAlive(follower, now);
        },
        this::isQuorum);
  }

  /**
   * Returns true if replication to a follower is paused, because its disk is full and the other
   * voters can commit without it.
   */
  public boolean isPaused(F follower) {
    return fullDisks.shouldPause(follower.node());
  }

  /**
   * Returns true if a follower gets the entries that it asks for. A report of a full disk expires
   * if the follower keeps asking without renewing it, because a recovering follower cannot report
   * before it has the log.
   */
  public boolean admitFetch(F follower, Now now) {
    if (fullDisks.isFull(follower.node())
        && fullDisks.recordFetch(follower.node(), now.monotonicNanos()) >= timeoutNanos) {
      reportDisk(follower.node(), false, now);
    }
    return !isPaused(follower);
  }

  /**
   * Returns true if the node is a live voter that has free disk space and is not receiving a
   * snapshot.
   */
  boolean isReplicatingVoter(NodeId node, Now now) {
    F follower = find(node);
    return follower != null
        && isAlive(follower, now)
        && follower.snapshot() == null
        && !fullDisks.isFull(node)
        && configurations().current().isVoter(node);
  }

  String diskFullReason(boolean ownDiskFull) {
    return fullDisks.diskFullReason(ownDiskFull);
  }

  /**
   * Returns the followers that will still be voters once any pending membership change completes.
   */
  public List<NodeId> remainingVoters() {
    return followers.stream()
        .map(FollowerProgress::node)
        .filter(configurations().current()::staysVoter)
        .toList();
  }

  /**
   * Returns the best target for a leadership transfer, or null if no candidate is alive. Followers
   * that can serve are preferred, then those with free disk space, and then those with the longest
   * log.
   */
  @Nullable NodeId bestSuccessor(Now now) {
    NodeId best = null;
    for (NodeId node : protocol.successors()) {
      if (isAlive(node, now) && (best == null || isBetterSuccessor(node, best))) {
        best = node;
      }
    }
    return best;
  }

  /** Returns the best successor if it can serve, otherwise null. Another would hand back. */
  @Nullable NodeId servingSuccessor(Now now) {
    NodeId best = bestSuccessor(now);
    return best != null && serving.canServe(best) ? best : null;
  }

  private boolean isBetterSuccessor(NodeId node, NodeId other) {
    if (serving.canServe(node) != serving.canServe(other)) {
      return serving.canServe(node);
    }
    boolean full = fullDisks.isFull(node);
    return full == fullDisks.isFull(other) ? match(node) > match(other) : !full;
  }

  /** Returns the highest committed slot that is stored on every live follower. */
  public long commonSlot(Now now) {
    return commonSlot(follower -> isAlive(follower, now));
  }

  /**
   * Returns the highest committed slot that is stored on every follower that matches the predicate.
   */
  public long commonSlot(Predicate<F> included) {
    long common = log.commit();
    for (F follower : followers) {
      if (included.test(follower)) {
        common = Math.min(common, follower.match());
      }
    }
    return common;
  }

  /**
   * Returns the last slot that can be compacted without removing entries that a follower needs
   * during or after a snapshot transfer. Only followers that match the predicate are considered.
   *
   * @param newest the slot of the leader's newest snapshot
   */
  public long compactionLimit(long newest, boolean diskFull, Predicate<F> included) {
    long pinned = Long.MAX_VALUE;
    for (F follower : followers) {
      if (included.test(follower)) {
        pinned = Math.min(pinned, follower.compactionLimit(newest, diskFull));
      }
    }
    return pinned;
  }

  /** Resends the snapshot chunks that were not acknowledged in time. */
  public void retrySnapshots(Now now, Effects out) {
    for (F follower : followers) {
      follower.retrySnapshot(timeoutNanos, now, out);
    }
  }

  /**
   * Aborts snapshot transfers to unresponsive followers, because the transfers would block
   * compaction. A follower that comes back must request a snapshot again.
   */
  public void abandonSnapshots(Now now) {
    for (F follower : followers) {
      if (now.monotonicNanos() - follower.contactNanos() > SNAPSHOT_TIMEOUTS * timeoutNanos) {
        follower.endSnapshot();
      }
    }
  }

  List<ReplicaStatus.Peer> status(Now now) {
    List<ReplicaStatus.Peer> peers = new ArrayList<>();
    for (F each : followers) {
      peers.add(
          new ReplicaStatus.Peer(
              each.node(),
              each.status(log.last()),
              each.match(),
              each.hasAnswered() ? now.monotonicNanos() - each.contactNanos() : Long.MAX_VALUE,
              each.snapshotBytes(),
              serving.reports().get(each.node())));
    }
    return peers;
  }
}
