// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.lock;

import io.quorate.api.error.CommandFailed;
import io.quorate.api.error.ReadRefused;
import io.quorate.cli.support.CommandException;
import java.util.function.Supplier;

/** Reports the mistakes that a first read of a lock reveals. */
final class LockErrors {
  private LockErrors() {}

  static <T> T explain(Supplier<T> read) {
    try {
      return read.get();
    } catch (IllegalArgumentException e) {
      throw CommandException.usageError(String.valueOf(e.getMessage()));
    } catch (CommandFailed | ReadRefused e) {
      if (e instanceof ReadRefused refused
          && refused.reason() != ReadRefused.Reason.MALFORMED_RESULT) {
        throw e;
      }
      throw CommandException.usageError(
          "this group runs another state machine. Start a group for locks with"
              + " 'quorate serve --machine coordination'");
    }
  }
}
