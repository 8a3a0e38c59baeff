// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.plain;

import com.google.common.base.Ascii;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.api.error.Closed;
import io.quorate.api.error.CommandFailed;
import io.quorate.api.error.CommandTooLarge;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.EventsGone;
import io.quorate.api.error.Halted;
import io.quorate.api.error.Indeterminate;
import io.quorate.api.error.NotLeader;
import io.quorate.api.error.Overloaded;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.error.ResultDropped;
import io.quorate.api.error.SessionExpired;
import io.quorate.api.error.TooManySessions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps failures to gRPC status codes. */
final class Statuses {
  private static final Logger log = LoggerFactory.getLogger(Statuses.class);
  private static final int DESCRIPTION_CHARS_MAX = 600;

  private Statuses() {}

  static StatusRuntimeException error(Status status, String description) {
    return status.withDescription(description).asRuntimeException();
  }

  /** Returns true if the same request may succeed later. */
  static boolean isTransient(Status status) {
    return status.getCode() == Status.Code.UNAVAILABLE
        || status.getCode() == Status.Code.RESOURCE_EXHAUSTED;
  }

  /** Shortens a description, which may quote a key. Clients reject trailers above 8 KiB. */
  static Status truncate(Status status) {
    String text = status.getDescription();
    return text == null
        ? status
        : status.withDescription(Ascii.truncate(text, DESCRIPTION_CHARS_MAX, "..."));
  }

  static Status of(Throwable failure) {
    if (failure instanceof StatusRuntimeException e) {
      return e.getStatus();
    }
    if (failure instanceof ConsensusException e) {
      return codeOf(e).augmentDescription(e.getMessage());
    }
    log.error("a plain gRPC call failed", failure);
    return Status.INTERNAL.withDescription("the call failed unexpectedly. See the replica's log");
  }

  private static Status codeOf(ConsensusException failure) {
    return switch (failure) {
      case Closed e -> Status.UNAVAILABLE;
      case Halted e -> Status.UNAVAILABLE;
      case Indeterminate e -> Status.UNAVAILABLE;
      case NotLeader e -> Status.UNAVAILABLE;
      case Overloaded e -> Status.RESOURCE_EXHAUSTED;
      case TooManySessions e -> Status.RESOURCE_EXHAUSTED;
      // Clients retry after RESOURCE_EXHAUSTED, but this command will never fit.
      case CommandTooLarge e -> Status.INVALID_ARGUMENT;
      case SessionExpired e -> Status.FAILED_PRECONDITION;
      case EventsGone e -> Status.OUT_OF_RANGE;
      case ResultDropped e -> Status.ALREADY_EXISTS;
      case CommandFailed e -> Status.INTERNAL;
      case ReadRefused e ->
          switch (e.reason()) {
            case UNAVAILABLE -> Status.UNAVAILABLE;
            case MALFORMED_COMMAND, VERSION_NOT_ACTIVE, UNSUPPORTED -> Status.INVALID_ARGUMENT;
            case MALFORMED_RESULT -> Status.INTERNAL;
            case NOT_AUTHORIZED ->
                Status.PERMISSION_DENIED.withDescription(
                    "the caller is authorized, but this replica may not forward the call. Set its"
                        + " quorate.grpc.token-file to a token with write access. The leader"
                        + " responded:");
          };
    };
  }
}
