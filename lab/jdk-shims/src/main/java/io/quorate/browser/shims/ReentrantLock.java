// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.util.concurrent.TimeUnit;

/** A no-op lock for the single-threaded browser runtime. */
public class ReentrantLock {
  /** Creates a lock. */
  public ReentrantLock() {}

  /** Always succeeds, because no other thread can hold the lock. */
  public boolean tryLock(long timeout, TimeUnit unit) {
    return true;
  }

  /** Does nothing. */
  public void unlock() {}
}
