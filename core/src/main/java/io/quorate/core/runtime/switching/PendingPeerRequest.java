// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One request to a replica. The sender is woken when the response arrives, and then reads it. */
final class PendingPeerRequest implements ReplySink {
  private final long deadlineNanos;
  private final Runnable wake;
  private volatile byte @Nullable [] result;
  private volatile @Nullable Refusal refusal;

  PendingPeerRequest(long deadlineNanos, Runnable wake) {
    this.deadlineNanos = deadlineNanos;
    this.wake = wake;
  }

  static PendingPeerRequest send(
      Supplier<Gateway> connection,
      Gateway.Subject subject,
      byte[] request,
      long deadlineNanos,
      Runnable wake) {
    PendingPeerRequest call = new PendingPeerRequest(deadlineNanos, wake);
    try {
      Gateway peer = connection.get();
      peer.ask(subject, request, call, 0);
      peer.flush();
    } catch (RuntimeException e) {
      // A peer that cannot be contacted must not halt this replica or block its switch.
      call.refusal = Refusal.of(RefusalCode.NOT_READY, "failed to send the request: " + e);
    }
    return call;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  /** Returns true if the call has succeeded, failed or timed out. */
  boolean isComplete(long nowNanos) {
    return result != null || refusal != null || nowNanos >= deadlineNanos;
  }

  /** Returns the response, or null if the call has not succeeded. */
  byte @Nullable [] result() {
    return result;
  }

  /** Returns the reason why a completed call has no result. */
  String failure() {
    Refusal why = refusal;
    return why == null ? "the request timed out" : why.text();
  }

  @Override
  public void done(long tag, long index, long epoch, byte[] response) {
    result = response;
  }

  @Override
  public void refused(long tag, Refusal why) {
    refusal = why;
  }

  @Override
  public void flush() {
    wake.run();
  }
}
