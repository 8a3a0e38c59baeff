// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.recovery;

import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Warns when a recovery, whose numbering depends on the time, runs with a clock that is behind. */
final class ClockWarning {
  private static final Duration SKEW_MAX = Duration.ofMinutes(1);

  private ClockWarning() {}

  /**
   * Prints a warning to standard error if the recovery seems to happen before its data was written.
   *
   * @param data a description of the data, for the message
   */
  static void ifBehind(Instant now, Instant written, String data, PrintWriter err) {
    if (now.plus(SKEW_MAX).isBefore(written)) {
      err.println(
          "warning: the time of this recovery ("
              + now.truncatedTo(ChronoUnit.SECONDS)
              + ") is before that of "
              + data
              + " ("
              + written
              + "). Correct the clock if it is behind, or indexes and epochs may repeat those of"
              + " an earlier recovery");
    }
  }
}
