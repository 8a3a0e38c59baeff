// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.request;

import java.util.concurrent.TimeUnit;

/**
 * The deadline of a request, which restarts whenever a part of a body is transferred. Thread-safe.
 *
 * <p>Progress is invisible while the socket's send buffer drains, or while a lost packet holds back
 * received ones. The deadline therefore allows time to transfer the bytes that may be buffered.
 */
public final class TransferDeadline {
  /** The default limit of a send buffer on Linux. */
  private static final long SEND_BUFFER_BYTES = 4 << 20;

  private static final long RECEIVE_BUFFER_BYTES = 256 << 10;
  private static final long BYTES_PER_SECOND_MIN = 64 << 10;

  private final long timeoutNanos;
  private long progressNanos;
  private long bufferedBytes;

  /** Starts the timeout. */
  public TransferDeadline(long timeoutNanos, long nowNanos) {
    this.timeoutNanos = timeoutNanos;
    this.progressNanos = nowNanos;
  }

  /** Records that the connection has accepted a part of the request body. */
  public synchronized void onSent(int bytes, long nowNanos) {
    progressNanos = nowNanos;
    bufferedBytes = Math.min(bufferedBytes + bytes, SEND_BUFFER_BYTES);
  }

  /** Records that a part of the response body has arrived. */
  public synchronized void onReceived(int bytes, long nowNanos) {
    progressNanos = nowNanos;
    bufferedBytes = Math.min(bufferedBytes + bytes, RECEIVE_BUFFER_BYTES);
  }

  synchronized long remainingNanos(long nowNanos) {
    return TimeUnit.MILLISECONDS.toNanos(idleLimitMillis()) - Math.max(0, nowNanos - progressNanos);
  }

  /** Returns how long the request may go without visible progress. */
  synchronized long idleLimitMillis() {
    return TimeUnit.NANOSECONDS.toMillis(timeoutNanos)
        + TimeUnit.SECONDS.toMillis(bufferedBytes / BYTES_PER_SECOND_MIN);
  }
}
