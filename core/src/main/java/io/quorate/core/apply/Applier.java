// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.GroupId;
import io.quorate.api.cbor.LayoutObserver;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.check.Check;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.events.EventRingBuffer;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.log.RecoveryStartPosition;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.outbox.Outbox;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.session.SessionTable;
import io.quorate.core.snapshot.CorruptSnapshot;
import io.quorate.core.snapshot.SnapshotHeader;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.core.snapshot.SnapshotMismatchException;
import io.quorate.core.snapshot.SnapshotSection;
import io.quorate.core.verify.AppliedPosition;
import io.quorate.core.verify.ResultHashCheckpoint;
import io.quorate.core.verify.ResultHashHistory;
import io.quorate.core.verify.StateDigest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed entries to the replicated state: the session table, timers, side effects and
 * the user's state machine. The same entries produce the same state on every replica.
 *
 * <p>This class is synchronous and confined to one thread at a time. Only a {@link
 * CapturedSnapshot} may be used concurrently. It writes nothing to disk, because the log has
 * already made the entries durable.
 *
 * <p>Invariants: the entry at {@link #appliedSlot()} has the hash {@link #appliedHash()}; {@link
 * #appliedIndex()} counts all records up to that entry, including rejected ones, and jumps at a
 * disaster recovery ({@link RecoveryStartPosition}).
 *
 * <p>The state may be inconsistent after {@link FatalApplyException}, an {@link
 * InvariantViolation}, or a {@link #restore} that fails in the state machine. Applying, querying
 * and capturing then throw until a restore succeeds.
 */
public final class Applier {
  /** The result of looking up a retried command. */
  public enum RetryStatus {
    /** The command was already executed, and its original response was sent again. */
    ANSWERED,
    /** The command has not been executed in the entries applied so far. */
    UNKNOWN,
    /** The retry cannot be answered locally and must be appended to the log. */
    TO_BE_LOGGED
  }

  private final GroupId group;
  private final StateMachine stateMachine;
  private final SessionLimits limits;
  private final CommandExecutor commands;
  private final boolean autoUpgrade;
  private final StateMachineInvoker invoker;
  private final ResultHashHistory history = new ResultHashHistory();

  /** Hashes command results, or null if result verification is disabled. */
  private final @Nullable ResultHasher hasher;

  private final EventRingBuffer events;
  private SnapshotCalls.Monitor snapshotMonitor = SnapshotCalls.Monitor.NONE;
  private long appliedSlot;
  private long appliedEpoch;
  private ChainHash appliedHash = ChainHash.ROOT;
  private long appliedIndex;
  private long timeFloorNanos = Long.MIN_VALUE;
  private boolean inconsistent;

  /** Creates the initial state with the default options. */
  public Applier(GroupId group, StateMachine stateMachine, SessionLimits limits) {
    this(group, stateMachine, limits, ApplyOptions.DEFAULT);
  }

  /** Creates the initial state with the given options. */
  public Applier(
      GroupId group, StateMachine stateMachine, SessionLimits limits, ApplyOptions options) {
    this.autoUpgrade = options.autoUpgrade();
    this.invoker =
        new StateMachineInvoker(stateMachine, limits.resultBytesMax(), options.skipped());
    this.hasher = options.verifyResults() ? new ResultHasher(history, invoker) : null;
    this.group = group;
    this.stateMachine = stateMachine;
    this.limits = limits;
    this.events = new EventRingBuffer(options.events());
    this.commands =
        new CommandExecutor(group, invoker, new MachineGuard(stateMachine), limits, events, hasher);
  }

  /** Receives exactly one response for each command of an entry, in order. */
  public interface ReplyHandler {
    /**
     * Reports the result of a command.
     *
     * @param ordinal the position of the command in the entry, starting at 0
     * @param index the index of the command, or of its first execution if it is a duplicate
     * @param epoch the epoch of that execution
     */
    void onResult(int ordinal, long index, long epoch, byte[] result);

    /** Reports that the command at the given position in the entry failed or was rejected. */
    void onRejected(int ordinal, Refusal refusal);
  }

  /** Observes the execution of session commands. Duplicates are not reported. */
  public interface ExecutionListener {
    /** Called before the state machine executes a command. */
    void beforeExecute(Nonce nonce, long session, long sequence);

    /** Called after the state machine returns or throws. */
    void afterExecute(long index, long epoch, boolean failed);
  }

  /** Returns the last applied slot, initially 0. */
  public long appliedSlot() {
    return appliedSlot;
  }

  /** Returns the epoch of the entry at {@link #appliedSlot()}. */
  public long appliedEpoch() {
    return appliedEpoch;
  }

  /** Returns the chain hash of the entry at {@link #appliedSlot()}. */
  public ChainHash appliedHash() {
    return appliedHash;
  }

  /** Returns the index of the last applied command, initially 0. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** Returns the minimum consensus time that the next entry may have. */
  public long timeFloorNanos() {
    return timeFloorNanos;
  }

  /**
   * Returns the body of the last applied configuration entry, or an empty array. Do not modify it.
   */
  public byte[] configuration() {
    return seal().configuration();
  }

  /**
   * Returns the seal state, which records whether a backend switch has closed the log to further
   * commands. Thread-safe.
   */
  public LogSealTracker seal() {
    return commands.seal;
  }

  /**
   * Prepares to apply entries from a backend. {@code generation} is the number of backend switches
   * that preceded that backend.
   */
  public void startGeneration(int generation) {
    seal().startGeneration(generation);
    if (appliedSlot > 0) {
      history.restart(
          new AppliedPosition(
              appliedSlot, appliedEpoch, appliedHash, appliedIndex, StateDigest.NONE));
    }
  }

  /**
   * Returns the pending timers and side effects. They must not be read while an entry is being
   * applied.
   */
  public Outbox outbox() {
    return commands.outbox;
  }

  /** Returns the retained events, which may differ between replicas. */
  public EventRingBuffer events() {
    return events;
  }

  /** Returns the session table. It must not be read while an entry is being applied. */
  public SessionTable sessions() {
    return commands.sessions;
  }

  /** Returns how many duplicate commands this instance has answered without executing them. */
  public long duplicateCount() {
    return commands.duplicateCount;
  }

  /**
   * Returns the number of commands that have failed in the state machine since this applier was
   * created.
   */
  public long failureCount() {
    return invoker.failureCount();
  }

  /** Sets the listener for failures of the state machine, which are ignored by default. */
  public void setFailureListener(FailureListener listener) {
    invoker.setListener(listener);
  }

  /** Sets the observer of the state machine's snapshot code. */
  public void setSnapshotMonitor(SnapshotCalls.Monitor monitor) {
    snapshotMonitor = monitor;
  }

  /** Sets the replica that {@link CallingReplica#current} returns inside the state machine. */
  public void setReplica(CallingReplica replica) {
    invoker.setReplica(replica);
  }

  /** Returns the argument of {@link #setReplica}, or null. */
  public @Nullable CallingReplica replica() {
    return invoker.replica();
  }

  /**
   * Sets the definition of {@code RocksState.digest()} for commands that record none. The default
   * is {@link RocksDigest#CONTENTS}. With {@link RocksDigest#AUTO}, such a call is fatal.
   */
  public void assumeRocksDigest(RocksDigest definition) {
    commands.rocksDigest.assume(definition);
  }

  /** Returns true if the last applied entry requests a snapshot. */
  public boolean isCheckpointRequested() {
    return commands.checkpointRequested;
  }

  /**
   * Returns true if the last applied entry contained only internal commands (result digests and
   * checkpoint requests).
   */
  public boolean wasInternal() {
    return commands.onlyInternal;
  }

  /** Returns the active feature level and the members' directories. */
  public ControlState control() {
    return commands.control;
  }

  /** Returns the guard against a state machine that does not match the stored data. */
  public MachineGuard guard() {
    return commands.guard;
  }

  /** Returns the active version of the state machine. */
  public int version() {
    return sessions().version();
  }

  /** Returns the history of result hashes, which stays empty if result verification is disabled. */
  public ResultHashHistory history() {
    return history;
  }

  /**
   * Returns the result hashes that were recorded in the last applied entry, or null if it has none.
   * Hashes are logged only after a majority has confirmed them.
   */
  public @Nullable ResultHashCheckpoint loggedResults() {
    return commands.loggedResults;
  }

  /**
   * Returns an id for the state machine call in progress: the command's index while a command runs,
   * a negative number while a query runs, or 0 if the state machine is idle. Thread-safe.
   */
  public long currentCallId() {
    return invoker.currentCallId();
  }

  /**
   * Runs a state machine call that is neither a command nor a query. {@link #currentCallId} reports
   * the call as a query, so that the watchdog can detect if it hangs.
   */
  public void runWithWatchdog(Runnable call) {
    invoker.runWithWatchdog(call);
  }

  /** Returns the error message for a command that requires an epoch other than the current one. */
  public static String epochMismatchMessage(long requiredEpoch, long epoch) {
    return "the command requires epoch " + requiredEpoch + ", but the current epoch is " + epoch;
  }

  /**
   * Applies the next entry.
   *
   * @param replies receives the responses, or null if no caller is waiting on this replica
   * @throws InvariantViolation if the entry is out of order or damaged
   * @throws FatalApplyException if the state machine cannot apply one of the commands
   */
  public void apply(Entry entry, @Nullable ReplyHandler replies) {
    apply(entry, replies, null);
  }

  /** Applies the next entry, and reports its commands to the listener if there is one. */
  public void apply(
      Entry entry, @Nullable ReplyHandler replies, @Nullable ExecutionListener listener) {
    checkConsistent();
    inconsistent = true;
    verify(entry);
    if (hasher != null) {
      hasher.begin(entry);
    }
    if (entry.firstIndex() != appliedIndex + 1) {
      // A forced recovery discarded the end of the log.
      events.markGap(entry.firstIndex() - 1);
    }
    events.expire(entry.timeNanos());
    commands.rocksDigest.enter(/* query= */ false);
    try {
      commands.apply(entry, replies, listener);
    } finally {
      commands.rocksDigest.exit();
    }
    switch (entry.kind()) {
      case COMMANDS -> {}
      case TAKEOVER -> sessions().renewAll(entry.timeNanos());
      case CONFIGURATION -> commands.configure(entry.body());
    }
    appliedSlot = entry.slot();
    appliedEpoch = entry.epoch();
    appliedHash = entry.hash();
    appliedIndex = entry.lastIndex();
    timeFloorNanos = entry.timeFloorNanos();
    if (hasher != null) {
      hasher.end(entry, commands.checkpointRequested);
    }
    inconsistent = false;
  }

  /**
   * Answers a retried session command if it was already executed. Only the leader may call it,
   * because a follower can have applied an entry that the leader's reads do not see yet.
   *
   * @param timeNanos the approximate consensus time
   */
  public RetryStatus answerRetry(
      long session, long sequence, long timeNanos, ReplySink sink, long tag) {
    checkConsistent();
    return commands.answerRetry(session, sequence, timeNanos, sink, tag);
  }

  /**
   * Queries the state machine.
   *
   * @throws QueryFailedException if the state machine throws
   */
  public byte[] query(byte[] query, QueryContext context) {
    return ((QueryResult.Answer) query(query, context, /* mayDetach= */ false)).bytes();
  }

  /** Like {@link #query(byte[], QueryContext)}, but may return the state machine's view instead. */
  public QueryResult query(byte[] query, QueryContext context, boolean mayDetach) {
    checkConsistent();
    commands.rocksDigest.enter(/* query= */ true);
    LayoutObserver outer = guard().held.enterQuery();
    try {
      return invoker.query(query, context, mayDetach, guard().held);
    } finally {
      LayoutObserver.exit(outer);
      commands.rocksDigest.exit();
    }
  }

  /**
   * Captures the current state. The cost is mainly that of {@link StateMachine#capture}.
   *
   * @throws SnapshotFailedException if the state cannot be captured; the applier remains usable
   */
  public CapturedSnapshot capture() {
    return capture(autoUpgrade);
  }

  /** Like {@link #capture()}, but can allow a snapshot version that is not active yet. */
  public CapturedSnapshot capture(boolean mayPreventRollback) {
    checkConsistent();
    SnapshotSource source;
    int format = SnapshotLoader.snapshotVersion(stateMachine, version(), mayPreventRollback);
    commands.rocksDigest.enterSnapshot(control().level());
    SnapshotRecords written = SnapshotRecords.forWriting();
    LayoutObserver outer = written.enter();
    try {
      source = snapshotCalls().capture();
    } finally {
      LayoutObserver.exit(outer);
      commands.rocksDigest.exit();
    }
    SnapshotHeader header =
        new SnapshotHeader(
            group,
            stateMachine.name(),
            format,
            appliedSlot,
            appliedEpoch,
            appliedHash,
            appliedIndex,
            timeFloorNanos,
            seal().encode());
    history.pin();
    return new CapturedSnapshot(
        header,
        sessions().snapshot(),
        control(),
        source,
        written,
        guard().capture(written),
        outbox().freeze(),
        events.snapshot());
  }

  /**
   * Replaces the whole state with a snapshot. Nothing changes until the header and the sessions are
   * verified.
   *
   * @throws CorruptSnapshot if the content is damaged or does not match {@code ref}
   * @throws SnapshotMismatchException if it belongs to another group or state machine, or to a
   *     newer release
   * @throws RestoreFailedException if the state machine cannot restore its state
   */
  public void restore(SnapshotRef ref, SnapshotInput snapshot) throws IOException {
    SnapshotHeader header = snapshot.header();
    SnapshotLoader.verifyOwner(header, group, stateMachine);
    header.verify(ref);
    EventRingBuffer restoredEvents = new EventRingBuffer(events.retention());
    SnapshotLoader.Tables restored = SnapshotLoader.readSessions(snapshot, limits, restoredEvents);
    SnapshotLoader.verifyVersion(restored.sessions(), stateMachine);
    long stateBytes = snapshot.stateBytes();
    inconsistent = true;
    SnapshotRecords read = SnapshotRecords.forRestoring();
    RestoreFailedException failure = null;
    commands.rocksDigest.enterSnapshot(restored.control().level());
    LayoutObserver outer = read.enter();
    try (InputStream section = snapshot.openSection(SnapshotSection.STATE)) {
      try {
        snapshotCalls().restore(section, stateBytes, header.version());
      } catch (RestoreFailedException e) {
        failure = e;
      }
    } finally {
      LayoutObserver.exit(outer);
      commands.rocksDigest.exit();
    }
    Outbox restoredOutbox = SnapshotLoader.readOutbox(snapshot);
    // A changed record explains a failure, and rules out the older snapshots too.
    guard().restore(MachineSection.read(snapshot), read);
    if (failure != null) {
      throw failure;
    }
    snapshot.finish();
    commands.restore(restored.sessions(), restored.control(), restoredOutbox);
    events.replaceWith(restoredEvents);
    history.restart(
        new AppliedPosition(
            header.slot(), header.epoch(), header.hash(), header.lastIndex(), StateDigest.NONE));
    appliedSlot = header.slot();
    appliedEpoch = header.epoch();
    appliedHash = header.hash();
    appliedIndex = header.lastIndex();
    timeFloorNanos = header.timeFloorNanos();
    seal().restore(ref);
    inconsistent = false;
  }

  /** Like {@link #restore(SnapshotRef, SnapshotInput)}, for a snapshot that fits in memory. */
  public void restore(SnapshotRef ref, InputStream in) throws IOException {
    byte[] bytes = in.readAllBytes();
    long stateBytes = SnapshotInput.measureState(() -> new ByteArrayInputStream(bytes));
    restore(ref, new SnapshotInput(new ByteArrayInputStream(bytes), stateBytes));
  }

  /** Captures the state for a comparison with another replica or an earlier run. */
  public SnapshotSource captureForComparison() {
    checkConsistent();
    return new ComparableState(invoker.digest(), outbox().freeze(), snapshotCalls().capture());
  }

  private SnapshotCalls snapshotCalls() {
    return new SnapshotCalls(stateMachine, snapshotMonitor, invoker.replica(), invoker.listener());
  }

  /** Describes a command and its type for a log message. */
  public String describe(LoggedCommand command) {
    return command.describe(command.type(stateMachine));
  }

  private void checkConsistent() {
    Check.that(
        !inconsistent,
        "the state after slot %s is inconsistent because an apply or restore failed",
        appliedSlot);
  }

  private void verify(Entry entry) {
    Check.that(
        entry.slot() == appliedSlot + 1,
        "entry %s does not follow slot %s, which is the last applied slot",
        entry,
        appliedSlot);
    Check.that(
        entry.parentHash().equals(appliedHash),
        "%s has a parent hash that differs from the last applied hash %s",
        entry,
        appliedHash);
    Check.that(
        entry.epoch() >= appliedEpoch,
        "epoch of %s is below the last applied epoch %s",
        entry,
        appliedEpoch);
    Check.that(
        entry.firstIndex() == appliedIndex + 1
            || RecoveryStartPosition.isRecoveryGap(appliedIndex, entry.firstIndex()),
        "entry %s does not follow index %s, which is the last applied index",
        entry,
        appliedIndex);
    Check.that(
        entry.timeNanos() >= timeFloorNanos,
        "consensus time of %s is earlier than the allowed minimum %s",
        entry,
        timeFloorNanos);
    try {
      entry.verifyBody();
    } catch (CorruptEntry e) {
      throw new InvariantViolation("cannot apply a corrupt entry: " + e.getMessage());
    }
  }
}
