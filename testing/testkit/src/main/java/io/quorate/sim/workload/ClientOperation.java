// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.ReadConsistency;
import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.sim.check.Call;
import org.jspecify.annotations.Nullable;

/**
 * A mutable record of one client operation, from invocation to completion.
 *
 * <p>A write has a command, and a read has a consistency level.
 */
final class ClientOperation {
  /** The outcome of an operation. */
  enum Status {
    /** The operation has not completed yet. */
    OPEN,
    /** The operation completed and returned a result. */
    DONE,
    /** The command was applied, but it threw an exception or its result is no longer available. */
    DONE_WITHOUT_RESULT,
    /** The operation was rejected and had no effect. */
    REFUSED,
    /** The operation may or may not have been applied. */
    UNKNOWN
  }

  final String client;
  final long id;
  final @Nullable KvCommand command;
  final @Nullable ReadConsistency consistency;
  final int key;

  /** The id of the session if it promises submission order, and otherwise 0. */
  long orderedSession;

  final long calledNanos;

  /**
   * The highest index known to any client at invocation. The operation must be ordered after it.
   */
  final long knownIndex;

  /** The ID in the history, or negative if the operation is not recorded there. */
  int historyId = -1;

  /**
   * Whether this operation resubmits the ticket of another operation, and so has the same id and
   * effect.
   */
  boolean resubmission;

  Status status = Status.OPEN;

  long index;
  @Nullable KvAnswer response;

  ClientOperation(
      String client,
      long id,
      @Nullable KvCommand command,
      @Nullable ReadConsistency consistency,
      int key,
      long calledNanos,
      long knownIndex) {
    this.client = client;
    this.id = id;
    this.command = command;
    this.consistency = consistency;
    this.key = key;

    this.calledNanos = calledNanos;
    this.knownIndex = knownIndex;
  }

  void markFailed(Outcome outcome) {
    status =
        switch (outcome) {
          case APPLIED -> Status.DONE_WITHOUT_RESULT;
          case NOT_APPLIED -> Status.REFUSED;
          case INDETERMINATE -> Status.UNKNOWN;
        };
  }

  boolean mayBeStale() {
    return consistency instanceof ReadConsistency.Bounded
        || consistency instanceof ReadConsistency.Local;
  }

  /** Returns the call for the key-value model, or null if the model does not cover it. */
  @Nullable Call modelCall() {
    String name = "k" + key;
    KvCommand written = command;
    if (written == null) {
      return mayBeStale() ? null : Call.of("get", name);
    }
    if (!written.once() || resubmission) {
      return null;
    }
    return switch (written.op()) {
      case PUT -> Call.of("put", name, Long.toString(written.a()));
      case GET -> Call.of("get", name);
      case CAS ->
          written.a() == 0
              ? Call.of("create", name, Long.toString(written.b()))
              : Call.of("cas", name, Long.toString(written.a()), Long.toString(written.b()));
      case ADD -> Call.of("incr", name, Long.toString(written.a()));
      case FAIL -> null;
    };
  }

  /** Returns the response in the format of the key-value model. */
  @Nullable String modelResponse(KvAnswer actual) {
    KvCommand written = command;
    KvCommand.Op op = written == null ? KvCommand.Op.GET : written.op();
    return switch (op) {
      case PUT, FAIL -> null;
      case GET -> actual.value() == 0 ? null : Long.toString(actual.value());
      case CAS -> Boolean.toString(actual.ok());
      case ADD -> Long.toString(actual.value());
    };
  }

  String describeRequest() {
    KvCommand written = command;
    String what =
        written == null
            ? "read k" + key + " " + consistency
            : written.op()
                + " k"
                + key
                + (written.op() == KvCommand.Op.GET ? "" : " " + written.a())
                + (written.op() == KvCommand.Op.CAS ? " to " + written.b() : "");
    return "#" + (id & 0xffffffffL) + " " + what;
  }

  @Override
  public String toString() {
    KvAnswer found = response;
    String end =
        found == null
            ? status.name()
            : (found.ok() ? "" : "mismatch, ") + found.value() + " at index " + index;
    return describeRequest() + " = " + end;
  }
}
