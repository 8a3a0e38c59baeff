// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api;

import java.time.Duration;

/**
 * Options of a session, fixed when it is opened.
 *
 * @param order whether commands are applied in submission order
 * @param expireAfter how long the session survives without commands or keep-alives, in consensus
 *     time; {@link #GROUP_EXPIRY} selects the group's default
 */
public record SessionOptions(Order order, Duration expireAfter) {

  /** Order of the commands of one session. */
  public enum Order {
    /** Commands are applied in the order of the {@code submit} calls, even if some are retried. */
    SUBMISSION,
    /** Commands may be applied in any order, so a lost command does not delay the others. */
    NONE
  }

  /** Selects the group's {@code sessions.expire-after} setting, which defaults to one hour. */
  public static final Duration GROUP_EXPIRY = Duration.ZERO;

  /**
   * The default options: commands are applied in submission order, and the group's default expiry
   * is used.
   */
  public static final SessionOptions DEFAULT = new SessionOptions(Order.SUBMISSION, GROUP_EXPIRY);

  /**
   * Rejects an expiry below one second, which is too short for keep-alives to be reliable. The
   * expiry is capped at 100 years.
   */
  public SessionOptions {
    if (!expireAfter.equals(GROUP_EXPIRY) && expireAfter.compareTo(Duration.ofSeconds(1)) < 0) {
      throw new IllegalArgumentException("expireAfter must be at least 1 s, was " + expireAfter);
    }
    expireAfter = DurationLimit.cap(expireAfter);
  }
}
