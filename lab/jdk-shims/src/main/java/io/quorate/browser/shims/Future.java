// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

/** The non-blocking subset of the JDK's {@code Future}. */
public interface Future<T> {
  /** Returns true if this future is complete. */
  boolean isDone();

  /** Returns true if this future was cancelled. */
  boolean isCancelled();

  /** Cancels this future, unless it is already complete. */
  boolean cancel(boolean mayInterrupt);
}
