// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

import java.util.concurrent.TimeUnit;

/** A lock for the page's only thread, which always gets it. */
public class ReentrantLock {
  /** Creates a lock. */
  public ReentrantLock() {}

  /** Returns true. */
  public boolean tryLock(long timeout, TimeUnit unit) {
    return true;
  }

  /** Does nothing. */
  public void unlock() {}
}
