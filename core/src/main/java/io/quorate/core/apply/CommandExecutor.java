// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.GroupId;
import io.quorate.core.apply.Applier.ExecutionListener;
import io.quorate.core.apply.Applier.ReplyHandler;
import io.quorate.core.apply.Applier.RetryStatus;
import io.quorate.core.check.Check;
import io.quorate.core.events.EventRingBuffer;
import io.quorate.core.group.Seal;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Slab;
import io.quorate.core.outbox.Outbox;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.session.ExpireSessionsCommand;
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
  private static final byte[] NOTHING = {};

  private final StateMachineInvoker calls;
  private final CommandContext context;
  private final @Nullable ResultHasher hasher;
  private final Slab.Cursor cursor = new Slab.Cursor();

  // These fields are package-private because the Applier reads them directly.
  final SealState seal = new SealState();
  SessionTable sessions;
  Outbox outbox;
  long deduplicated;

  // State of the current or most recently applied entry.
  boolean checkpoint;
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
      StateMachineInvoker calls,
      SessionLimits limits,
      EventRingBuffer events,
      @Nullable ResultHasher hasher) {
    this.calls = calls;
    this.hasher = hasher;
    this.sessions = new SessionTable(limits);
    this.outbox = new Outbox();
    this.context = new CommandContext(group, outbox, events);
  }

  void restore(SessionTable restored, Outbox restoredOutbox) {
    sessions = restored;
    outbox = restoredOutbox;
    context.setOutbox(outbox);
    checkpoint = false;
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
        || sessions.keepAliveDue(session, timeNanos)) {
      return RetryStatus.TO_BE_LOGGED;
    }
    deduplicated++;
    if (verdict == SessionTable.Verdict.REPEATED_RESULT) {
      sink.done(tag, sessions.repeatedIndex(), sessions.repeatedEpoch(), sessions.repeated());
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
    checkpoint = false;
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
        refuse(SealState.SWITCHING.code(), SealState.SWITCHING.text());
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
    CommandKind kind = cursor.kind();
    onlyInternal &= kind == CommandKind.DIGEST || kind == CommandKind.CHECKPOINT;
    switch (kind) {
      case SESSION -> applyInSession();
      case PLAIN -> applyPlain();
      case OPEN_SESSION -> open();
      case CLOSE_SESSION -> {
        sessions.close(cursor.session());
        done(index, epoch, NOTHING);
      }
      case KEEP_ALIVE -> keepAlive();
      case EXPIRE_SESSIONS -> expire();
      case DIGEST -> {
        loggedResults = hasher == null ? null : ResultHashCheckpoint.decode(cursor.payload());
        done(index, epoch, NOTHING);
      }
      case CHECKPOINT -> {
        checkpoint = true;
        done(index, epoch, NOTHING);
      }
      case SEAL -> applySeal();
      case TIMER, EFFECT -> applyOutbox();
      case UNDER_EPOCH -> {
        if (cursor.sequence() == epoch) {
          applyPlain();
        } else {
          refuse(RefusalCode.EPOCH_OVER, Applier.epochMismatchMessage(cursor.sequence(), epoch));
        }
      }
    }
  }

  private void applySeal() {
    String rejection = seal.apply(Seal.decode(cursor.payload()), slot, epoch);
    if (rejection == null) {
      done(index, epoch, NOTHING);
    } else {
      refuse(RefusalCode.UNSUPPORTED, rejection);
    }
  }

  private void applyOutbox() {
    byte[] result;
    try {
      result = outbox.apply(cursor.kind(), cursor.payload(), timeNanos, this::execute);
    } catch (IllegalArgumentException e) {
      refuseMalformed(e);
      return;
    }
    done(index, epoch, result);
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
        byte[] result = execute(cursor.payload());
        String text = calls.failure();
        if (currentListener != null) {
          currentListener.afterExecute(index, epoch, text != null);
        }
        if (text == null) {
          sessions.executed(index, epoch, result);
          done(index, epoch, result);
        } else {
          sessions.failed(index, epoch, text);
          refuse(RefusalCode.COMMAND_FAILED, text);
        }
      }
      case REPEATED_RESULT -> {
        deduplicated++;
        done(sessions.repeatedIndex(), sessions.repeatedEpoch(), sessions.repeated());
      }
      case REPEATED_FAILURE, RESULT_DROPPED, STALE_SEQUENCE -> {
        deduplicated++;
        refuse(verdict);
      }
      case OUT_OF_ORDER, WINDOW_FULL, SESSION_EXPIRED -> refuse(verdict);
    }
  }

  private void applyPlain() {
    byte[] result = execute(cursor.payload());
    String text = calls.failure();
    if (text == null) {
      done(index, epoch, result);
    } else {
      refuse(RefusalCode.COMMAND_FAILED, text);
    }
  }

  private byte[] execute(byte[] command) {
    context.reset(index, epoch, timeNanos, sessions.version());
    byte[] result = calls.apply(command, context, cursor);
    if (hasher != null) {
      hasher.add(index, calls.failure() == null ? result : null);
    }
    return result;
  }

  private void open() {
    byte[] payload = cursor.payload();
    OpenSessionCommand request;
    try {
      request = OpenSessionCommand.decode(payload);
    } catch (IllegalArgumentException e) {
      refuseMalformed(e);
      return;
    }
    int versionBefore = sessions.version();
    long session = sessions.open(request, index, epoch, timeNanos);
    if (sessions.version() > versionBefore) {
      context.reset(index, epoch, timeNanos, sessions.version());
      calls.upgrade(versionBefore, context);
    }
    if (session == 0) {
      refuse(
          RefusalCode.SESSION_LIMIT,
          "the group has reached its limit of "
              + sessions.limits().sessionsMax()
              + " sessions. Close some, or wait until they expire");
    } else {
      long openedEpoch = sessions.openedEpoch(session);
      long ttlNanos = sessions.ttlNanos(session);
      byte[] result =
          OpenSessionCommand.wantsGroup(payload)
              ? OpenSessionCommand.encodeResult(session, ttlNanos, sessions.identity().current())
              : OpenSessionCommand.encodeResult(session, ttlNanos);
      done(session, openedEpoch, result);
    }
  }

  private void keepAlive() {
    try {
      long[] unknown = sessions.keepAlive(KeepAliveCommand.decode(cursor.payload()), timeNanos);
      done(index, epoch, KeepAliveCommand.encode(unknown, unknown.length));
    } catch (IllegalArgumentException e) {
      refuseMalformed(e);
    }
  }

  private void expire() {
    try {
      int ended = sessions.expire(ExpireSessionsCommand.decode(cursor.payload()), timeNanos);
      byte[] result = new byte[Long.BYTES];
      Bytes.putLong(result, 0, ended);
      done(index, epoch, result);
    } catch (IllegalArgumentException e) {
      refuseMalformed(e);
    }
  }

  private void done(long index, long epoch, byte[] result) {
    if (replies != null) {
      replies.done(ordinal, index, epoch, result);
    }
  }

  private void refuseMalformed(IllegalArgumentException e) {
    refuse(RefusalCode.COMMAND_FAILED, StateMachineInvoker.errorMessageOf(e));
  }

  private void refuse(RefusalCode code, String text) {
    if (replies != null) {
      replies.refused(ordinal, Refusal.of(code, text));
    }
  }

  private void refuse(SessionTable.Verdict verdict) {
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
