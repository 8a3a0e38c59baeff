// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Warns if the local clock is behind during a recovery. The clock matters because a recovery
 * derives the new log indexes from the current time.
 */
final class RecoveryClockCheck {
  private static final Duration SKEW_MAX = Duration.ofMinutes(1);

  private RecoveryClockCheck() {}

  /**
   * Prints a warning to standard error if the current time is earlier than the time at which the
   * data was written.
   *
   * @param data a description of the data, for the message
   */
  static void warnIfBehind(Instant now, Instant written, String data, PrintWriter err) {
    if (now.plus(SKEW_MAX).isBefore(written)) {
      err.println(
          "warning: the time of this recovery ("
              + now.truncatedTo(ChronoUnit.SECONDS)
              + ") is earlier than the timestamp of "
              + data
              + " ("
              + written
              + "). Check the system clock. If it is behind, indexes and epochs from an earlier"
              + " recovery may be reused");
    }
  }
}
