// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.batch;

import java.util.concurrent.atomic.AtomicLong;

/** Limits the total size of commands that are admitted but not yet answered. Thread-safe. */
public final class AdmissionLimiter {
  private final long bytesMax;
  private final AtomicLong bytes = new AtomicLong();

  /** Creates a limiter that allows up to {@code bytesMax} bytes of commands in flight. */
  public AdmissionLimiter(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /**
   * Reserves bytes, or returns false if that would exceed the limit. An oversized command is
   * admitted if nothing else is in flight.
   */
  public boolean tryAdmit(long commandBytes) {
    long taken = bytes.addAndGet(commandBytes);
    if (taken > bytesMax && taken != commandBytes) {
      bytes.addAndGet(-commandBytes);
      return false;
    }
    return true;
  }

  /** Releases reserved bytes. Must be called exactly once for all admitted bytes. */
  public void release(long commandBytes) {
    bytes.addAndGet(-commandBytes);
  }

  /** Returns the number of reserved bytes. */
  public long bytes() {
    return bytes.get();
  }

  /** Returns the maximum number of bytes that may be in flight. */
  public long bytesMax() {
    return bytesMax;
  }
}
