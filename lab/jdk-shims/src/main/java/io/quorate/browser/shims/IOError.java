// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

/** Reports a serious I/O failure. */
public class IOError extends Error {
  private static final long serialVersionUID = 1L;

  /** Creates an error with the given cause. */
  public IOError(Throwable cause) {
    super(cause);
  }
}
