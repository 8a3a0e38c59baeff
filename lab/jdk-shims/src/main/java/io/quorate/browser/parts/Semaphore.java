// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

import java.util.concurrent.TimeUnit;

/** Permits that nobody can wait for. */
public class Semaphore {
  private int permits;

  /** With so many permits. */
  public Semaphore(int permits) {
    this.permits = permits;
  }

  /** Adds so many. */
  public void release(int more) {
    permits += more;
  }

  /** Adds one. */
  public void release() {
    permits++;
  }

  /** Takes one if there is one. */
  public boolean tryAcquire() {
    return permits > 0 && permits-- > 0;
  }

  /** Takes one if there is one; no other thread could release one during the timeout. */
  public boolean tryAcquire(long timeout, TimeUnit unit) {
    return tryAcquire();
  }

  /** Takes all permits and returns their number. */
  public int drainPermits() {
    int drained = permits;
    permits = 0;
    return drained;
  }

  /** Takes one, which must be there. */
  public void acquire() {
    if (!tryAcquire()) {
      throw new IllegalStateException("waits for what only this thread could do");
    }
  }
}
