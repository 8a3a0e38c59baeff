// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

/** Does nothing, because the browser has no interrupts or class loaders. */
public final class ThreadState {
  /** Returns this instance. */
  public ThreadState save() {
    return this;
  }

  /** Does nothing. */
  public void restore() {}

  static boolean setInterrupted(boolean value) {
    return false;
  }
}
