// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import io.quorate.api.GroupId;
import io.quorate.api.effect.Effect;

/**
 * A pending side effect.
 *
 * @param emittedNanos the consensus time of the command that emitted it
 * @param failures the number of failed attempts since it was emitted or retried by an operator
 * @param notBeforeNanos the earliest consensus time of the next attempt
 * @param dead whether it is a dead letter, which only an operator can retry
 * @param trouble the reason for the last failure, or empty if there was none
 * @param lastOfKey whether it is a dead letter that no later effect of its key has followed.
 *     Earlier releases did not track this, so it is false for their dead letters
 */
public record WaitingEffect(
    Origin origin,
    long emittedNanos,
    Effect effect,
    int failures,
    long notBeforeNanos,
    boolean dead,
    String trouble,
    boolean lastOfKey) {

  static final int ERROR_CHARS_MAX = 256;

  /** Returns a newly emitted effect. */
  static WaitingEffect of(Origin origin, long timeNanos, Effect effect) {
    return new WaitingEffect(origin, timeNanos, effect, 0, timeNanos, false, "", false);
  }

  /** Returns a search key that sorts after all effects due at the given time. */
  static WaitingEffect searchKeyAfter(long timeNanos) {
    Origin last = new Origin(Long.MAX_VALUE, Integer.MAX_VALUE);
    return new WaitingEffect(
        last, 0, Effect.of("none", new byte[0]), 0, timeNanos, false, "", false);
  }

  WaitingEffect afterFailure(long nextNanos, String reason) {
    return new WaitingEffect(
        origin, emittedNanos, effect, failures + 1, nextNanos, false, truncate(reason), false);
  }

  WaitingEffect asDeadLetter(String reason) {
    return new WaitingEffect(
        origin, emittedNanos, effect, failures + 1, notBeforeNanos, true, truncate(reason), false);
  }

  WaitingEffect afterManualRetry(long timeNanos) {
    return new WaitingEffect(origin, emittedNanos, effect, 0, timeNanos, false, trouble, false);
  }

  WaitingEffect withLastOfKey(boolean last) {
    return new WaitingEffect(
        origin, emittedNanos, effect, failures, notBeforeNanos, dead, trouble, last);
  }

  /**
   * Returns true if this is a dead letter, and a later effect of its key may have been executed.
   */
  public boolean isOvertaken() {
    return dead && !lastOfKey && !effect.key().isEmpty();
  }

  private static String truncate(String text) {
    return text.length() <= ERROR_CHARS_MAX ? text : text.substring(0, ERROR_CHARS_MAX);
  }

  /**
   * Returns the idempotency key that external systems use to detect duplicate attempts. It includes
   * the time at which the effect was emitted, because an earlier group of the same name may have
   * used the same indexes.
   */
  public String idempotencyKey(GroupId group) {
    return group + "/" + origin + "-" + Long.toString(emittedNanos, Character.MAX_RADIX);
  }
}
