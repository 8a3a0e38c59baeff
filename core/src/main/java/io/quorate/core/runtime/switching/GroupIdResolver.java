// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.identity.Membership;
import io.quorate.core.identity.PeerSurvey;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.port.Actor;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.protocol.Now;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.shared.ActorWaker;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Gets the group id for a directory that has none, and then lets its replica connect. It asks the
 * configured members over client connections, because a handshake needs the id.
 *
 * <p>A member announces its start and the list that it accepts, so a creation does not depend on
 * the polls, which a process with thousands of groups must pace.
 */
final class GroupIdResolver implements Actor {
  private static final Logger LOG = ReplicaLogger.of(GroupIdResolver.class);
  private static final long NOT_STARTED = Long.MAX_VALUE;
  private static final long POLL_NANOS_MIN = 200_000_000;
  private static final long POLL_NANOS_MAX = 500_000_000;

  /** The wait that is normal when the members start one after another. */
  private static final long QUIET_NANOS = 5_000_000_000L;

  final ActorWaker waker = new ActorWaker();

  private final StartupConfig config;

  private final Replica replica;
  private final BooleanSupplier serving;
  private final Runnable onResolved;
  private final Membership members;
  private final SwitchStatusPoller peers;
  private final Set<NodeId> changedPeers = new TreeSet<>(); // Guarded by itself.
  private long changedNanos = NOT_STARTED;
  private @Nullable String loggedReason;

  GroupIdResolver(
      StartupConfig config,
      ReplicaEnvironment environment,
      Replica replica,
      BooleanSupplier serving,
      Runnable onResolved) {
    this.serving = serving;
    this.onResolved = onResolved;
    this.config = config;

    this.replica = replica;
    members = replica.components().storage().members();
    peers = new SwitchStatusPoller(config.self(), environment, waker::wake);
  }

  /** Records that a member has announced a change. Thread-safe. */
  void onPeerChanged(NodeId peer) {
    if (members.awaitsGroupId()) {
      synchronized (changedPeers) {
        changedPeers.add(peer);
      }
      waker.wake();
    }
  }

  @Override
  public Workload workload() {
    return Workload.DISK;
  }

  @Override
  public long turn(Now now) {
    if (!members.awaitsGroupId() || members.exclusion() != null || replica.haltReason() != null) {
      // This actor lives as long as the replica, and a process may have thousands.
      peers.finish(now.monotonicNanos());
      replica.onGroupIdResolved();
      onResolved.run();
      return Long.MAX_VALUE;
    }
    if (!serving.getAsBoolean()) {
      return Long.MAX_VALUE;
    }
    long nowNanos = now.monotonicNanos();
    if (changedNanos == NOT_STARTED) {
      changedNanos = nowNanos;
      peers.announce();
    }
    synchronized (changedPeers) {
      if (!changedPeers.isEmpty()) {
        changedNanos = nowNanos;
        changedPeers.forEach(peers::hurry);
        changedPeers.clear();
      }
    }
    // Only a member that joins, or has missed an announcement, depends on this interval.
    long waitedNanos = nowNanos - changedNanos;
    long intervalNanos = waitedNanos < POLL_NANOS_MAX ? POLL_NANOS_MIN : POLL_NANOS_MAX;
    peers.poll(
        GroupIdentity.UNKNOWN,
        nowNanos,
        intervalNanos,
        replica.components().transport().congestionNanos(),
        replica.components().host()::reservePoll);
    if (peers.hasPolledAll() && step(waitedNanos)) {
      changedNanos = nowNanos;
      return nowNanos;
    }
    return peers.dueNanos();
  }

  /** Returns true if this replica has changed its report. */
  private boolean step(long waitedNanos) {
    PeerSurvey survey = peers.survey(config, members.tombstone());
    boolean hasData = replica.lastSlot() > 0;
    boolean stepped;
    try {
      stepped = members.discover(hasData, survey);
    } catch (StorageFault e) {
      warn("cannot store the group id: " + e.getMessage());
      return false;
    }
    if (stepped && members.awaitsGroupId()) {
      peers.announce();
    }
    if (stepped && !hasData && !members.awaitsGroupId() && members.isMember()) {
      LOG.warn("{}", members.describeCreation());
    } else if (waitedNanos >= QUIET_NANOS && members.waitReason() != null) {
      warn("waiting for the group id: " + members.waitReason());
    }
    return stepped;
  }

  private void warn(String reason) {
    if (!reason.equals(loggedReason)) {
      loggedReason = reason;
      LOG.warn("{}", reason);
    }
  }
}
