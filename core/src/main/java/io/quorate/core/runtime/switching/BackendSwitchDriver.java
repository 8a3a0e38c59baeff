// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.LogSeal;
import io.quorate.core.identity.Membership;
import io.quorate.core.lifecycle.LifecycleState;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Actor;
import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.switching.BackendSwitchStatus.Phase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Takes one replica through a backend switch. Each turn derives the next step from the replica's
 * state and its data directory, so a switch resumes after any interruption.
 */
final class BackendSwitchDriver implements Actor {
  private static final Logger LOG = ReplicaLogger.of(BackendSwitchDriver.class);

  /** The initial interval between status requests while clients are waiting for the switch. */
  private static final long FAST_POLL_NANOS = 10_000_000;

  private static final long SLOW_POLL_NANOS = 500_000_000;

  /** The maximum time that the old backend keeps running so that the peers can apply the seal. */
  private static final long PEER_WAIT_NANOS = 300_000_000;

  /** How long a sealed replica tries to verify its state before it fetches that of a peer. */
  private static final long VERIFY_WAIT_NANOS = 5_000_000_000L;

  private static final long PROGRESS_WAIT_NANOS = 5_000_000_000L;

  /** How long each replica with a lower name has to create the new log, plus time at 10 MB/s. */
  private static final long CREATE_WAIT_NANOS = 3_000_000_000L;

  private static final long CREATE_NANOS_PER_BYTE = 100;
  private static final long NOT_SET = Long.MAX_VALUE;

  private final StartupConfig config;
  private final NodeId self;
  private final ReplicaLifecycle owner;
  private final ReplicaEnvironment environment;
  private final BackendDirectoryManager directory;
  private final StoreGuard stores;
  private final BackendSwitchWorker worker;
  private final Runnable wake;
  private final SwitchStatusPoller peers;
  private final OldLogCleaner cleaner;

  private long sealedAtNanos = NOT_SET;
  private boolean wasLeader;

  /** The ids of the seals that may be followed. A retry must not wait for the bucket again. */
  private final Set<UUID> accepted = new TreeSet<>();

  /**
   * The history of the peer that this replica last followed, or null. The peer's snapshot may still
   * have the group id from before a forced recovery.
   */
  private @Nullable GroupHistory followed;

  private boolean oldLogChecked;
  private long leaderLostAtNanos = NOT_SET;
  private long progressDeadlineNanos = NOT_SET;
  private long progressSlot;
  private long retryNanos = Long.MIN_VALUE;

  /** The number of failed steps. It is used to pick another peer after a failed download. */
  private int failures;

  private volatile @Nullable SnapshotFetcher download;
  private volatile String problem = "";

  BackendSwitchDriver(
      StartupConfig config,
      ReplicaLifecycle owner,
      ReplicaEnvironment environment,
      BackendDirectoryManager directory,
      StoreGuard stores,
      BackendSwitchWorker worker,
      Runnable wake) {
    this.config = config;
    this.self = config.self();
    this.stores = stores;
    this.owner = owner;
    this.environment = environment;
    this.directory = directory;
    this.worker = worker;
    this.wake = wake;
    this.peers = new SwitchStatusPoller(self, environment, wake);
    this.cleaner = new OldLogCleaner(environment, stores, worker, wake);
  }

  boolean isDownloading() {
    return download != null;
  }

  /** Returns the error that is delaying a phase, or an empty string. Thread-safe. */
  String problem(Phase phase) {
    return phase == Phase.CLEANING ? cleaner.problem() : problem;
  }

  @Override
  public long turn(Now now) {
    long nowNanos = now.monotonicNanos();
    Replica replica = owner.replica();
    if (owner.isStopped() || (replica != null && cannotSwitch(replica))) {
      return Long.MAX_VALUE;
    }
    if (nowNanos < retryNanos) {
      return retryNanos;
    }
    try {
      return step(replica, nowNanos);
    } catch (IOException | UncheckedIOException | NoSpace | IllegalArgumentException e) {
      if (problem.isEmpty()) {
        LOG.warn("the backend switch is delayed, will retry: {}", e.getMessage());
      }
      problem = String.valueOf(e.getMessage());
      download = null;
      failures++;
      retryNanos = nowNanos + SLOW_POLL_NANOS;
      return retryNanos;
    }
  }

  /** Returns true if only an operator, or the {@link GroupIdResolver}, can help the replica. */
  private static boolean cannotSwitch(Replica replica) {
    Membership members = replica.components().storage().members();
    return replica.hasFailed() || members.exclusion() != null || members.awaitsGroupId();
  }

  private long step(@Nullable Replica replica, long nowNanos) throws IOException {
    SnapshotRef snapshot = directory.successorSnapshot();
    if (snapshot != null
        || (replica != null && replica.seal() != null && replica.haltReason() == null)) {
      return leaveOldBackend(replica, snapshot, nowNanos);
    }
    long due = replica == null ? Long.MAX_VALUE : deleteOldLog(replica, nowNanos);
    long stalledAtNanos = replica == null ? NOT_SET : progressDeadline(replica, nowNanos);
    if (download == null
        && replica != null
        && replica.canReachLeader()
        && nowNanos < stalledAtNanos) {
      leaderLostAtNanos = NOT_SET;
      problem = "";
      return Math.min(due, stalledAtNanos);
    }
    // Wait for a normal election to finish before asking the peers whether they have switched.
    leaderLostAtNanos = Math.min(leaderLostAtNanos, nowNanos);
    long askAtNanos = leaderLostAtNanos + electionWaitNanos(replica);
    if (nowNanos < askAtNanos) {
      return Math.min(due, askAtNanos);
    }
    if (replica != null && replica.appliedSlot() > 0 && directory.lacksSnapshotOfSwitch()) {
      replica.replaceLostSnapshot(); // The quorum may need a peer that has missed the switch.
    }
    followPeers(replica, nowNanos);
    if (replica == null && download == null && directory.successorSnapshot() == null) {
      owner.retryStart();
    }
    long pausedUntilNanos = replica != null && download == null ? peers.dueNanos() : nowNanos;
    return Math.min(due, Math.max(nowNanos + SLOW_POLL_NANOS, pausedUntilNanos));
  }

  /** A handshake usually reveals a missed switch, so without that sign the replica waits longer. */
  private long electionWaitNanos(@Nullable Replica replica) {
    return replica == null || directory.usesObjectStore() || replica.hasSeenIncompatiblePeer()
        ? SLOW_POLL_NANOS
        : PROGRESS_WAIT_NANOS;
  }

  /**
   * Returns the time at which a replica with a leader asks its peers about a switch, unless it
   * applies an entry first. It may need a peer that has switched, for example to repair a damaged
   * entry.
   */
  private long progressDeadline(Replica replica, long nowNanos) {
    long applied = replica.appliedSlot();
    if (!replica.hasSeenIncompatiblePeer() || applied >= replica.lastSlot()) {
      progressDeadlineNanos = NOT_SET;
    } else if (progressDeadlineNanos == NOT_SET || applied != progressSlot) {
      progressDeadlineNanos = nowNanos + PROGRESS_WAIT_NANOS;
    }
    progressSlot = applied;
    return progressDeadlineNanos;
  }

  /** Starts the new backend as soon as the snapshot and the new log are durable. */
  private long leaveOldBackend(
      @Nullable Replica replica, @Nullable SnapshotRef snapshot, long nowNanos) throws IOException {
    if (sealedAtNanos == NOT_SET) {
      sealedAtNanos = nowNanos;
      wasLeader = replica != null && replica.role().role() == Role.LEADER;
      peers.reset();
    }
    long sealedNanos = nowNanos - sealedAtNanos;
    if (snapshot == null
        && replica != null
        && sealedNanos >= VERIFY_WAIT_NANOS
        && !replica.isVerified()) {
      followPeers(replica, nowNanos); // Peers that have switched no longer settle a dispute.
      return nowNanos + SLOW_POLL_NANOS;
    }
    download = null;
    // Poll less often as the switch goes on, so that polling does not slow down a large snapshot.
    long intervalNanos = Math.max(FAST_POLL_NANOS, sealedNanos / 30);
    peers.poll(owner.identity(), nowNanos, Math.min(intervalNanos, SLOW_POLL_NANOS));
    if (snapshot == null || (peersNeedOldBackend() && sealedNanos < PEER_WAIT_NANOS)) {
      return nowNanos + FAST_POLL_NANOS;
    }
    LogSeal seal = Objects.requireNonNull(LogSeal.of(snapshot));
    BackendSpec target = withCurrentSettings(seal, chooseTarget(seal));
    if (createRemoteLog(seal, target, snapshot, sealedNanos)) {
      switchTo(seal, target, snapshot);
    }
    return nowNanos + FAST_POLL_NANOS;
  }

  /**
   * Calls {@link #targetOf} only if necessary, because it reads the old bucket, which may be gone.
   */
  private BackendSpec chooseTarget(LogSeal seal) throws IOException {
    if (directory.generation() > 0 || directory.backend().equals(seal.predecessor())) {
      return seal.successor();
    }
    try {
      return targetOf(seal);
    } catch (IOException e) {
      return peers
          .inGeneration(seal.generation())
          .map(BackendSwitchStatus::backend)
          .findFirst()
          .orElseThrow(() -> e);
    }
  }

  /** Prefers the settings of a peer that has switched, because they may have been edited since. */
  private BackendSpec withCurrentSettings(LogSeal seal, BackendSpec target) {
    return peers
        .inGeneration(seal.generation())
        .map(BackendSwitchStatus::backend)
        .filter(other -> stores.hasSameLog(target, other))
        .findFirst()
        .orElse(target);
  }

  /** Returns true if a peer may have to download the whole state if the old backend stops now. */
  private boolean peersNeedOldBackend() {
    return !peers.hasPolledAll()
        || peers.inGeneration(directory.generation()).anyMatch(peer -> !isReadyToSwitch(peer));
  }

  private static boolean isReadyToSwitch(BackendSwitchStatus peer) {
    return peer.phase() == Phase.SAVING || peer.phase() == Phase.CREATING;
  }

  /**
   * Returns the backend to start. A replica with an empty disk finds the last seal in the snapshot
   * in its bucket. If that bucket is a copy of the one in the seal, the replica must stay with it.
   * Otherwise it takes the settings from the seal, because its own may date from an earlier use of
   * the bucket. That is impossible in the first switch.
   */
  private BackendSpec targetOf(LogSeal seal) throws IOException {
    BackendSpec current = directory.backend();
    RemoteLogManager log = environment.remoteLog(current);
    if (log == null || !current.name().equals(seal.successor().name())) {
      return seal.successor();
    }
    RemoteLogManager named = environment.remoteLog(seal.successor());
    boolean isCopy = named != null && !log.hasSameLocation(named);
    stores.require(current);
    return (isCopy || seal.generation() == 1) && seal.id().equals(log.id())
        ? current
        : seal.successor();
  }

  /**
   * Creates the new log if it belongs in an object store. Concurrent uploads are safe but slow, so
   * the upload is left to the healthy replica with the lowest name, unless that takes too long.
   *
   * @return false if another replica is still creating the log
   */
  private boolean createRemoteLog(
      LogSeal seal, BackendSpec target, SnapshotRef snapshot, long sealedNanos) throws IOException {
    RemoteLogManager log = environment.remoteLog(target);
    if (log == null
        || snapshot.slot() > seal.slot()
        || peers.statuses().values().stream()
            .anyMatch(peer -> peer.generation() >= seal.generation())) {
      return true;
    }
    stores.require(target);
    // An outdated configuration may list a former member, at whose address another replica answers.
    long preferred =
        peers.statuses().headMap(self).entrySet().stream()
            .filter(peer -> seal.members().has(peer.getKey()))
            .map(Map.Entry::getValue)
            .filter(peer ->
                isReadyToSwitch(peer) && seal.equals(peer.seal()) && peer.problem().isEmpty())
            .count();
    // A replica whose disk hangs reports no problem.
    if (sealedNanos
        < preferred * (CREATE_WAIT_NANOS + snapshot.sizeBytes() * CREATE_NANOS_PER_BYTE)) {
      return false;
    }
    log.create(
        seal.id(),
        seal.epochFloor(),
        List.of(self), // This replica is known to be running, so it becomes the first leader.
        snapshot,
        out -> environment.snapshots().copy(snapshot, out));
    return true;
  }

  /** Looks for a peer that has switched without this replica, and fetches its state. */
  private void followPeers(@Nullable Replica replica, long nowNanos) throws IOException {
    if (download == null) {
      peers.poll(
          owner.identity(),
          nowNanos,
          SLOW_POLL_NANOS,
          replica == null ? 0 : replica.components().transport().congestionNanos(),
          () -> replica == null ? 0 : replica.components().host().reservePoll());
      // Further responses may confirm the switch, which avoids a wait for an unavailable bucket.
      if (replica != null || !directory.usesObjectStore() || peers.hasPolledAll()) {
        chooseSource(replica);
      }
    }
    SnapshotFetcher fetcher = download;
    if (fetcher != null && fetcher.advance(nowNanos)) {
      download = null;
      wake.run();
    }
  }

  /** Follows a peer of this group that is ahead, or else returns to the bucket. */
  private void chooseSource(@Nullable Replica replica) throws IOException {
    List<Map.Entry<NodeId, BackendSwitchStatus>> ahead =
        peers.statuses().entrySet().stream()
            .filter(peer -> isAhead(peer.getValue()))
            .sorted(Comparator.comparingInt(peer -> -peer.getValue().generation()))
            .toList();
    var check = new MissedSwitchCheck(config, owner, environment, directory, stores, peers);
    for (int i = 0; i < ahead.size(); i++) {
      Map.Entry<NodeId, BackendSwitchStatus> peer = ahead.get((failures + i) % ahead.size());
      LogSeal seal = offeredSeal(peer.getValue());
      if (accepted.contains(seal.id()) || check.allowsFollowing(peer.getValue().report(), seal)) {
        accepted.add(seal.id());
        // A busy peer has already deleted the snapshot that it reported before a pause.
        if (failures == 0 || peers.wasPolledSince(peer.getKey(), retryNanos)) {
          follow(replica, peer.getKey(), peer.getValue());
        }
        return;
      }
    }
    if (owner.state() == LifecycleState.SWITCHING && check.hasLiveLog()) {
      owner.resumeStoredBackend(); // If the log was sealed since, the replica will find the seal.
    } else {
      check.throwIfUndecided();
    }
  }

  /** Returns true if the peer has a snapshot from which a later backend can start. */
  private boolean isAhead(BackendSwitchStatus peer) {
    SnapshotRef snapshot = peer.snapshot();
    return peer.generation() > directory.generation()
        && peer.identity().isKnown()
        && !peer.members().members().isEmpty()
        && !peer.isSupersededBy(peers.statuses().values())
        && snapshot != null
        && LogSeal.generationOf(LogSeal.of(snapshot)) == peer.generation();
  }

  /** Differs from {@link BackendSwitchStatus#seal} if the peer has applied a further seal. */
  private static LogSeal offeredSeal(BackendSwitchStatus peer) {
    return Objects.requireNonNull(LogSeal.of(Objects.requireNonNull(peer.snapshot())));
  }

  private void follow(@Nullable Replica replica, NodeId peer, BackendSwitchStatus status)
      throws IOException {
    SnapshotRef snapshot = Objects.requireNonNull(status.snapshot());
    LogSeal seal = offeredSeal(status);
    followed = status.report().history();
    if (replica != null && !directory.usesObjectStore()) {
      Membership members = replica.components().storage().members();
      boolean heldName = members.heldNameBy(seal.slot());
      boolean remote = environment.remoteLog(status.backend()) != null;
      boolean empty = replica.lastSlot() == 0 && directory.newestSnapshot() == null;
      // An object store admits any replica, and lists only those that are running.
      boolean listed = status.members().has(self) || (remote && seal.members().has(self));
      if (!listed && (heldName || members.isReplacement())) {
        replica.halt(
            StopReason.REMOVED,
            "this replica was removed from the group, which has switched to "
                + status.backend().name()
                + " (reported by "
                + peer
                + "). To add it again, start it with an empty data directory and --join");
        return;
      }
      if (!heldName && !remote && empty) {
        // The replica cannot be elected, so it can wait for the new leader to send the state.
        switchTo(seal, status.backend(), null);
        return;
      }
    }
    if (problem.isEmpty()) {
      LOG.info(
          "the group has switched to {}; downloading {} from {}",
          status.backend().name(),
          snapshot,
          peer);
    }

    download = new SnapshotFetcher(environment, self, peer, snapshot, wake);
    RemoteLogManager oldLog = environment.remoteLog(directory.backend());
    if (replica != null && replica.haltReason() == null && oldLog != null && !oldLogChecked) {
      oldLogChecked = worker.offer(() -> stopIfLogIsGone(replica, oldLog));
    }
  }

  /**
   * Stops the old backend if its bucket has been emptied. Otherwise that backend would report the
   * missing log as data loss and halt the replica in the middle of the download.
   */
  private static void stopIfLogIsGone(Replica replica, RemoteLogManager oldLog) {
    try {
      if (oldLog.id() == null) {
        replica.halt(
            StopReason.SWITCH_MISSED,
            "the group has switched backends and its old log was deleted. This replica will rejoin"
                + " after it has downloaded a snapshot from a peer");
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("cannot check whether the old log still exists", e);
    }
  }

  private void switchTo(LogSeal seal, BackendSpec target, @Nullable SnapshotRef snapshot)
      throws IOException {
    GroupHistory own = owner.members().membership().history();
    GroupHistory history = own.id().isKnown() || followed == null ? own : followed;
    BackendMetadata plan = directory.plan(seal, target, snapshot, history);
    followed = null;
    sealedAtNanos = NOT_SET;
    leaderLostAtNanos = NOT_SET;
    problem = "";
    peers.reset();
    owner.switchTo(plan, snapshot, wasLeader);
    wasLeader = false;

    accepted.clear();
    oldLogChecked = false;
    wake.run();
  }

  /** Deletes the old log from its object store on the leader. Followers record the outcome. */
  private long deleteOldLog(Replica replica, long nowNanos) {
    BackendMetadata record = directory.record();
    if (record == null || record.oldLogDeleted()) {
      return Long.MAX_VALUE;
    }
    LogSeal seal = record.seal();
    peers.poll(owner.identity(), nowNanos, SLOW_POLL_NANOS);
    if (cleaner.isDone(seal)
        || peers.inGeneration(seal.generation()).anyMatch(peer -> peer.phase() == Phase.ACTIVE)) {
      owner.markOldLogDeleted(record);
      return Long.MAX_VALUE;
    }
    // A committed entry after the seal proves that the new backend has stored the whole state.
    boolean hasCommitted =
        replica.role().role() == Role.LEADER && replica.appliedSlot() > seal.slot();
    if (!hasCommitted) {
      cleaner.stopWaiting();
    } else if (!cleaner.awaitsQuorum(seal, node -> hasSwitched(node, seal), nowNanos)) {
      cleaner.start(seal, owner.identity(), nowNanos);
    }
    return nowNanos + SLOW_POLL_NANOS;
  }

  private boolean hasSwitched(NodeId node, LogSeal seal) {
    BackendSwitchStatus status = peers.statuses().get(node);
    return node.equals(self) || (status != null && status.generation() >= seal.generation());
  }
}
