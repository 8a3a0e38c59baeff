// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

/**
 * An immutable view of the state, which answers one query while more commands are applied. See
 * {@link StateMachine#queryView}.
 */
@FunctionalInterface
public interface QueryView extends AutoCloseable {

  /**
   * Returns the answer that {@link StateMachine#query(byte[], QueryContext)} would have given when
   * this view was created. Called at most once, on a different thread from {@code apply}. Other
   * views may be answering at the same time.
   *
   * @param context the index, time and version at which this view was created
   */
  byte[] answer(QueryContext context);

  /** Releases the view's resources. Called exactly once, on any thread, even without an answer. */
  @Override
  default void close() {}
}
