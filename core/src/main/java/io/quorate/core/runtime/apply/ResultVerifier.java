// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Actor;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.shared.ActorWaker;
import io.quorate.core.runtime.shared.HaltController;
import io.quorate.core.verify.AppliedPosition;
import io.quorate.core.verify.Divergence;
import io.quorate.core.verify.DivergenceErrorMessages;
import io.quorate.core.verify.MajorityResultChecker;
import io.quorate.core.verify.ReplayMismatch;
import io.quorate.core.verify.ReplayResultChecker;
import io.quorate.core.verify.ResultHashCheckpoint;
import io.quorate.core.verify.ResultHashHistory;
import io.quorate.core.verify.SnapshotComparator;
import io.quorate.core.verify.StateComparator;
import io.quorate.core.verify.StateHash;
import io.quorate.core.verify.StateHasher;
import io.quorate.core.verify.VerificationMessage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jctools.queues.atomic.MpscUnboundedAtomicArrayQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the {@link MajorityResultChecker} of one replica and acts on the outcome. The replica halts
 * if a majority has different results and a different state, and is suspended while a mismatch is
 * unresolved. A replica neither serves as the leader nor saves a snapshot until its state is
 * verified. All methods except {@link #turn} are thread-safe.
 */
public final class ResultVerifier implements Actor {
  private static final Logger LOG = ReplicaLogger.of(ResultVerifier.class);

  private static final long ROUND_DELAY_NANOS = 250_000_000;

  /**
   * The delay between a failed command and the next verification round. It is short because an
   * exception on one replica is the most common cause of divergence.
   */
  private static final long FAILURE_DELAY_NANOS = 20_000_000;

  /**
   * The number of unverified commands that triggers a verification round. It is small enough that
   * all replicas still have the hash of every command in the round.
   */
  private static final long ROUND_COMMANDS_MAX = ResultHashHistory.RECENT_COMMANDS / 4;

  /**
   * How long a result mismatch may remain unresolved before the replica stops serving clients. A
   * response from another voter usually resolves the mismatch sooner.
   */
  private static final long SUSPEND_AFTER_NANOS = 1_000_000_000;

  /** Bounds the wait for silent peers, because each new connection restarts their own timeout. */
  private static final long WAIT_NANOS_MAX = 4_000_000_000L;

  /** How long a new leader keeps the group waiting for a comparison while it is not hashing. */
  private static final long IDLE_LEADER_NANOS = 10_000_000_000L;

  /** How long a replica whose replay differs waits for a peer with which to compare its state. */
  private static final long REPLAY_PEER_TIMEOUT_NANOS = 10_000_000_000L;

  // After a round that compared states, the next one waits for a multiple of its duration. This
  // bounds the cost for a state machine whose results always differ.
  private static final int BACKOFF_FACTOR = 10;
  private static final long BACKOFF_MIN_NANOS = 1_000_000_000;
  private static final long BACKOFF_MAX_NANOS = 600_000_000_000L;

  private static final long NEVER = Long.MAX_VALUE;

  /**
   * The configuration and dependencies of the verifier.
   *
   * @param pacer returns by how many nanoseconds to postpone a routine round
   * @param membersRegister whether the members register in an object store
   */
  public record Setup(
      LongSupplier pacer,
      BooleanSupplier congested,
      NodeId self,
      boolean enabled,
      boolean membersRegister,
      ResultHashFile file,
      Supplier<Configuration> voters,
      BiConsumer<NodeId, VerificationMessage> send) {}

  private final Setup setup;
  private final int version;
  private final ResultHashHistory history;
  private final ReplayResultChecker replay;
  private final MajorityResultChecker checker;
  private final StateHasher hasher;
  private final StateComparator comparator;
  private final SnapshotComparator snapshots;
  private final ResultSaver saver;
  final MismatchReporter reporter = new MismatchReporter();
  private final Supplier<RoleChange> role;
  private final HaltController halt;
  private final Runnable onChange;

  /** Tasks submitted by other threads. Each task is called with the current time. */
  private final MpscUnboundedAtomicArrayQueue<LongConsumer> inbox =
      new MpscUnboundedAtomicArrayQueue<>(16);

  public final ActorWaker waker = new ActorWaker();
  private volatile long verifiedIndex;
  private volatile long allowedIndex;
  private volatile @Nullable String mismatchMessage;
  private volatile @Nullable String suspensionReason;
  private volatile boolean comparing;
  private final AtomicReference<@Nullable ReplayMismatch> replayMismatch = new AtomicReference<>();

  /** The index up to which the state is known to be correct, whatever the results were. */
  private volatile long toleratedIndex;

  /**
   * The index of the last command that was logged before this replica most recently became the
   * leader.
   */
  private volatile long inheritedIndex = NEVER;

  /** Whether this replica has served no client since it most recently became the leader. */
  private volatile boolean leaderWaits;

  // The apply loop wakes the verifier when it reaches either wakeSlot or wakeIndex.
  private volatile long wakeSlot = NEVER;
  private volatile long wakeIndex;
  private volatile boolean failureSeen;

  // Accessed only in the verifier's turns.
  private long requestedIndex;
  private long unverifiedSinceNanos = NEVER;
  private long pacedNanos = NEVER;
  private long waitingSinceNanos = NEVER;
  private long suspendNanos = NEVER;
  private long backoffUntilNanos = Long.MIN_VALUE;
  private long comparingSinceNanos = NEVER;
  private long idleSinceNanos = NEVER;
  private long replayHaltNanos = NEVER;
  private @Nullable ReplayMismatch resolving;
  private boolean returnedMismatchedResult;

  /**
   * Creates the verifier of a replica that has restored its snapshot.
   *
   * @param onChange wakes the components that wait for verification
   */
  public ResultVerifier(
      Setup setup,
      int version,
      ResultHashHistory history,
      Supplier<RoleChange> role,
      HaltController halt,
      Runnable onChange) {
    this.setup = setup;
    this.version = version;
    this.history = history;
    ResultHashCheckpoint saved = setup.enabled ? setup.file.load() : null;
    this.replay = new ReplayResultChecker(history, saved, version);
    this.hasher =
        new StateHasher(
            history,
            saved == null ? StateHash.NONE : saved.confirmedState(),
            e -> LOG.warn("cannot capture the state for a comparison: {}", e.toString()));
    this.comparator = new StateComparator(hasher, setup.send);
    this.snapshots = new SnapshotComparator(setup.self, version, hasher, setup.send);
    this.saver = new ResultSaver(setup.file, history, hasher, version);
    this.checker = new MajorityResultChecker(setup.self, version, history, setup.send);
    this.role = role;
    this.halt = halt;
    this.onChange = onChange;
  }

  public boolean isEnabled() {
    return setup.enabled;
  }

  ReplayResultChecker replay() {
    return replay;
  }

  public StateHasher hasher() {
    return hasher;
  }

  /** Returns true while states are being compared to resolve a mismatch. */
  boolean isComparing() {
    return comparing;
  }

  /** Returns the index up to which result hashes in the log need not be reproduced. */
  long toleratedIndex() {
    return Math.max(toleratedIndex, replay.verifiedIndex());
  }

  /** Suspends the replica until its state is confirmed, or ends that suspension if null. */
  void setReplayMismatch(@Nullable ReplayMismatch mismatch) {
    if (replayMismatch.getAndSet(mismatch) != null || mismatch != null) {
      wake();
    }
  }

  private @Nullable Divergence replayDifference() {
    // Read in this order, because the apply loop sets the mismatch before it ends the check.
    Divergence found = replay.difference();
    ReplayMismatch mismatch = replayMismatch.get();
    return mismatch == null ? found : mismatch.difference();
  }

  boolean hasMismatch() {
    return mismatchMessage != null || replayDifference() != null;
  }

  private boolean isReplayVerified() {
    return !replay.isPending() && replayMismatch.get() == null;
  }

  public int version() {
    return version;
  }

  /** Returns the index up to which a majority has confirmed this replica's command results. */
  public long verifiedIndex() {
    return verifiedIndex;
  }

  /** Returns a warning if this replica's state may have diverged, otherwise null. */
  @Nullable String divergenceWarning() {
    Divergence replayed = replayDifference();
    return replayed == null ? mismatchMessage : DivergenceErrorMessages.ofReplay(replayed);
  }

  /** Returns why this replica is suspended from serving clients, or null if it is not. */
  public @Nullable String suspensionReason() {
    return replayDifference() == null ? suspensionReason : divergenceWarning();
  }

  /**
   * Returns true if this replica may serve as the leader, or save a snapshot, with its state at the
   * given index. This is allowed if a majority has the same results, or if too few voters respond
   * and none of them disagrees. Otherwise this method starts verification, and the caller is woken
   * when it completes.
   */
  public boolean allows(long index) {
    if (isAllowed(index)) {
      return true;
    }
    submit(nowNanos -> {
      requestedIndex = Math.max(requestedIndex, index);
      if (isAllowed(index)) {
        // Verification finished before this request was processed, so wake the caller now.
        onChange.run();
      }
    });
    return false;
  }

  /**
   * Returns true if the state at this index is verified, like {@link #allows}. A new leader calls
   * this with the last index that precedes its own entries.
   */
  boolean allowsLeading(long index) {
    inheritedIndex = index;
    boolean allowed = allows(index);
    leaderWaits = !allowed;
    return allowed;
  }

  private boolean isAllowed(long index) {
    return !setup.enabled || (index <= allowedIndex && divergenceWarning() == null);
  }

  /**
   * Verifies and saves all results now, before an orderly shutdown.
   *
   * @param hashTimeout how long to wait for a running snapshot and for the hash of the state
   * @param callback a callback that receives the results that other replicas must reproduce, or
   *     null if there are none
   */
  public void flush(Duration hashTimeout, Consumer<@Nullable ResultHashCheckpoint> callback) {
    if (!setup.enabled || halt.isHalted()) {
      callback.accept(null);
      return;
    }
    submit(nowNanos -> {
      requestedIndex = history.last().index();
      // An isolated S3 leader confirms its own results. They must not halt the other members.
      saver.startFlush(
          hashTimeout,
          record ->
              callback.accept(
                  record == null || isOnlyVoter() ? record : checker.confirmedByPeers(record)));
    });
  }

  /** Returns true if a hash is running, or has delayed the last {@link #flush}. */
  public boolean isDelayedByHash() {
    return hasher.isRunning() || saver.hashWasSlow();
  }

  private boolean isOnlyVoter() {
    return setup.voters.get().voters().stream().allMatch(setup.self::equals);
  }

  /**
   * Declares the state of this suspended replica correct, on an operator's request.
   *
   * @throws IllegalArgumentException if the replica is not suspended for its results
   */
  public void accept(LongConsumer onAccepted) {
    if (suspensionReason() == null || replay.isPending()) {
      throw new IllegalArgumentException(
          setup.self + " has no disputed results to accept. Check 'quorate status'");
    }
    submit(nowNanos -> {
      replayMismatch.set(null);
      checker.overrulePeers();
      tolerateThrough(checker.confirmedIndex());
      setup.file.save(ResultHashCheckpoint.of(history, history.last(), version));
      LOG.warn("an operator accepted the state of this replica after command {}", toleratedIndex);
      onAccepted.accept(toleratedIndex);
    });
  }

  public void onConnected(NodeId peer, boolean verifiesResults) {
    submit(nowNanos -> {
      checker.onConnected(peer, verifiesResults);
      comparator.onConnected(peer);
      snapshots.onConnected(peer);
    });
  }

  public void onDisconnected(NodeId peer) {
    submit(nowNanos -> {
      checker.onDisconnected(peer);
      comparator.onDisconnected(peer);
      snapshots.onDisconnected(peer);
    });
  }

  public void receive(NodeId from, VerificationMessage message) {
    submit(nowNanos -> {
      checker.receive(from, message, nowNanos);
      comparator.receive(from, message, isReplayVerified(), nowNanos);
      snapshots.receive(from, message, nowNanos);
    });
  }

  /** Reports a snapshot that was written, installed or restored. */
  void onSnapshot(SnapshotRef snapshot) {
    submit(nowNanos -> snapshots.onSnapshot(snapshot));
  }

  /** Returns a warning if the state differs from the leader's despite equal results, or null. */
  public @Nullable String stateWarning() {
    NodeId leader = snapshots.differsFrom();
    return leader == null ? null : DivergenceErrorMessages.ofState(leader);
  }

  /**
   * Reports progress of the apply loop.
   *
   * @param anyFailed whether a command has failed since the last report
   */
  public void onApplied(long slot, long index, boolean anyFailed) {
    boolean firstFailure = anyFailed && !failureSeen;
    if (firstFailure) {
      failureSeen = true;
    }
    if (firstFailure || slot >= wakeSlot || index >= wakeIndex) {
      wake();
    }
  }

  public void wake() {
    waker.wake();
  }

  private void submit(LongConsumer task) {
    if (setup.enabled && !halt.isHalted()) {
      inbox.add(task);
      wake();
    }
  }

  @Override
  public long turn(Now now) {
    long nowNanos = now.monotonicNanos();
    for (LongConsumer task = inbox.poll(); task != null; task = inbox.poll()) {
      task.accept(nowNanos);
    }
    // Do not compare results with peers until the replayed results match those saved before the
    // restart, because the local results may be wrong.
    if (halt.isHalted() || replay.isPending()) {
      saver.finishFlush(null);
      wakeIndex = 0;
      return halt.isHalted() || replay.isPending() ? NEVER : nowNanos;
    }
    ReplayMismatch mismatch = replayMismatch.get();
    long due = mismatch == null ? verify(nowNanos) : resolve(mismatch, nowNanos);
    due = Math.min(due, compareSnapshots(nowNanos));
    return Math.min(due, comparator.turn(isReplayVerified(), nowNanos));
  }

  private long compareSnapshots(long nowNanos) {
    boolean differed = snapshots.differsFrom() != null;
    // Disputed results lead to a comparison of their own.
    long due = snapshots.turn(hasMismatch() ? null : role.get().leader(), nowNanos);
    if (!differed && snapshots.differsFrom() != null) {
      LOG.warn("{}", stateWarning());
    }
    return due;
  }

  /**
   * Returns the replicas that count towards the majority. With an object store, these are only the
   * reachable ones, because such a group can run with a single replica and stopped replicas remain
   * registered as members.
   */
  private Configuration countedVoters() {
    return setup.membersRegister ? checker.reachable() : setup.voters.get();
  }

  private long resolve(ReplayMismatch mismatch, long nowNanos) {
    saver.finishFlush(null);
    wakeIndex = NEVER;
    wakeSlot = NEVER;
    if (!mismatch.equals(resolving)) {
      // Earlier comparisons do not cover this mismatch.
      resolving = mismatch;
      comparator.reset();
      replayHaltNanos = nowNanos + REPLAY_PEER_TIMEOUT_NANOS;
    }
    // A leader has replayed its whole log and knows all voters.
    boolean alone = inheritedIndex != NEVER && isOnlyVoter();
    StateComparator.Outcome outcome =
        mismatch.evaluate(
            setup.self,
            countedVoters(),
            List.copyOf(checker.reachable().voters()),
            hasher,
            comparator,
            nowNanos);
    comparing = true;
    if (outcome == StateComparator.Outcome.EQUAL) {
      reporter.add(mismatch.difference(), nowNanos);
      replayMismatch.compareAndSet(mismatch, null);
      tolerateThrough(mismatch.expected().coveredIndex());
      return nowNanos;
    }
    if (outcome == StateComparator.Outcome.PENDING) {
      return NEVER;
    }
    if (outcome == StateComparator.Outcome.OVERDUE && !alone && nowNanos < replayHaltNanos) {
      return replayHaltNanos;
    }
    // Record how far the replay got, so that 'admin accept' covers all of it.
    setup.file.save(mismatch.expected().extendedTo(history.last()));
    halt.stop(StopReason.DIVERGED, DivergenceErrorMessages.ofReplay(mismatch.difference()));
    onChange.run();
    return NEVER;
  }

  private void tolerateThrough(long index) {
    checker.assumeCorrect(index);
    saver.keepPrivate(index);
    toleratedIndex = Math.max(toleratedIndex, index);
    onChange.run();
  }

  private long verify(long nowNanos) {
    checker.assumeCorrect(replay.verifiedIndex());
    wakeSlot = checker.answerRequests();
    if (roundDueNanos(nowNanos) <= nowNanos) {
      boolean routine = !failureSeen && requestedIndex <= checker.confirmedIndex();
      failureSeen = false;
      pacedNanos = NEVER;
      unverifiedSinceNanos = NEVER;
      checker.startRound();
      if (routine) {
        checker.askMajorityFirst(nowNanos);
      }
      comparator.reset();
    }
    handleVerdict(evaluate(nowNanos), nowNanos);
    // Do not persist results after an unresolved mismatch. They may be wrong, and would fail the
    // replay check once the state machine is fixed.
    long due =
        saver.turn(
            checker.hadUnresolvedMismatch() || halt.isHalted() ? null : checker.confirmed(),
            requestedIndex <= allowedIndex || (mismatchMessage != null && !comparing),
            nowNanos);
    due = Math.min(due, Math.min(checker.deadlineNanos(), roundDueNanos(nowNanos)));
    long commands = unverifiedSinceNanos == NEVER ? 1 : ROUND_COMMANDS_MAX;
    boolean backingOff = unverifiedSinceNanos != NEVER && nowNanos < backoffUntilNanos;
    wakeIndex = checker.inRound() || backingOff ? NEVER : checker.confirmedIndex() + commands;
    // Check the progress again, because the apply loop may have passed wakeSlot or wakeIndex before
    // they were set, and would then not wake this actor.
    AppliedPosition last = history.last();
    if (last.slot() >= wakeSlot || last.index() >= wakeIndex) {
      return nowNanos;
    }
    return suspensionReason == null ? Math.min(due, suspendNanos) : due;
  }

  private MajorityResultChecker.Verdict evaluate(long nowNanos) {
    boolean wasInRound = checker.inRound();
    // In a congested process, retries lengthen the queue in which the first request still waits.
    boolean urgent = requestedIndex > allowedIndex;
    checker.setCongested(!urgent && !setup.membersRegister && setup.congested.getAsBoolean());
    MajorityResultChecker.Verdict verdict =
        checker.evaluate(
            countedVoters(),
            role.get().role() == Role.LEADER,
            peer -> comparator.compare(peer, nowNanos),
            nowNanos);
    if (!checker.inRound()) {
      comparator.reset();
      Divergence tolerated = checker.tolerated();
      if (wasInRound && tolerated != null) {
        long tookNanos = nowNanos - Math.min(comparingSinceNanos, nowNanos);
        backoffUntilNanos =
            nowNanos + Math.clamp(BACKOFF_FACTOR * tookNanos, BACKOFF_MIN_NANOS, BACKOFF_MAX_NANOS);
        reporter.add(tolerated, nowNanos);
        tolerateThrough(checker.confirmedIndex());
      }
      reporter.forgetThrough(checker.confirmedIndex());
    }
    comparing = comparator.isBusy(nowNanos);
    comparingSinceNanos = comparing ? Math.min(comparingSinceNanos, nowNanos) : NEVER;
    return verdict;
  }

  private long roundDueNanos(long nowNanos) {
    long unverified = history.last().index() - checker.confirmedIndex();
    if (checker.inRound() || unverified <= 0) {
      unverifiedSinceNanos = NEVER;
      return NEVER;
    }
    unverifiedSinceNanos = Math.min(unverifiedSinceNanos, nowNanos);
    if (requestedIndex > checker.confirmedIndex()) {
      return nowNanos;
    }
    if (unverified >= ROUND_COMMANDS_MAX) {
      return Math.max(backoffUntilNanos, nowNanos);
    }
    long delayNanos = failureSeen ? FAILURE_DELAY_NANOS : ROUND_DELAY_NANOS;
    long dueNanos = Math.max(backoffUntilNanos, unverifiedSinceNanos + delayNanos);
    if (failureSeen || dueNanos > nowNanos) {
      return dueNanos;
    }
    // Only the time is due. Without pacing, such rounds would grow with the number of groups.
    if (pacedNanos == NEVER) {
      pacedNanos = nowNanos + setup.pacer.getAsLong();
    }
    return pacedNanos;
  }

  private void handleVerdict(MajorityResultChecker.Verdict verdict, long nowNanos) {
    if (verdict instanceof MajorityResultChecker.Diverged outvoted) {
      mismatchMessage = DivergenceErrorMessages.of(outvoted);
      // Save the majority's results, because the peers may have discarded them by the time this
      // replica restarts.
      setup.file.save(checker.checkpointOf(outvoted));
      halt.stop(StopReason.DIVERGED, DivergenceErrorMessages.of(outvoted));
      onChange.run();
      return;
    }
    verifiedIndex = checker.confirmedIndex();
    long inherited = inheritedIndex;
    if (checker.peerConfirmedIndex() < inherited && inherited <= verifiedIndex) {
      // No peer has confirmed the results of the earlier leaders' commands, so they may be wrong.
      saver.keepPrivate(inherited);
    }
    boolean wasDisputed = mismatchMessage != null;
    boolean wasWaitedFor = requestedIndex > allowedIndex;
    long before = allowedIndex;
    mismatchMessage =
        verdict instanceof MajorityResultChecker.UnresolvedMismatch mismatch
            ? describeMismatch(mismatch)
            : null;
    boolean waiting = wasWaitedFor && verdict instanceof MajorityResultChecker.Waiting;
    boolean overdue = waiting && waitingSinceNanos <= nowNanos - WAIT_NANOS_MAX;
    waitingSinceNanos = waiting && !overdue ? Math.min(waitingSinceNanos, nowNanos) : NEVER;
    long unverifiable =
        overdue || verdict instanceof MajorityResultChecker.NoMajority ? requestedIndex : 0;
    allowedIndex = Math.max(before, Math.max(verifiedIndex, unverifiable));
    boolean idle = mismatchMessage != null && isIdleLeader();
    idleSinceNanos = idle ? Math.min(idleSinceNanos, nowNanos) : NEVER;
    if (mismatchMessage == null) {
      suspendNanos = NEVER;
      suspensionReason = null;
    } else if (!wasDisputed || (comparing && idleSinceNanos > nowNanos - IDLE_LEADER_NANOS)) {
      suspendNanos = nowNanos + SUSPEND_AFTER_NANOS;
    } else if (nowNanos >= suspendNanos && suspensionReason == null) {
      LOG.error("this replica is rejecting client requests: {}", mismatchMessage);
      suspensionReason = mismatchMessage;
      onChange.run();
    }
    if (mismatchMessage == null && (wasDisputed || (wasWaitedFor && allowedIndex > before))) {
      onChange.run();
    }
  }

  /**
   * Returns true if this new leader waits for a snapshot thread, its own or a peer's, that may be
   * busy or hung. Its own running hash gets more time, because the next leader might need one as
   * well.
   */
  private boolean isIdleLeader() {
    return leaderWaits && role.get().role() == Role.LEADER && !hasher.isRunning();
  }

  private String describeMismatch(MajorityResultChecker.UnresolvedMismatch mismatch) {
    // Check the role only when the mismatch is first seen, because a suspended leader steps down.
    if (mismatchMessage == null) {
      returnedMismatchedResult =
          role.get().role() == Role.LEADER && inheritedIndex < mismatch.difference().through();
    }
    return DivergenceErrorMessages.of(mismatch, returnedMismatchedResult);
  }
}
