// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

/** Receives the successors of a model state. */
interface TransitionConsumer {

  /**
   * Adds one successor state.
   *
   * @param format a format string for {@code details}, evaluated only when a trace is needed
   */
  void add(ModelState next, String format, Object... details);
}
