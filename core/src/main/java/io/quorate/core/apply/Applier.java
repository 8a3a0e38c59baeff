// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.GroupId;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.check.Check;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.events.EventRing;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.log.Numbering;
import io.quorate.core.log.Slab;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.outbox.Outbox;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.session.ExpireSessions;
import io.quorate.core.session.IdentityRows;
import io.quorate.core.session.KeepAlive;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSession;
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

  private static final byte[] NOTHING = {};

  private final GroupId group;
  private final StateMachine stateMachine;
  private final SessionLimits limits;
  private final CommandContext context;
  private final Slab.Cursor cursor = new Slab.Cursor();

  private final boolean autoUpgrade;
  private final StateMachineCalls calls;
  private final ResultHistory history = new ResultHistory();

  /** Null if results are not verified. */
  private final @Nullable ResultHasher hasher;

  private SessionTable sessions;
  private Outbox outbox = new Outbox();
  private final EventRing events = new EventRing();
  private long appliedSlot;
  private long appliedEpoch;
  private ChainHash appliedHash = ChainHash.ROOT;
  private long appliedIndex;
  private long timeFloorNanos = Long.MIN_VALUE;
  private byte[] configuration = NOTHING;
  private boolean broken;

  /**
   * The state machine's name in the last restored snapshot. Later snapshots keep it: it may be the
   * name of a generated subclass, and replicas of an earlier release accept only that exact name.
   */
  private @Nullable String restoredName;

  // These describe the entry that is being applied, or was applied last.
  private @Nullable Witness witness;
  private boolean checkpoint;
  private boolean onlyInternal;
  private @Nullable ResultRecord loggedResults;

  private long deduplicated;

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
    this.context = new CommandContext(group, outbox, events);
    this.sessions = new SessionTable(limits);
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

  /** Is told of the commands of sessions that are executed, not of those that are repeated. */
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
    return outbox;
  }

  /** What the state machine published last. No part of the state. */
  public EventRing events() {
    return events;
  }

  /** See {@link SessionTable#identity}. */
  public IdentityRows identity() {
    return sessions.identity();
  }

  /** Number of open sessions. */
  public int sessions() {
    return sessions.size();
  }

  /** Commands that were answered without being executed again, since this object was made. */
  public long deduplicated() {
    return deduplicated;
  }

  /** Commands on which the state machine threw, since this object was made. */
  public long failed() {
    return calls.failed();
  }

  /** Whether the entry applied last asks for a snapshot of the state after it. */
  public boolean asksForCheckpoint() {
    return checkpoint;
  }

  /** Whether the entry applied last held only what keeps digests and checkpoints going. */
  public boolean wasChore() {
    return onlyInternal;
  }

  /** Hash over the session table, see {@link SessionTable#digest}. */
  public ChainHash sessionsDigest() {
    return sessions.digest();
  }

  /** Returns the version of the state machine that is active. */
  public int version() {
    return sessions.version();
  }

  /** Returns the hashes of the results; it stays empty if results are not verified. */
  public ResultHistory history() {
    return history;
  }

  /** Returns the confirmed results that the last entry carried; null if it carried none. */
  public @Nullable ResultRecord loggedResults() {
    return loggedResults;
  }

  /**
   * Identifies the current call into the state machine: the index of a command, a negative number
   * for a query, or 0 if there is none. Any thread may ask.
   */
  public long running() {
    return calls.running();
  }

  /** See {@link SessionTable#has}. */
  public boolean hasSession(long session) {
    return sessions.has(session);
  }

  /** See {@link SessionTable#earliestExpiryNanos}. */
  public long earliestExpiryNanos() {
    return sessions.earliestExpiryNanos();
  }

  /** See {@link SessionTable#expiryDue}. */
  public byte @Nullable [] expiryDue(long timeNanos) {
    return sessions.expiryDue(timeNanos);
  }

  /** See {@link SessionTable#keepAliveDue}. */
  public boolean keepAliveDue(long session, long timeNanos) {
    return sessions.keepAliveDue(session, timeNanos);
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

  /**
   * The same, in the presence of a witness.
   *
   * @param present null if nobody wants to know
   */
  public void apply(Entry entry, @Nullable Replies replies, @Nullable Witness present) {
    ensureWhole();
    witness = present;
    broken = true;
    checkpoint = false;
    onlyInternal = entry.count() > 0;
    loggedResults = null;
    verify(entry);
    if (hasher != null) {
      hasher.begin(entry);
    }
    if (entry.firstIndex() != appliedIndex + 1) {
      // A forced recovery cut the history here. Watchers may have seen events that are now undone.
      events.restart(entry.firstIndex() - 1);
    }
    switch (entry.kind()) {
      case COMMANDS -> applyCommands(entry, replies);
      case TAKEOVER -> sessions.grace(entry.timeNanos());
      case CONFIGURATION -> configuration = entry.body();
    }
    appliedSlot = entry.slot();
    appliedEpoch = entry.epoch();
    appliedHash = entry.hash();
    appliedIndex = entry.lastIndex();
    timeFloorNanos = entry.timeFloorNanos();
    if (hasher != null) {
      hasher.end(entry, checkpoint);
    }
    broken = false;
  }

  /**
   * Answers a command of a session that was sent again, if it was executed already. What was
   * executed stays so, whoever leads, so this needs no proof of being current; the rest does.
   *
   * @param timeNanos consensus time, about
   */
  public Repetition answerAgain(long session, long sequence, long timeNanos, Replies replies) {
    ensureWhole();
    SessionTable.Verdict verdict = sessions.repetition(session, sequence);
    if (verdict == SessionTable.Verdict.EXECUTE) {
      return Repetition.UNKNOWN;
    }
    // A session from which little was heard lately must be heard in the log.
    if (verdict == SessionTable.Verdict.SESSION_EXPIRED
        || sessions.keepAliveDue(session, timeNanos)) {
      return Repetition.TO_BE_LOGGED;
    }
    deduplicated++;
    if (verdict == SessionTable.Verdict.REPEATED_RESULT) {
      replies.done(0, sessions.repeatedIndex(), sessions.repeatedEpoch(), sessions.repeated());
    } else {
      replies.refused(0, refusalOf(verdict, session, sequence));
    }
    return Repetition.ANSWERED;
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
   * Cuts the present state. As quick as the state machine's own {@link StateMachine#capture}.
   *
   * @throws StateNotSaved if it threw; harms nothing here
   */
  public Capture capture() {
    ensureWhole();
    SnapshotSource source;
    int format = snapshotVersion();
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
    return new Capture(header, sessions.freeze(), source, outbox.freeze());
  }

  private int snapshotVersion() {
    int format;
    try {
      format = stateMachine.snapshotVersion();
    } catch (RuntimeException e) {
      throw new StateNotSaved(stateMachine.name(), e);
    }
    if (format > stateMachine.version()) {
      throw new StateNotSaved(
          "snapshotVersion() is "
              + format
              + ", above version(): no replica could read the snapshot");
    }
    if (!autoUpgrade && format > version()) {
      throw new StateNotSaved(
          "snapshots are postponed, because one of version "
              + format
              + " would prevent a rollback to the active version "
              + version()
              + ". Run quorate admin upgrade, or override snapshotVersion()");
    }
    return format;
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
    sessions = restored;
    outbox = asked;
    context.use(asked);
    events.restart(header.lastIndex());
    checkpoint = false;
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

  private void applyCommands(Entry entry, @Nullable Replies replies) {
    cursor.reset(entry);
    long epoch = entry.epoch();
    long firstIndex = entry.firstIndex();
    long firstTime = entry.timeNanos();
    int ordinal = 0;
    while (cursor.advance()) {
      applyCommand(ordinal, firstIndex + ordinal, epoch, firstTime + ordinal, replies);
      ordinal++;
    }
    Check.that(ordinal == entry.count(), "%s holds %s commands", entry, ordinal);
  }

  private void applyCommand(
      int ordinal, long index, long epoch, long timeNanos, @Nullable Replies replies) {
    CommandKind kind = cursor.kind();
    onlyInternal &= kind == CommandKind.DIGEST || kind == CommandKind.CHECKPOINT;
    switch (kind) {
      case SESSION -> applyInSession(ordinal, index, epoch, timeNanos, replies);
      case PLAIN -> applyPlain(ordinal, index, epoch, timeNanos, replies);
      case OPEN_SESSION -> open(ordinal, index, epoch, timeNanos, replies);
      case CLOSE_SESSION -> {
        sessions.close(cursor.session());
        done(replies, ordinal, index, epoch, NOTHING);
      }
      case KEEP_ALIVE -> keepAlive(ordinal, index, epoch, timeNanos, replies);
      case EXPIRE_SESSIONS -> expire(ordinal, index, epoch, timeNanos, replies);
      case DIGEST -> {
        loggedResults = hasher == null ? null : ResultRecord.decode(cursor.payload());
        done(replies, ordinal, index, epoch, NOTHING);
      }
      case CHECKPOINT -> {
        checkpoint = true;
        done(replies, ordinal, index, epoch, NOTHING);
      }
      case TIMER, EFFECT -> applyOutbox(ordinal, index, epoch, timeNanos, replies);
      case UNDER_EPOCH -> {
        if (cursor.sequence() == epoch) {
          applyPlain(ordinal, index, epoch, timeNanos, replies);
        } else {
          refuse(replies, ordinal, RefusalCode.EPOCH_OVER, epochOver(cursor.sequence(), epoch));
        }
      }
    }
  }

  /** What whoever submitted a command under an epoch is told, once another one leads. */
  public static String epochOver(long wanted, long epoch) {
    return "epoch " + wanted + " no longer leads, epoch " + epoch + " does";
  }

  private void applyOutbox(
      int ordinal, long index, long epoch, long timeNanos, @Nullable Replies replies) {
    byte[] result;
    try {
      result =
          outbox.apply(
              cursor.kind(),
              cursor.payload(),
              timeNanos,
              command -> execute(command, index, epoch, timeNanos));
    } catch (IllegalArgumentException e) {
      refuse(replies, ordinal, RefusalCode.COMMAND_FAILED, StateMachineCalls.textOf(e));
      return;
    }
    done(replies, ordinal, index, epoch, result);
  }

  private void applyInSession(
      int ordinal, long index, long epoch, long timeNanos, @Nullable Replies replies) {
    SessionTable.Verdict verdict =
        sessions.begin(cursor.session(), cursor.sequence(), cursor.acknowledgedBelow(), timeNanos);
    switch (verdict) {
      case EXECUTE -> {
        Witness present = witness;
        if (present != null) {
          long session = cursor.session();
          present.begins(sessions.nonce(session), session, cursor.sequence());
        }
        byte[] result = execute(cursor.payload(), index, epoch, timeNanos);
        String text = calls.failure();
        if (present != null) {
          present.ended(index, epoch, text != null);
        }
        if (text == null) {
          sessions.executed(index, epoch, result);
          done(replies, ordinal, index, epoch, result);
        } else {
          sessions.failed(index, epoch, text);
          refuse(replies, ordinal, RefusalCode.COMMAND_FAILED, text);
        }
      }
      case REPEATED_RESULT -> {
        deduplicated++;
        done(
            replies,
            ordinal,
            sessions.repeatedIndex(),
            sessions.repeatedEpoch(),
            sessions.repeated());
      }
      case REPEATED_FAILURE, RESULT_DROPPED, STALE_SEQUENCE -> {
        deduplicated++;
        refuse(replies, ordinal, verdict);
      }
      case OUT_OF_ORDER, WINDOW_FULL, SESSION_EXPIRED -> refuse(replies, ordinal, verdict);
    }
  }

  private void applyPlain(
      int ordinal, long index, long epoch, long timeNanos, @Nullable Replies replies) {
    byte[] result = execute(cursor.payload(), index, epoch, timeNanos);
    String text = calls.failure();
    if (text == null) {
      done(replies, ordinal, index, epoch, result);
    } else {
      refuse(replies, ordinal, RefusalCode.COMMAND_FAILED, text);
    }
  }

  private byte[] execute(byte[] command, long index, long epoch, long timeNanos) {
    context.move(index, epoch, timeNanos, version());
    byte[] result = calls.apply(command, context, cursor);
    if (hasher != null) {
      hasher.add(index, calls.failure() == null ? result : null);
    }
    return result;
  }

  private void open(
      int ordinal, long index, long epoch, long timeNanos, @Nullable Replies replies) {
    byte[] payload = cursor.payload();
    OpenSession request;
    try {
      request = OpenSession.decode(payload);
    } catch (IllegalArgumentException e) {
      refuse(replies, ordinal, RefusalCode.COMMAND_FAILED, StateMachineCalls.textOf(e));
      return;
    }
    int versionBefore = version();
    long session = sessions.open(request, index, epoch, timeNanos);
    if (version() > versionBefore) {
      context.move(index, epoch, timeNanos, version());
      calls.upgrade(versionBefore, context);
    }
    if (session == 0) {
      refuse(
          replies,
          ordinal,
          RefusalCode.SESSION_LIMIT,
          "the group holds " + limits.sessionsMax() + " sessions: close some, or wait for expiry");
    } else {
      long openedEpoch = sessions.openedEpoch(session);
      long ttlNanos = sessions.ttlNanos(session);
      byte[] result =
          OpenSession.wantsGroup(payload)
              ? OpenSession.encodeResult(session, ttlNanos, identity().current())
              : OpenSession.encodeResult(session, ttlNanos);
      done(replies, ordinal, session, openedEpoch, result);
    }
  }

  private void keepAlive(
      int ordinal, long index, long epoch, long timeNanos, @Nullable Replies replies) {
    try {
      long[] unknown = sessions.keepAlive(KeepAlive.decode(cursor.payload()), timeNanos);
      done(replies, ordinal, index, epoch, KeepAlive.encode(unknown, unknown.length));
    } catch (IllegalArgumentException e) {
      refuse(replies, ordinal, RefusalCode.COMMAND_FAILED, StateMachineCalls.textOf(e));
    }
  }

  private void expire(
      int ordinal, long index, long epoch, long timeNanos, @Nullable Replies replies) {
    try {
      int ended = sessions.expire(ExpireSessions.decode(cursor.payload()), timeNanos);
      byte[] result = new byte[Long.BYTES];
      Bytes.putLong(result, 0, ended);
      done(replies, ordinal, index, epoch, result);
    } catch (IllegalArgumentException e) {
      refuse(replies, ordinal, RefusalCode.COMMAND_FAILED, StateMachineCalls.textOf(e));
    }
  }

  private static void done(
      @Nullable Replies replies, int ordinal, long index, long epoch, byte[] result) {
    if (replies != null) {
      replies.done(ordinal, index, epoch, result);
    }
  }

  private static void refuse(
      @Nullable Replies replies, int ordinal, RefusalCode code, String text) {
    if (replies != null) {
      replies.refused(ordinal, Refusal.of(code, text));
    }
  }

  private void refuse(@Nullable Replies replies, int ordinal, SessionTable.Verdict verdict) {
    if (replies != null) {
      replies.refused(ordinal, refusalOf(verdict, cursor.session(), cursor.sequence()));
    }
  }

  private Refusal refusalOf(SessionTable.Verdict verdict, long session, long sequence) {
    String command = "command " + sequence + " of session " + session;
    return switch (verdict) {
      case REPEATED_FAILURE -> Refusal.of(RefusalCode.COMMAND_FAILED, sessions.repeatedText());
      case RESULT_DROPPED ->
          Refusal.of(
              RefusalCode.RESULT_DROPPED,
              command + " was applied earlier, its result was too much to keep: read the state");
      case STALE_SEQUENCE ->
          Refusal.of(
              RefusalCode.STALE_SEQUENCE,
              command + " is below what its client acknowledged: it was answered earlier");
      case OUT_OF_ORDER ->
          Refusal.of(
              RefusalCode.OUT_OF_ORDER,
              command + " came before its predecessor: submit again from the first unanswered");
      case WINDOW_FULL ->
          Refusal.of(
              RefusalCode.WINDOW_FULL,
              command
                  + " is more than "
                  + limits.inFlightMax()
                  + " above the first unacknowledged: wait for answers");
      case SESSION_EXPIRED ->
          Refusal.of(
              RefusalCode.SESSION_EXPIRED,
              "session " + session + " was closed, has expired or never was: open another");
      case EXECUTE, REPEATED_RESULT ->
          throw new IllegalArgumentException(verdict + " is not a refusal");
    };
  }
}
