// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.store.Agenda;
import org.jspecify.annotations.Nullable;

/** Resends the handover message until a new epoch begins or the timeout expires. */
final class HandoverNotice {
  private static final long REPEAT_NANOS = 100_000_000;

  private record Order(Handover handover, long epoch, long end, long untilNanos) {}

  private final Agenda agenda;
  private @Nullable Order order;

  HandoverNotice(Agenda agenda) {
    this.agenda = agenda;
  }

  /**
   * Starts notifying the successor after the epoch has been sealed.
   *
   * @param end the slot at which the epoch ended
   */
  void begin(Handover handover, long epoch, long end, long patienceNanos, Now now) {
    Order last = new Order(handover, epoch, end, now.monotonicNanos() + patienceNanos);
    order = last;
    later(last, now);
  }

  private void later(Order last, Now now) {
    agenda.at(now.monotonicNanos() + REPEAT_NANOS, (then, out) -> repeat(last, then, out));
  }

  private void repeat(Order last, Now now, Effects out) {
    if (!last.equals(order)) {
      return;
    }
    if (now.monotonicNanos() >= last.untilNanos) {
      end(
          Refusal.of(
              RefusalCode.INDETERMINATE,
              "the epoch is sealed, but " + last.handover.successor() + " has not taken over yet"),
          out);
      return;
    }
    out.send(
        new Outgoing(
            last.handover.successor(),
            new S3Message.HandOver(last.epoch, last.end, last.handover.successor())));
    later(last, now);
  }

  /** Completes the handover when a later epoch begins, whichever replica owns it. */
  void onEpoch(long epoch, Effects out) {
    Order last = order;
    if (last != null && epoch > last.epoch) {
      end(null, out);
    }
  }

  /** Completes the admin request, successfully if {@code why} is null. */
  void end(@Nullable Refusal why, Effects out) {
    Order last = order;
    if (last != null) {
      order = null;
      out.adminDone(last.handover.requestId(), why);
    }
  }
}
