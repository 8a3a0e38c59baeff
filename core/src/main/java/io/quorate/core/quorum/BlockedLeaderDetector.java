// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.ConfigurationHistory;
import io.quorate.core.protocol.Now;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Detects a leader that has a responsive quorum, but cannot commit with it. */
final class BlockedLeaderDetector {
  private final LeaderOperations protocol;
  private final ReplicaLog log;
  private final NodeId self;
  private final FollowerTracker<?> followers;
  private final FullDiskTracker fullDisks;
  private long blockedSinceNanos;

  /** The sum of the slots of the followers that block commits, or -1 if none does. */
  private long blockedAt = -1;

  BlockedLeaderDetector(
      LeaderOperations protocol, ReplicaLog log, NodeId self, FollowerTracker<?> followers) {
    this.protocol = protocol;
    this.log = log;
    this.self = self;
    this.followers = followers;
    this.fullDisks = followers.fullDisks();
  }

  /**
   * Returns for how long full disks, followers' hung disks, its own damaged entries or a membership
   * change have kept this leader from committing, although another leader could commit if it heard
   * the silent followers. Call this once per tick.
   */
  long blockedNanos(Now now) {
    boolean anySilent = false;
    long slots = 0;
    for (FollowerProgress follower : followers.all()) {
      anySilent |= !followers.isAlive(follower, now);
      slots +=
          isBlocking(follower, now) && !fullDisks.isFull(follower.node()) ? follower.match() : 0;
    }
    // Keep-alives still commit on full disks, so progress does not show that clients can write.
    boolean noSpace = !fullDisks.quorumHasSpace();
    boolean blocked =
        anySilent
            && !canCommit(now)
            && (noSpace
                || isQuorum(
                    voter -> !voter.equals(self) && !hasBadDisk(followers.find(voter), now)));
    if (!blocked || (!noSpace && slots != blockedAt)) {
      blockedSinceNanos = now.monotonicNanos();
    }
    blockedAt = blocked ? slots : -1;
    return now.monotonicNanos() - blockedSinceNanos;
  }

  private boolean canCommit(Now now) {
    return isQuorum(voter ->
        followers.isAlive(voter, now)
            && !isBlocking(followers.find(voter), now)
            && !isOwnDiskFull(voter));
  }

  /** Returns true if a successor that also reaches the given silent voters could commit. */
  boolean successorCanCommitWith(NodeId successor, Set<NodeId> reached, Now now) {
    Predicate<NodeId> usable =
        voter ->
            followers.isAlive(voter, now)
                ? !hasBadDisk(followers.find(voter), now) && !isOwnDiskFull(voter)
                : reached.contains(voter);
    // A successor that is leaving will not connect this replica with the others for long.
    boolean quorumRemains =
        log.configurations().current().staysVoter(successor)
            || protocol.isProposedQuorum(usable.and(voter -> !voter.equals(self)));
    return reached.stream().anyMatch(log.configurations().current()::isVoter)
        && isQuorum(usable)
        && quorumRemains;
  }

  private boolean isQuorum(Predicate<NodeId> voters) {
    return followers.isQuorum(voters) && protocol.isProposedQuorum(voters);
  }

  private boolean isOwnDiskFull(NodeId voter) {
    return voter.equals(self) && fullDisks.isFull(self);
  }

  /** Returns true if a follower would also block a leader that has an intact log. */
  private boolean hasBadDisk(@Nullable FollowerProgress follower, Now now) {
    return follower != null
        && isBlocking(follower, now)
        && (fullDisks.isFull(follower.node()) || !needsDamagedEntry(follower));
  }

  private boolean needsDamagedEntry(FollowerProgress follower) {
    return log.faulty().firstFrom(follower.match() + 1) != Long.MAX_VALUE;
  }

  /** A snapshot or a recovery may take any time, and a new leader would restart it. */
  private boolean isBlocking(@Nullable FollowerProgress follower, Now now) {
    return follower != null
        && followers.isAlive(follower, now)
        && follower.snapshot() == null
        && follower.countsTowardsQuorum()
        && (fullDisks.isFull(follower.node())
            || needsDamagedEntry(follower)
            || (follower.match() <= log.commit() && log.commit() < log.last()));
  }

  /** Returns the best successor, and then the other live ones with a working disk. */
  List<NodeId> possibleSuccessors(Now now) {
    NodeId best = followers.bestSuccessor(now);
    List<NodeId> possible = new ArrayList<>();
    for (NodeId node : protocol.successors()) {
      FollowerProgress follower = followers.find(node);
      if (node.equals(best)) {
        possible.addFirst(node);
      } else if (follower != null
          && follower.countsTowardsQuorum()
          && followers.isReplicatingVoter(node, now)
          && !hasBadDisk(follower, now)) {
        possible.add(node);
      }
    }
    if (!protocol.isProposedQuorum(voter -> followers.isAlive(voter, now))) {
      possible.addAll(leavingVoters(now));
    }
    return possible;
  }

  /** A voter can lead until its removal is decided, and may be the only one that responds. */
  private List<NodeId> leavingVoters(Now now) {
    ConfigurationHistory history = log.configurations();
    Configuration previous = history.at(Math.max(0, history.slot() - 1)).configuration();
    return followers.all().stream()
        .filter(each ->
            each.countsTowardsQuorum() && followers.isAlive(each, now) && !hasBadDisk(each, now))
        .map(FollowerProgress::node)
        .filter(node ->
            previous.isVoter(node)
                && !history.current().staysVoter(node)
                && !protocol.successors().contains(node))
        .toList();
  }
}
