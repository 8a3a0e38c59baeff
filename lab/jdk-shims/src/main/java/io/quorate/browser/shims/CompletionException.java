// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import org.jspecify.annotations.Nullable;

/** Wraps the failure of a stage for the stages that depend on it. */
public class CompletionException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the given cause. */
  public CompletionException(@Nullable Throwable cause) {
    super(cause);
  }

  /** Creates an exception with the given message and cause. */
  public CompletionException(@Nullable String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
