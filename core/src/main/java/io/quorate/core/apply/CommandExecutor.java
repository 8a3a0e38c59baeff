// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.GroupId;
import io.quorate.api.cbor.LayoutObserver;
import io.quorate.core.apply.Applier.ExecutionListener;
import io.quorate.core.apply.Applier.ReplyHandler;
import io.quorate.core.apply.Applier.RetryStatus;
import io.quorate.core.check.Check;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.events.EventRingBuffer;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Slab;
import io.quorate.core.outbox.Firing;
import io.quorate.core.outbox.Outbox;
import io.quorate.core.outbox.Settlement;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.session.ExpireSessionsCommand;
import io.quorate.core.session.FailureText;
import io.quorate.core.session.KeepAliveCommand;
import io.quorate.core.session.OpenSessionCommand;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.session.SessionTable;
import io.quorate.core.verify.ResultHashCheckpoint;
import org.jspecify.annotations.Nullable;

/**
 * Executes the commands of one entry on the session table, the outbox and the state machine, and
 * answers each of them. Confined to the thread of its {@link Applier}.
 */
final class CommandExecutor {
  private static final byte[] EMPTY = {};

  private final StateMachineInvoker invoker;
  private final DefaultApplyContext context;
  private final @Nullable ResultHasher hasher;
  private final Slab.Cursor cursor = new Slab.Cursor();

  // These fields are package-private because the Applier reads them directly.
  final LogSealTracker seal = new LogSealTracker();
  final RocksDigestSelector rocksDigest = new RocksDigestSelector();
  final MachineGuard guard;
  SessionTable sessions;
  Outbox outbox;
  ControlState control = ControlState.INITIAL;
  long duplicateCount;

  // State of the current or most recently applied entry.
  boolean checkpointRequested;
  boolean onlyInternal;
  @Nullable ResultHashCheckpoint loggedResults;
  private @Nullable ReplyHandler replies;
  private @Nullable ExecutionListener listener;
  private long slot;
  private long epoch;

  // State of the current command.
  private int ordinal;
  private long index;
  private long timeNanos;

  CommandExecutor(
      GroupId group,
      StateMachineInvoker invoker,
      MachineGuard guard,
      SessionLimits limits,
      EventRingBuffer events,
      @Nullable ResultHasher hasher) {
    this.invoker = invoker;
    this.guard = guard;
    this.hasher = hasher;
    this.sessions = new SessionTable(limits);
    this.outbox = new Outbox();
    this.context = new DefaultApplyContext(group, outbox, events);
  }

  void restore(SessionTable restored, ControlState restoredControl, Outbox restoredOutbox) {
    sessions = restored;
    control = restoredControl;
    rocksDigest.select(control.level(), RocksDigest.AUTO);
    outbox = restoredOutbox;
    context.setOutbox(outbox);
    checkpointRequested = false;
  }

  /** See {@link Applier#answerRetry}. */
  RetryStatus answerRetry(long session, long sequence, long timeNanos, ReplySink sink, long tag) {
    SessionTable.Verdict verdict = sessions.lookUpDuplicate(session, sequence);
    if (verdict == SessionTable.Verdict.EXECUTE) {
      return RetryStatus.UNKNOWN;
    }
    // If the session is close to expiry, append the retry to the log so that it acts as a
    // keep-alive.
    if (verdict == SessionTable.Verdict.SESSION_EXPIRED
        || sessions.isKeepAliveDue(session, timeNanos)) {
      return RetryStatus.TO_BE_LOGGED;
    }
    duplicateCount++;
    if (verdict == SessionTable.Verdict.REPEATED_RESULT) {
      sink.done(
          tag, sessions.duplicateIndex(), sessions.duplicateEpoch(), sessions.duplicateResult());
    } else {
      sink.refused(tag, refusalOf(verdict, session, sequence));
    }
    return RetryStatus.ANSWERED;
  }

  /** Applies the commands of an entry, if it has any. */
  void apply(Entry entry, @Nullable ReplyHandler replies, @Nullable ExecutionListener listener) {
    this.replies = replies;
    this.listener = listener;
    slot = entry.slot();
    epoch = entry.epoch();
    checkpointRequested = false;
    onlyInternal = entry.count() > 0;
    loggedResults = null;
    if (entry.kind() != EntryKind.COMMANDS) {
      return;
    }
    cursor.reset(entry);
    index = entry.firstIndex();
    timeNanos = entry.timeNanos();
    for (ordinal = 0; cursor.advance(); ordinal++, index++, timeNanos++) {
      if (seal.isSealed()) {
        reject(LogSealTracker.SWITCHING.code(), LogSealTracker.SWITCHING.text());
      } else {
        applyCommand();
      }
    }
    Check.that(
        ordinal == entry.count(),
        "command count mismatch in %s: found %s commands",
        entry,
        ordinal);
  }

  private void applyCommand() {
    rocksDigest.select(control.level(), RocksDigest.ofNumber(cursor.rocksDigest()));
    CommandKind kind = cursor.kind();
    onlyInternal &= kind == CommandKind.DIGEST || kind == CommandKind.CHECKPOINT;
    switch (kind) {
      case SESSION -> applyInSession();
      case PLAIN -> applyPlain();
      case OPEN_SESSION -> openSession();
      case CLOSE_SESSION -> {
        sessions.close(cursor.session());
        reply(index, epoch, EMPTY);
      }
      case KEEP_ALIVE -> keepAlive();
      case EXPIRE_SESSIONS -> expireSessions();
      case DIGEST -> {
        loggedResults = hasher == null ? null : ResultHashCheckpoint.decode(cursor.payload());
        reply(index, epoch, EMPTY);
      }
      case CHECKPOINT -> {
        checkpointRequested = true;
        reply(index, epoch, EMPTY);
      }
      case CONTROL -> applyControl();
      case MACHINE -> {
        guard.apply(cursor.payload(), index);
        reply(index, epoch, EMPTY);
      }
      case SEAL -> applySeal();
      case TIMER, EFFECT -> applyOutbox();
      case UNDER_EPOCH -> {
        if (cursor.sequence() == epoch) {
          applyPlain();
        } else {
          reject(RefusalCode.EPOCH_OVER, Applier.epochMismatchMessage(cursor.sequence(), epoch));
        }
      }
    }
  }

  /** Applies the body of the current configuration entry. */
  void configure(byte[] configuration) {
    seal.configure(configuration);
    control = control.afterConfiguration(configuration, slot);
  }

  private void applyControl() {
    ControlCommand command;
    try {
      command = ControlCommand.decode(cursor.payload());
    } catch (IllegalArgumentException e) {
      throw new InvariantViolation("cannot apply command " + index + ": " + e.getMessage());
    }
    control = control.afterCommand(command, slot, seal.configuration());
    rocksDigest.select(control.level(), RocksDigest.ofNumber(cursor.rocksDigest()));
    reply(index, epoch, EMPTY);
  }

  private void applySeal() {
    LogSeal proposed = LogSeal.decode(cursor.payload());
    String rejection = seal.apply(proposed, slot, epoch);
    if (rejection == null) {
      control = control.afterSeal(proposed, slot);
      reply(index, epoch, EMPTY);
    } else {
      reject(RefusalCode.UNSUPPORTED, rejection);
    }
  }

  private void applyOutbox() {
    byte[] result;
    try {
      result =
          cursor.kind() == CommandKind.TIMER
              ? outbox.fire(Firing.decode(cursor.payload()), timeNanos, this::executeTriggered)
              : outbox
                  .settle(
                      Settlement.decode(cursor.payload()),
                      index,
                      timeNanos,
                      cursor.isAtomic(),
                      this::executeTriggered)
                  .encode();
    } catch (IllegalArgumentException e) {
      rejectMalformed(e);
      return;
    }
    reply(index, epoch, result);
  }

  private boolean executeTriggered(byte[] command, String trigger) {
    execute(command, trigger);
    return !context.wasRolledBack();
  }

  private void applyInSession() {
    SessionTable.Verdict verdict =
        sessions.begin(cursor.session(), cursor.sequence(), cursor.acknowledgedBelow(), timeNanos);
    switch (verdict) {
      case EXECUTE -> {
        ExecutionListener currentListener = listener;
        if (currentListener != null) {
          long session = cursor.session();
          currentListener.beforeExecute(sessions.nonce(session), session, cursor.sequence());
        }
        byte[] result = execute(cursor.payload(), null);
        String text = invoker.failure();
        if (currentListener != null) {
          currentListener.afterExecute(index, epoch, text != null);
        }
        if (text == null) {
          sessions.recordResult(index, epoch, result);
          reply(index, epoch, result);
        } else {
          sessions.recordFailure(index, epoch, text);
          reject(RefusalCode.COMMAND_FAILED, text);
        }
      }
      case REPEATED_RESULT -> {
        duplicateCount++;
        reply(sessions.duplicateIndex(), sessions.duplicateEpoch(), sessions.duplicateResult());
      }
      case REPEATED_FAILURE, RESULT_DROPPED, STALE_SEQUENCE -> {
        duplicateCount++;
        reject(verdict);
      }
      case OUT_OF_ORDER, WINDOW_FULL, SESSION_EXPIRED -> reject(verdict);
    }
  }

  private void applyPlain() {
    byte[] result = execute(cursor.payload(), null);
    String text = invoker.failure();
    if (text == null) {
      reply(index, epoch, result);
    } else {
      reject(RefusalCode.COMMAND_FAILED, text);
    }
  }

  private byte[] execute(byte[] command, @Nullable String trigger) {
    context.reset(index, epoch, timeNanos, sessions.version());
    byte[] result;
    LayoutObserver outer = guard.held.enterCommand(sessions.version());
    try {
      result = invoker.apply(command, context, cursor, trigger);
    } finally {
      guard.held.exitCommand(outer, index);
      rocksDigest.throwIfRefused(index);
    }
    if (hasher != null) {
      hasher.add(index, invoker.failure() == null ? result : null);
    }
    return result;
  }

  private void openSession() {
    byte[] payload = cursor.payload();
    OpenSessionCommand request;
    try {
      request = OpenSessionCommand.decode(payload);
    } catch (IllegalArgumentException e) {
      rejectMalformed(e);
      return;
    }
    int versionBefore = sessions.version();
    long session = sessions.open(request, index, epoch, timeNanos);
    if (sessions.version() > versionBefore) {
      context.reset(index, epoch, timeNanos, sessions.version());
      LayoutObserver outer = guard.held.enterUpgrade(sessions.version());
      try {
        invoker.upgrade(versionBefore, context);
      } finally {
        guard.held.exitCommand(outer, index);
        rocksDigest.throwIfRefused(index);
      }
    }
    if (session == 0) {
      reject(
          RefusalCode.SESSION_LIMIT,
          "the group has reached its limit of "
              + sessions.limits().sessionsMax()
              + " sessions. Close some, or wait until they expire");
    } else {
      long openedEpoch = sessions.openedEpoch(session);
      long ttlNanos = sessions.ttlNanos(session);
      byte[] result =
          OpenSessionCommand.requestsGroupId(payload)
              ? OpenSessionCommand.encodeResult(session, ttlNanos, sessions.identity().current())
              : OpenSessionCommand.encodeResult(session, ttlNanos);
      reply(session, openedEpoch, result);
    }
  }

  private void keepAlive() {
    try {
      long[] unknown = sessions.keepAlive(KeepAliveCommand.decode(cursor.payload()), timeNanos);
      reply(index, epoch, KeepAliveCommand.encode(unknown, unknown.length));
    } catch (IllegalArgumentException e) {
      rejectMalformed(e);
    }
  }

  private void expireSessions() {
    try {
      int ended = sessions.expire(ExpireSessionsCommand.decode(cursor.payload()), timeNanos);
      byte[] result = new byte[Long.BYTES];
      Bytes.putLong(result, 0, ended);
      reply(index, epoch, result);
    } catch (IllegalArgumentException e) {
      rejectMalformed(e);
    }
  }

  private void reply(long index, long epoch, byte[] result) {
    if (replies != null) {
      replies.onResult(ordinal, index, epoch, result);
    }
  }

  private void rejectMalformed(IllegalArgumentException e) {
    reject(RefusalCode.COMMAND_FAILED, FailureText.encode(e));
  }

  private void reject(RefusalCode code, String text) {
    if (replies != null) {
      replies.onRejected(ordinal, Refusal.of(code, text));
    }
  }

  private void reject(SessionTable.Verdict verdict) {
    if (replies != null) {
      replies.onRejected(ordinal, refusalOf(verdict, cursor.session(), cursor.sequence()));
    }
  }

  private Refusal refusalOf(SessionTable.Verdict verdict, long session, long sequence) {
    String command = "command " + sequence + " of session " + session;
    return switch (verdict) {
      case REPEATED_FAILURE ->
          Refusal.of(RefusalCode.COMMAND_FAILED, sessions.duplicateErrorMessage());
      case RESULT_DROPPED ->
          Refusal.of(
              RefusalCode.RESULT_DROPPED,
              command
                  + " was already applied, but its result was too large to cache. Read the "
                  + "state instead");
      case STALE_SEQUENCE ->
          Refusal.of(
              RefusalCode.STALE_SEQUENCE,
              command + " has a sequence number that the client has already acknowledged");
      case OUT_OF_ORDER ->
          Refusal.of(
              RefusalCode.OUT_OF_ORDER,
              command + " arrived out of order. Resend from the first unanswered command");
      case WINDOW_FULL ->
          Refusal.of(
              RefusalCode.WINDOW_FULL,
              command
                  + " is outside the window of "
                  + sessions.limits().inFlightMax()
                  + " unacknowledged commands. Wait for earlier responses");
      case SESSION_EXPIRED ->
          Refusal.of(
              RefusalCode.SESSION_EXPIRED,
              "session " + session + " is closed, expired or unknown. Open a new session");
      case EXECUTE, REPEATED_RESULT ->
          throw new IllegalArgumentException(
              "cannot create an error response for verdict " + verdict);
    };
  }
}
