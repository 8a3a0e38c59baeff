// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Now;
import io.quorate.s3.S3Config;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.protocol.log.S3Log;
import io.quorate.s3.protocol.members.MemberRegistry;
import io.quorate.s3.protocol.members.MembershipView;
import io.quorate.s3.protocol.store.ReplicaContext;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.StoreRequestTracker;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A follower's failure detector. It tracks the last contact with the leader and decides when the
 * leader has timed out.
 */
final class LeaderFailureDetector {
  private static final long NEVER = Long.MIN_VALUE / 2;

  /** A ping and its heartbeat are each written and read. */
  private static final int REQUESTS_PER_BUCKET_PING = 4;

  private final ReplicaContext context;
  private final StoreRequestTracker requests;
  private final S3Config.Timing timing;
  private final MembershipView memberView;
  private final MemberRegistry registry;
  private final S3Log log;
  private @Nullable NodeId followed;
  private long followingSinceNanos;
  private long lastContactNanos;
  private long directContactNanos = NEVER;
  private long lastLogGrowthNanos;
  private boolean disconnected;

  /** The last heartbeat in the bucket that reset the failure timeout. */
  private long bucketHeartbeatNanos = NEVER;

  private long leaderClientRequests;

  /** The first request that this replica redirected since the leader last had a client. */
  private long clientWaitingSinceNanos = Long.MAX_VALUE;

  private long lastRedirectNanos = NEVER;
  private boolean clientsLackLeader;

  /** When each peer last reported that it has no contact with the leader either. */
  private final Map<NodeId, Long> peersWithoutLeader = new TreeMap<>();

  LeaderFailureDetector(
      StoreContext store, MembershipView memberView, MemberRegistry registry, S3Log log) {
    this.context = store.context();
    this.requests = store.requests();
    this.timing = context.config().timing();
    this.memberView = memberView;
    this.registry = registry;
    this.log = log;
  }

  /** Resets the timers when this replica starts following a leader. */
  void reset(NodeId leader, Now now) {
    // A leader in a restart loop claims a new epoch each time, but its clients are still waiting.
    boolean stillWaiting =
        leader.equals(followed) && directContactNanos == NEVER && hasRecentRedirect(now);
    if (!stillWaiting) {
      clientWaitingSinceNanos = Long.MAX_VALUE;
    }
    followed = leader;
    followingSinceNanos = now.monotonicNanos();
    lastContactNanos = now.monotonicNanos();
    directContactNanos = NEVER;
    lastLogGrowthNanos = now.monotonicNanos();
    disconnected = false;
    bucketHeartbeatNanos = NEVER;
    leaderClientRequests = 0;
    clientsLackLeader = false;
    peersWithoutLeader.clear();
  }

  /**
   * Resets the failure timeout after a message from the leader, or a peer's report that the leader
   * is alive.
   */
  void markAlive(Now now) {
    lastContactNanos = now.monotonicNanos();
    disconnected = false;
    clientsLackLeader = false;
  }

  /**
   * Records a message received directly from the leader. Only such messages allow this replica to
   * tell its peers that the leader is alive.
   */
  void onLeaderMessage(Now now) {
    directContactNanos = now.monotonicNanos();
  }

  /**
   * Returns true if the leader's heartbeats are overdue, and none has ever arrived. A follower that
   * has lost contact takes over instead of waiting for the bucket, which would slow every failover.
   */
  boolean needsBucketHeartbeats(Now now) {
    long sinceNanos = Math.max(followingSinceNanos, registry.discoveryFinishedNanos());
    return directContactNanos == NEVER
        && sinceNanos < now.monotonicNanos() - 2 * timing.heartbeatInterval().toNanos();
  }

  /** Returns true if the leader has sent heartbeats through the bucket, but never directly. */
  boolean isLeaderUnreachable() {
    return directContactNanos == NEVER && bucketHeartbeatNanos != NEVER;
  }

  /** Records that a client was redirected to the leader, which it may be unable to reach. */
  void onClientRedirected(Now now) {
    clientWaitingSinceNanos = Math.min(clientWaitingSinceNanos, now.monotonicNanos());
    lastRedirectNanos = now.monotonicNanos();
  }

  /** Returns true if a client was redirected within {@code step-down-after}. */
  boolean hasRecentRedirect(Now now) {
    return isRecent(lastRedirectNanos, now);
  }

  /** Records a peer's report that it has no contact with the leader. */
  void onPeerWithoutLeader(NodeId peer, Now now) {
    peersWithoutLeader.put(peer, now.monotonicNanos());
  }

  private boolean isInMajorityWithoutLeader(Now now) {
    long peers =
        memberView.others().stream()
            .filter(peer -> isRecent(peersWithoutLeader.getOrDefault(peer, NEVER), now))
            .count();
    return 2 * (peers + 1) > memberView.others().size() + 1;
  }

  private boolean isRecent(long atNanos, Now now) {
    return now.monotonicNanos() - atNanos < timing.stepDownAfter().toNanos();
  }

  /**
   * Resets the failure timeout, unless this replica has redirected clients for {@code
   * step-down-after} and none has reached the leader. The leader is then cut off from the clients
   * too. The clients of a connected majority take precedence over those of the leader.
   *
   * @return true if the timeout was reset
   */
  boolean onBucketHeartbeat(long clientRequests, RootManifest root, Now now) {
    if (clientRequests != leaderClientRequests) {
      leaderClientRequests = clientRequests;
      if (!isInMajorityWithoutLeader(now)) {
        clientWaitingSinceNanos = Long.MAX_VALUE;
      }
    }
    long limitNanos =
        timing.stepDownAfter().toNanos() + context.config().leaseWaitNanos(root.leaseMillis());
    clientsLackLeader = clientWaitingSinceNanos <= lastRedirectNanos - limitNanos;
    if (clientsLackLeader) {
      return false;
    }
    bucketHeartbeatNanos = now.monotonicNanos();
    disconnected = false;
    return true;
  }

  /**
   * Returns true if the last heartbeat in the bucket was ignored. A growing log is then no reason
   * to keep the leader, because its own timers and effects write entries too.
   */
  boolean clientsLackLeader() {
    return clientsLackLeader;
  }

  /** Records that the log has grown. */
  void onLogGrowth(Now now) {
    lastLogGrowthNanos = now.monotonicNanos();
  }

  /**
   * Records that the connection to the leader was lost. Disconnects are ignored during the first
   * failure timeout after this replica starts following a leader, so that a flapping connection
   * does not cause repeated takeovers. They are also ignored if the leader is known to be
   * unreachable.
   *
   * @return false if the disconnect is ignored
   */
  boolean onDisconnect(Now now) {
    boolean counts =
        now.monotonicNanos() - followingSinceNanos >= timing.failureTimeout().toNanos()
            && !isLeaderUnreachable();
    disconnected |= counts;
    return counts;
  }

  /**
   * Returns true if the connection to the leader was lost and there has been no evidence since that
   * the leader is alive.
   */
  boolean isDisconnected() {
    return disconnected;
  }

  /** Returns true if this replica heard directly from the leader within the failure timeout. */
  boolean hasRecentDirectContact(Now now) {
    return now.monotonicNanos() - directContactNanos < timing.failureTimeout().toNanos();
  }

  /**
   * Returns true if there has been no contact with the leader for more than two heartbeat
   * intervals.
   */
  boolean hasMissedHeartbeats(Now now) {
    return now.monotonicNanos() - lastContactNanos > 2 * timing.heartbeatInterval().toNanos();
  }

  /** Returns true if the log has not grown for {@code log-idle-timeout}. */
  boolean isLogIdle(Now now) {
    return now.monotonicNanos() - lastLogGrowthNanos >= timing.tailQuiet().toNanos();
  }

  /**
   * Returns the time remaining until the leader times out, or {@link Long#MAX_VALUE} if the timeout
   * has not started yet.
   */
  long remainingNanos(RootManifest root, Now now) {
    // Do not start the timeout until member discovery has finished.
    // Rule: Discover the leader before suspecting it.
    long timeoutStartNanos = Math.max(lastContactNanos, registry.discoveryFinishedNanos());
    if (timeoutStartNanos > now.monotonicNanos()) {
      return Long.MAX_VALUE;
    }
    timeoutStartNanos = Math.max(timeoutStartNanos, bucketHeartbeatNanos);
    long logIdleAtNanos =
        clientsLackLeader ? NEVER : lastLogGrowthNanos + timing.tailQuiet().toNanos();
    return Math.max(timeoutStartNanos + timeoutNanos(root), logIdleAtNanos) - now.monotonicNanos();
  }

  private long timeoutNanos(RootManifest root) {
    NodeId leader = root.leader().node();
    // The rank is the number of replicas that time out before this one.
    long rank = memberView.rank(leader);
    long timeoutNanos = timing.failureTimeout().toNanos() + rank * timing.rankStagger().toNanos();
    if (directContactNanos == NEVER) {
      timeoutNanos += REQUESTS_PER_BUCKET_PING * requests.latencyNanos();
    }
    if (isLeaderUnreachable()) {
      timeoutNanos += BucketSignal.heartbeatIntervalNanos(timing);
    } else if (directContactNanos == NEVER && registry.isRegistered(leader)) {
      // Extend the timeout if the leader is registered but has never contacted this replica. It may
      // have crashed, but it may also still be connecting because this process has only just
      // started.
      timeoutNanos += timing.failureTimeout().toNanos();
    }
    if (log.committed().slot() < root.openSegment().start()) {
      // Extend the timeout by the lease duration, because a new leader writes nothing until the
      // previous leader's lease has expired.
      timeoutNanos += context.config().leaseWaitNanos(root.leaseMillis());
    }
    return timeoutNanos;
  }

  void onSleepingLeaderAlive(long atNanos) {
    lastContactNanos = Math.max(lastContactNanos, atNanos);
    directContactNanos = Math.max(directContactNanos, atNanos);
  }
}
