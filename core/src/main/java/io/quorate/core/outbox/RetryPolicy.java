// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import io.quorate.api.effect.EffectOptions;
import java.time.Duration;

/**
 * Decides whether and when a side effect is retried. Only the leader makes this decision, and it
 * replicates the result as a {@link Settlement} command. Replicas therefore stay consistent even if
 * their retry options or releases differ.
 */
final class RetryPolicy {
  /**
   * The prefix of the failure message of an expired side effect. It is stored in the log, so it
   * must not change.
   */
  private static final String EXPIRED = "maximum age exceeded: ";

  private RetryPolicy() {}

  /** Returns true if the effect is too old to be attempted at the given consensus time. */
  static boolean isExpired(WaitingEffect effect, Duration maxAge, long timeNanos) {
    // If an operator retried the effect after it expired, measure its age from that retry. The
    // effect can expire again, because the retry may have been executed just before a long outage.
    long sinceNanos = isApproved(effect) ? effect.notBeforeNanos() : effect.emittedNanos();
    return Duration.ofNanos(timeNanos - sinceNanos).compareTo(maxAge) > 0;
  }

  /**
   * Returns true if an operator retried the effect after it had expired, and no attempt has failed
   * since. An operator's retry resets the failure count but keeps the last failure message. It also
   * sets the effect's due time to the time of the retry.
   */
  private static boolean isApproved(WaitingEffect effect) {
    return effect.failures() == 0 && effect.trouble().startsWith(EXPIRED);
  }

  /** Returns the failure reason for an expired effect, including its previous failure. */
  static String expiryReason(WaitingEffect effect) {
    String previous = effect.trouble();
    if (previous.startsWith(EXPIRED)) {
      return previous;
    }
    return EXPIRED
        + "check whether the receiver has executed the effect, then retry or drop it"
        + (previous.isEmpty() ? "" : ". Last failure: " + previous);
  }

  /**
   * Returns the delay before the next attempt: the normal backoff or the delay requested by the
   * handler, whichever is longer, capped at the maximum backoff.
   */
  static Duration backoff(EffectOptions options, int attempt, Duration requested) {
    if (requested.compareTo(options.longestPause()) > 0) {
      return options.longestPause();
    }
    Duration backoff = options.pauseAfter(attempt);
    return requested.compareTo(backoff) > 0 ? requested : backoff;
  }
}
