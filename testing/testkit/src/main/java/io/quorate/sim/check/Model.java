// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of one key, against which concurrent histories are checked. Methods
 * must be pure. States must be immutable and implement {@code equals} and {@code hashCode}.
 *
 * @param <S> the state of one key
 */
public interface Model<S> {

  /** Returns the model's display name. */
  String title();

  /** Returns the initial state of a key. */
  S initial();

  /**
   * Returns the state after a call.
   *
   * @param answer the response, or null if it is unknown, in which case any response is allowed
   * @return the next state, or null if the response is impossible in this state
   */
  @Nullable S step(S state, Call call, @Nullable Answer answer);

  /**
   * Returns true if a call with this response never changes the state. Examples are reads and
   * rejected updates.
   *
   * @param answer the response, or null if it is unknown
   */
  boolean isRead(Call call, @Nullable Answer answer);

  /** Returns the initial value in the form that {@link #touch} uses, or null if there is none. */
  default @Nullable String initialValue() {
    return null;
  }

  /**
   * Returns the values that a call reads and writes, for a fast check before the search. Returns
   * null if the call may write an unknown value, or if states are not single values.
   *
   * @param answer the response, or null if it is unknown; then report what the call would write if
   *     it took effect
   */
  default @Nullable Touch touch(Call call, @Nullable Answer answer) {
    return null;
  }

  /** Formats a state for reports. */
  default String describe(S state) {
    return String.valueOf(state);
  }
}
