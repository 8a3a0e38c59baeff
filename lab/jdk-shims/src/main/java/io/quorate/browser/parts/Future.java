// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

/** What will become of a call. */
public interface Future<T> {
  /** Whether it has ended. */
  boolean isDone();

  /** Whether it was cancelled. */
  boolean isCancelled();

  /** Lets it fail as cancelled, unless it has ended. */
  boolean cancel(boolean mayInterrupt);
}
