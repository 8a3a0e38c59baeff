// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.cbor.UnknownFieldException;
import io.quorate.api.error.CommandRejected;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.QueryView;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.log.Slab;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.session.FailureText;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Calls the user's state machine, and decides whether an exception fails only the call or halts the
 * replica. Confined to the apply loop, except for {@link #currentCallId}.
 */
final class StateMachineInvoker {

  private static final int CAUSES_MAX = 16;
  private static final byte[] EMPTY = {};

  private final StateMachine machine;
  private final int resultBytesMax;
  private final List<CommandId> skipped;
  private final AtomicLong currentCallId = new AtomicLong();
  private final ThreadState thread = new ThreadState();
  private FailureListener listener = (message, cause) -> {};
  private @Nullable CallingReplica replica;
  private @Nullable CallingReplica outerReplica;
  private long queries;
  private @Nullable String failure;
  private long failureCount;

  StateMachineInvoker(StateMachine machine, int resultBytesMax, List<CommandId> skipped) {
    this.machine = machine;
    this.resultBytesMax = resultBytesMax;
    this.skipped = skipped;
  }

  /** See {@link Applier#currentCallId}. */
  long currentCallId() {
    return currentCallId.get();
  }

  /** Returns the error message of the last command, or null if the command succeeded. */
  @Nullable String failure() {
    return failure;
  }

  long failureCount() {
    return failureCount;
  }

  FailureListener listener() {
    return listener;
  }

  void setListener(FailureListener listener) {
    this.listener = listener;
  }

  @Nullable CallingReplica replica() {
    return replica;
  }

  void setReplica(CallingReplica replica) {
    this.replica = replica;
  }

  /**
   * Applies a command. The returned bytes are a valid result only if {@link #failure} then returns
   * null.
   *
   * @param record the log record that holds the command, or the timer or effect that triggers it
   * @param trigger describes that timer or effect, or is null if a client submitted the command
   * @throws FatalApplyException if the command cannot be decoded here, or ends in an {@link Error}
   */
  byte[] apply(
      byte[] command, DefaultApplyContext context, Slab.Cursor record, @Nullable String trigger) {
    enter(context.index());
    try {
      failure = null;
      if (isSkipped(record, context.index())) {
        return fail("an operator skipped this command with state-machine.skip", null, trigger);
      }
      byte[] result = context.apply(machine, command, record);
      if (result == null) {
        return fail("the state machine returned null", null, trigger);
      }
      return result.length > resultBytesMax
          ? fail(
              "the result has " + result.length + " bytes, more than " + resultBytesMax,
              null,
              trigger)
          // The state machine may reuse the array, or keep it in its state.
          : result.clone();
    } catch (CommandRejected e) {
      return fail(FailureText.encode(e), e, trigger);
    } catch (Exception e) {
      throwIfStorageFailed(e);
      // Catch Exception, because other JVM languages can throw checked exceptions here. If the
      // leader validated the command but this replica cannot decode it, the replica must halt.
      // Earlier releases did not validate commands, so an unvalidated command may really be
      // malformed. In that case only the command fails.
      if (record.wasValidated()) {
        requireDecodable(LoggedCommand.at(record, context.index()));
      }
      return fail(FailureText.encode(e), e, trigger);
    } catch (Error e) {
      throwIfStorageFailed(e);
      throw crashException(LoggedCommand.at(record, context.index()), e);
    } finally {
      exit();
    }
  }

  /**
   * Migrates the state to the state machine version that the context specifies.
   *
   * @throws FatalApplyException if the code is too old, or the migration throws
   */
  void upgrade(int fromVersion, DefaultApplyContext context) {
    if (context.version() > machine.version()) {
      throw new FatalApplyException(
          unsupportedVersionMessage(machine, context.version(), "command " + context.index()),
          null);
    }
    enter(context.index());
    try {
      machine.upgrade(fromVersion, context);
      context.commit();
    } catch (Exception | Error e) {
      throwIfStorageFailed(e);
      throw new FatalApplyException(
          "the upgrade from version "
              + fromVersion
              + " to "
              + context.version()
              + " at command "
              + context.index()
              + " failed with "
              + FailureText.encode(e)
              + ". Fix upgrade() and restart",
          e);
    } finally {
      exit();
    }
  }

  /** See {@link Applier#query(byte[], QueryContext, boolean)}. */
  QueryResult query(byte[] query, QueryContext context, boolean mayDetach, HeldRecords records) {
    enter(--queries);
    try {
      QueryView view = mayDetach ? machine.queryView(query) : null;
      return view == null
          ? new QueryResult.Answer(copyOfAnswer(machine.query(query, context)))
          : new DetachedQuery(view, records.copyForQuery(), replica, listener);
    } catch (Throwable e) {
      throwIfStorageFailed(e);
      // Any other Error fails only this query, because queries do not modify the state.
      throw QueryFailedException.report(e, listener);
    } finally {
      exit();
    }
  }

  /** Copies an answer, because the state machine may reuse the array or keep it in its state. */
  static byte[] copyOfAnswer(byte[] answer) {
    return Objects.requireNonNull(answer, "the state machine returned null for a query").clone();
  }

  /** Returns the digest of the state, or null if there is none. */
  byte @Nullable [] digest() {
    enter(--queries);
    try {
      byte[] digest = machine.digest();
      return digest == null ? null : digest.clone();
    } catch (Exception | Error e) {
      // An exception in digest() must not halt every replica.
      listener.onFailure("StateMachine.digest() failed, so this digest is not compared", e);
      return null;
    } finally {
      exit();
    }
  }

  /** See {@link Applier#runWithWatchdog}. */
  void runWithWatchdog(Runnable call) {
    enter(--queries);
    CallingReplica.swap(outerReplica); // The call also runs the callbacks of refused commands.
    try {
      call.run();
    } finally {
      exit();
    }
  }

  private void enter(long callId) {
    thread.save();
    outerReplica = CallingReplica.swap(replica);
    currentCallId.lazySet(callId);
  }

  private void exit() {
    currentCallId.lazySet(0);
    CallingReplica.swap(outerReplica);
    thread.restore();
  }

  static String unsupportedVersionMessage(StateMachine machine, int active, String where) {
    return "version "
        + active
        + " of "
        + machine.name()
        + " is active as of "
        + where
        + ", but this replica's code supports only version "
        + machine.version()
        + ". Start this replica with version "
        + active
        + " or later";
  }

  private boolean isSkipped(Slab.Cursor record, long index) {
    for (int i = 0; i < skipped.size(); i++) {
      CommandId id = skipped.get(i);
      if (id.index() == index && id.equals(CommandId.of(index, record.payload()))) {
        return true;
      }
    }
    return false;
  }

  private byte[] fail(String reason, @Nullable Exception cause, @Nullable String trigger) {
    failure = reason;
    boolean rejected = cause instanceof CommandRejected;
    if (!rejected) {
      failureCount++;
    }
    long index = currentCallId.get();
    if (trigger != null) {
      listener.onBackgroundFailure(
          "command " + index + " of " + trigger + " failed and will not be retried: " + reason,
          cause);
    } else if (!rejected) {
      listener.onFailure("command " + index + " failed in the state machine: " + reason, cause);
    }
    return EMPTY;
  }

  /**
   * Halts the replica if a {@code RocksState} caused the failure. The call is not at fault, and
   * other replicas can serve it. Any other {@code IOError} may depend on the query, which the
   * client would then retry until it has halted a majority.
   */
  private static void throwIfStorageFailed(Throwable failure) {
    StorageFault fault = storageFaultIn(failure);
    if (fault != null) {
      throw new FatalApplyException(
          StopReason.STORAGE_FAILED,
          "the state machine cannot access its storage: " + fault.getMessage(),
          failure);
    }
  }

  /** Returns the fault of a {@code RocksState} that caused the failure, or null. */
  static @Nullable StorageFault storageFaultIn(Throwable failure) {
    Throwable cause = failure;
    for (int i = 0; cause != null && i < CAUSES_MAX; i++, cause = cause.getCause()) {
      if (cause instanceof StorageFault) {
        return (StorageFault) cause;
      }
    }
    return null;
  }

  private void requireDecodable(LoggedCommand command) {
    try {
      var _ = machine.requiredVersion(command.payload().clone());
    } catch (UnknownFieldException e) {
      // Earlier releases logged and applied such commands, so this one fails as it did then.
    } catch (Exception | Error e) {
      throw new FatalApplyException(
          "the state machine cannot decode "
              + command.describe(command.type())
              + ", which the leader accepted: "
              + FailureText.encode(e)
              + ". Start this replica with a version of the application that supports the"
              + " command",
          null);
    }
  }

  private FatalApplyException crashException(LoggedCommand command, Error error) {
    return new FatalApplyException(
        command.describe(command.type(machine))
            + " crashed the state machine with "
            + (error.getMessage() == null ? error.getClass().getName() : error.toString())
            + ". Fix the code and restart. "
            + command.skipInstructions(),
        error);
  }
}
