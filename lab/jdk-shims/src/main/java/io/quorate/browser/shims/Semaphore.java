// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.util.concurrent.TimeUnit;

/** A single-threaded semaphore that never blocks. */
public class Semaphore {
  private int permits;

  /** Creates a semaphore with the given number of permits. */
  public Semaphore(int permits) {
    this.permits = permits;
  }

  /** Releases the given number of permits. */
  public void release(int more) {
    permits += more;
  }

  /** Releases one permit. */
  public void release() {
    permits++;
  }

  /** Acquires a permit if one is available. */
  public boolean tryAcquire() {
    return permits > 0 && permits-- > 0;
  }

  /** Acquires a permit if one is available. Does not wait, since there are no other threads. */
  public boolean tryAcquire(long timeout, TimeUnit unit) {
    return tryAcquire();
  }

  /** Acquires all available permits and returns the number acquired. */
  public int drainPermits() {
    int drained = permits;
    permits = 0;
    return drained;
  }

  /** Acquires a permit, or throws if none is available. */
  public void acquire() {
    if (!tryAcquire()) {
      throw new IllegalStateException(
          "cannot wait for a permit: the browser runtime is single-threaded");
    }
  }
}
