// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs exceptions of application code without flooding the log. A stack trace is logged for the
 * 1st, 10th, 100th and so on exception from the same place. Thread-safe.
 */
public final class UserFailureLog {
  private static final int PLACES_MAX = 256;
  private static final int FRAMES_PER_PLACE = 4;

  private final Logger log;
  private final Map<String, Long> counts = new TreeMap<>();

  public UserFailureLog(Logger log) {
    this.log = log;
  }

  /**
   * Counts a failure, and logs it unless it is suppressed as a repetition.
   *
   * @param cause the exception, or null if the code returned an invalid result
   * @return true if the failure was logged
   */
  public boolean warn(String message, @Nullable Throwable cause) {
    if (!log.isWarnEnabled()) {
      return false;
    }
    long count = count(cause == null ? "" : placeOf(cause));
    if (!isPowerOfTen(count)) {
      return false;
    }
    String text = count == 1 ? message : message + " (" + count + " similar failures so far)";
    try {
      log.warn(text, cause);
    } catch (RuntimeException e) { // The logger calls getMessage(), which is application code.
      log.warn(text);
    }
    return true;
  }

  private synchronized long count(String place) {
    boolean tracked = counts.size() < PLACES_MAX || counts.containsKey(place);
    return counts.merge(tracked ? place : "other", 1L, (sum, one) -> sum + one);
  }

  private static String placeOf(Throwable cause) {
    StringBuilder place = new StringBuilder(cause.getClass().getName());
    StackTraceElement[] frames = cause.getStackTrace();
    for (int i = 0; i < Math.min(frames.length, FRAMES_PER_PLACE); i++) {
      place.append(' ').append(frames[i].getMethodName()).append(frames[i].getLineNumber());
    }
    return place.toString();
  }

  private static boolean isPowerOfTen(long count) {
    return count == 1 || (count % 10 == 0 && isPowerOfTen(count / 10));
  }
}
