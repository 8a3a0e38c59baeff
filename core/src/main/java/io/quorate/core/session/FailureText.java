// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import io.quorate.api.error.CommandFailed;
import io.quorate.api.error.CommandRejected;

/**
 * Encodes an exception of the state machine for responses and for the session table.
 *
 * <p>A {@link CommandRejected} is {@code rejected with REASON: MESSAGE}, and any other exception is
 * {@code CLASS: MESSAGE}. Class names have no spaces, so the two cannot be confused. Snapshots
 * contain these forms, so they must not change. Every release stores and forwards them unchanged,
 * which is why rejections need no feature level.
 */
public final class FailureText {
  private static final int CHARS_MAX = 256;
  private static final String REJECTED = "rejected with ";
  private static final String SEPARATOR = ": ";

  private FailureText() {}

  /** Encodes an exception, truncating a long message. */
  public static String encode(Throwable e) {
    if (e instanceof CommandRejected rejected) {
      return REJECTED + rejected.reason() + SEPARATOR + truncate(String.valueOf(e.getMessage()));
    }
    try {
      return truncate(e.getClass().getName() + SEPARATOR + e.getMessage());
    } catch (RuntimeException ignored) { // getMessage() is user code and can also throw.
      return truncate(e.getClass().getName() + " without a message");
    }
  }

  /** Returns the exception for the caller. */
  public static CommandFailed decode(String text) {
    int end = text.indexOf(SEPARATOR);
    try {
      return text.startsWith(REJECTED) && end >= 0
          ? new CommandRejected(
              text.substring(REJECTED.length(), end), text.substring(end + SEPARATOR.length()))
          : new CommandFailed(text);
    } catch (IllegalArgumentException invalidReason) {
      return new CommandFailed(text);
    }
  }

  private static String truncate(String text) {
    return text.length() <= CHARS_MAX ? text : text.substring(0, CHARS_MAX);
  }
}
