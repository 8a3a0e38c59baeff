// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.store.TimerQueue;
import org.jspecify.annotations.Nullable;

/**
 * Resends the {@code HandOver} message of a leadership transfer until a new epoch begins or the
 * timeout expires.
 */
final class LeadershipTransferNotifier {
  private static final long RESEND_INTERVAL_NANOS = 100_000_000;

  private record Notification(PendingTransfer handover, long epoch, long end, long deadlineNanos) {}

  private final TimerQueue timers;
  private @Nullable Notification notification;

  LeadershipTransferNotifier(TimerQueue timers) {
    this.timers = timers;
  }

  /**
   * Starts notifying the successor after the epoch has been fenced.
   *
   * @param end the slot at which the epoch ended
   */
  void begin(PendingTransfer handover, long epoch, long end, long timeoutNanos, Now now) {
    Notification current =
        new Notification(handover, epoch, end, now.monotonicNanos() + timeoutNanos);
    notification = current;
    scheduleResend(current, now);
  }

  private void scheduleResend(Notification current, Now now) {
    timers.scheduleAt(
        now.monotonicNanos() + RESEND_INTERVAL_NANOS, (then, out) -> resend(current, then, out));
  }

  private void resend(Notification current, Now now, Effects out) {
    if (!current.equals(notification)) {
      return;
    }
    if (now.monotonicNanos() >= current.deadlineNanos) {
      end(
          Refusal.of(
              RefusalCode.INDETERMINATE,
              "leadership transfer timed out: the leader has stepped down, but "
                  + current.handover.successor()
                  + " has not taken over yet"),
          out);
      return;
    }
    out.send(
        new Outgoing(
            current.handover.successor(),
            new S3Message.HandOver(current.epoch, current.end, current.handover.successor())));
    scheduleResend(current, now);
  }

  /**
   * Completes the leadership transfer when a later epoch begins, regardless of which replica leads
   * it.
   */
  void onEpoch(long epoch, Effects out) {
    Notification current = notification;
    if (current != null && epoch > current.epoch) {
      end(null, out);
    }
  }

  /** Completes the admin request, successfully if {@code reason} is null. */
  void end(@Nullable Refusal reason, Effects out) {
    Notification current = notification;
    if (current != null) {
      notification = null;
      out.adminDone(current.handover.requestId(), reason);
    }
  }
}
