// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

import org.jspecify.annotations.Nullable;

/** Why a stage failed that depends on another one. */
public class CompletionException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** For this cause. */
  public CompletionException(@Nullable Throwable cause) {
    super(cause);
  }

  /** For this cause, told in words. */
  public CompletionException(@Nullable String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
