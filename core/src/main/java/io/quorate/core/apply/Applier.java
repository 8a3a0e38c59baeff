// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.GroupId;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.check.Check;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.events.EventRing;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.log.Numbering;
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
import io.quorate.core.snapshot.SnapshotMismatch;
import io.quorate.core.snapshot.SnapshotSection;
import io.quorate.core.verify.Digest;
import io.quorate.core.verify.Position;
import io.quorate.core.verify.ResultHistory;
import io.quorate.core.verify.ResultRecord;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of one group on one replica: session table, timers, effects and the user's
 * state machine, moved forward by committed entries alone. Same entries, same state, whatever the
 * replica.
 *
 * <p>Confined to one thread at a time, and synchronous; only a {@link Capture} is used beside it.
 * What is applied was made durable before, by the log; nothing here is written to disk.
 *
 * <p>Invariants: the entry at {@link #appliedSlot()} has H = {@link #appliedHash()}; {@link
 * #appliedIndex()} counts the records of all entries up to it, refused ones included, and jumps
 * where the group was recovered ({@link Numbering}).
 *
 * <p>After {@link CannotApply}, an {@link InvariantViolation} or a {@link #restore} that failed
 * within the state machine, the state may be half of something: every further call but {@link
 * #restore} throws.
 */
public final class Applier {
  /** What is known of a command that was sent again. */
  public enum Repetition {
    /** It was executed, and its answer of that time was given once more. */
    ANSWERED,
    /** Not executed as far as was applied here. */
    UNKNOWN,
    /** Only what is in the log can decide. */
    TO_BE_LOGGED
  }

  private final GroupId group;
  private final StateMachine stateMachine;
  private final SessionLimits limits;
  private final CommandExecutor commands;
  private final boolean autoUpgrade;
  private final StateMachineCalls calls;
  private final ResultHistory history = new ResultHistory();

  /** Null if results are not verified. */
  private final @Nullable ResultHasher hasher;

  private final EventRing events = new EventRing();
  private long appliedSlot;
  private long appliedEpoch;
  private ChainHash appliedHash = ChainHash.ROOT;
  private long appliedIndex;
  private long timeFloorNanos = Long.MIN_VALUE;
  private byte[] configuration = {};
  private boolean broken;

  /**
   * The state machine's name in the last restored snapshot. Later snapshots keep it: it may be the
   * name of a generated subclass, and replicas of an earlier release accept only that exact name.
   */
  private @Nullable String restoredName;

  /** The state before the first entry of a log. */
  public Applier(GroupId group, StateMachine stateMachine, SessionLimits limits) {
    this(group, stateMachine, limits, ApplyOptions.DEFAULT);
  }

  /** Creates the state before the first entry of a log, with other than the default options. */
  public Applier(
      GroupId group, StateMachine stateMachine, SessionLimits limits, ApplyOptions options) {
    this.autoUpgrade = options.autoUpgrade();
    this.calls = new StateMachineCalls(stateMachine, limits.resultBytesMax(), options.skipped());
    this.hasher = options.verifyResults() ? new ResultHasher(history, stateMachine) : null;
    this.group = group;
    this.stateMachine = stateMachine;
    this.limits = limits;
    this.commands = new CommandExecutor(group, calls, limits, events, hasher);
  }

  /** Takes the answers to the commands of one entry, in their order, each exactly once. */
  public interface Replies {
    /**
     * The command took effect.
     *
     * @param ordinal of the command within the entry, from 0
     * @param index of the command, of its first execution if this one repeats it
     * @param epoch of that execution
     */
    void done(int ordinal, long index, long epoch, byte[] result);

    /** The command has no result. */
    void refused(int ordinal, Refusal why);
  }

  /** Observes the session commands that are executed; duplicates are not reported. */
  public interface Witness {
    /** The state machine gets the command now. */
    void begins(Nonce nonce, long session, long sequence);

    /** It has executed it, or thrown. */
    void ended(long index, long epoch, boolean failed);
  }

  /** Last slot that the state includes; 0 at first. */
  public long appliedSlot() {
    return appliedSlot;
  }

  /** Epoch of the entry at {@link #appliedSlot()}. */
  public long appliedEpoch() {
    return appliedEpoch;
  }

  /** H({@link #appliedSlot()}). */
  public ChainHash appliedHash() {
    return appliedHash;
  }

  /** Index of the last command that the state includes; 0 at first. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** The earliest consensus time that the next entry may carry. */
  public long timeFloorNanos() {
    return timeFloorNanos;
  }

  /** Body of the last configuration entry applied; empty if there was none. Do not modify. */
  public byte[] configuration() {
    return configuration;
  }

  /** Timers and effects. To be read, between entries. */
  public Outbox outbox() {
    return commands.outbox;
  }

  /** Returns the latest published events, which are not part of the replicated state. */
  public EventRing events() {
    return events;
  }

  /** Returns the session table, to be read between entries. */
  public SessionTable sessions() {
    return commands.sessions;
  }

  /** Commands that were answered without being executed again, since this object was made. */
  public long deduplicated() {
    return commands.deduplicated;
  }

  /** Commands on which the state machine threw, since this object was made. */
  public long failed() {
    return calls.failed();
  }

  /** Whether the entry applied last asks for a snapshot of the state after it. */
  public boolean asksForCheckpoint() {
    return commands.checkpoint;
  }

  /** Returns true if the last entry held only digests and checkpoints. */
  public boolean wasInternal() {
    return commands.onlyInternal;
  }

  /** Returns the version of the state machine that is active. */
  public int version() {
    return sessions().version();
  }

  /** Returns the hashes of the results; it stays empty if results are not verified. */
  public ResultHistory history() {
    return history;
  }

  /** Returns the confirmed results that the last entry carried; null if it carried none. */
  public @Nullable ResultRecord loggedResults() {
    return commands.loggedResults;
  }

  /**
   * Identifies the current call into the state machine: the index of a command, a negative number
   * for a query, or 0 if there is none. Any thread may ask.
   */
  public long running() {
    return calls.running();
  }

  /** Runs another call into the state machine, which {@link #running} reports like a query. */
  public void runWatched(Runnable call) {
    calls.runWatched(call);
  }

  /** Returns the message for a command that was submitted under an earlier epoch. */
  public static String epochOver(long wanted, long epoch) {
    return "epoch " + wanted + " no longer leads, epoch " + epoch + " does";
  }

  /**
   * Applies the entry that follows the last one.
   *
   * @param replies takes the answers; null if nobody waits here
   * @throws InvariantViolation if the entry is not the next of this log, or not as it was sealed
   * @throws CannotApply if the state machine cannot apply one of the commands
   */
  public void apply(Entry entry, @Nullable Replies replies) {
    apply(entry, replies, null);
  }

  /** Applies the next entry, and reports its commands to a witness if there is one. */
  public void apply(Entry entry, @Nullable Replies replies, @Nullable Witness present) {
    ensureWhole();
    broken = true;
    verify(entry);
    if (hasher != null) {
      hasher.begin(entry);
    }
    if (entry.firstIndex() != appliedIndex + 1) {
      // A forced recovery cut the history here. Watchers may have seen events that are now undone.
      events.restart(entry.firstIndex() - 1);
    }
    commands.apply(entry, replies, present);
    switch (entry.kind()) {
      case COMMANDS -> {}
      case TAKEOVER -> sessions().grace(entry.timeNanos());
      case CONFIGURATION -> configuration = entry.body();
    }
    appliedSlot = entry.slot();
    appliedEpoch = entry.epoch();
    appliedHash = entry.hash();
    appliedIndex = entry.lastIndex();
    timeFloorNanos = entry.timeFloorNanos();
    if (hasher != null) {
      hasher.end(entry, commands.checkpoint);
    }
    broken = false;
  }

  /**
   * Answers a command of a session that was sent again, if it was executed already. An execution is
   * permanent, so this needs no proof of leadership.
   *
   * @param timeNanos consensus time, about
   */
  public Repetition answerAgain(
      long session, long sequence, long timeNanos, ReplySink sink, long tag) {
    ensureWhole();
    return commands.answerAgain(session, sequence, timeNanos, sink, tag);
  }

  /**
   * Asks the state machine.
   *
   * @throws QueryFailed if it threw
   */
  public byte[] query(byte[] query, QueryContext now) {
    ensureWhole();
    return calls.query(query, now);
  }

  /**
   * Captures the current state. As quick as the state machine's own {@link StateMachine#capture}.
   *
   * @throws StateNotSaved if it threw; harms nothing here
   */
  public Capture capture() {
    ensureWhole();
    SnapshotSource source;
    int format = SavedParts.snapshotVersion(stateMachine, version(), autoUpgrade);
    try {
      source = Objects.requireNonNull(stateMachine.capture(), "it captured null");
    } catch (Throwable e) {
      throw new StateNotSaved(stateMachine.name(), e);
    }
    SnapshotHeader header =
        new SnapshotHeader(
            group,
            restoredName == null ? stateMachine.name() : restoredName,
            format,
            appliedSlot,
            appliedEpoch,
            appliedHash,
            appliedIndex,
            timeFloorNanos,
            configuration);
    history.pin();
    return new Capture(header, sessions().freeze(), source, outbox().freeze());
  }

  /**
   * Replaces the whole state by a snapshot, reading it to its end. Nothing is changed before header
   * and sessions are proved.
   *
   * @throws CorruptSnapshot if the content is damaged or is not what {@code ref} promises
   * @throws SnapshotMismatch if it belongs to another group or state machine, or to a newer release
   * @throws IOException if the stream fails, or the state machine refuses what it wrote
   */
  public void restore(SnapshotRef ref, InputStream in) throws IOException {
    SnapshotInput snapshot = new SnapshotInput(in);
    SnapshotHeader header = snapshot.header();
    SavedParts.verifyOwner(header, group, stateMachine);
    header.verify(ref);
    SessionTable restored = SavedParts.sessions(snapshot, limits);
    SavedParts.verifyVersion(restored, stateMachine);
    broken = true;
    try (InputStream section = snapshot.section(SnapshotSection.STATE)) {
      stateMachine.restore(section, header.version());
    } catch (RuntimeException e) {
      throw new IOException(
          "state machine " + header.stateMachine() + " could not restore " + ref + ": " + e, e);
    }
    Outbox asked = SavedParts.outbox(snapshot);
    snapshot.finish();
    commands.restore(restored, asked);
    events.restart(header.lastIndex());
    history.restart(
        new Position(
            header.slot(), header.epoch(), header.hash(), header.lastIndex(), Digest.NONE));
    appliedSlot = header.slot();
    appliedEpoch = header.epoch();
    appliedHash = header.hash();
    appliedIndex = header.lastIndex();
    timeFloorNanos = header.timeFloorNanos();
    configuration = header.configuration();
    restoredName = header.stateMachine();
    broken = false;
  }

  private void ensureWhole() {
    Check.that(
        !broken, "the state behind slot %s is not whole: apply or restore failed", appliedSlot);
  }

  private void verify(Entry entry) {
    Check.that(entry.slot() == appliedSlot + 1, "%s does not follow slot %s", entry, appliedSlot);
    Check.that(
        entry.parentHash().equals(appliedHash), "%s does not link to H %s", entry, appliedHash);
    Check.that(
        entry.epoch() >= appliedEpoch, "epoch of %s is below the last, %s", entry, appliedEpoch);
    Check.that(
        entry.firstIndex() == appliedIndex + 1
            || Numbering.isJump(appliedIndex, entry.firstIndex()),
        "%s does not follow index %s",
        entry,
        appliedIndex);
    Check.that(
        entry.timeNanos() >= timeFloorNanos, "time of %s is below %s", entry, timeFloorNanos);
    try {
      entry.verifyBody();
    } catch (CorruptEntry e) {
      throw new InvariantViolation("before apply: " + e.getMessage());
    }
  }
}
