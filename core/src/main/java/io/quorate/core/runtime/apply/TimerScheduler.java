// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.api.Role;
import io.quorate.core.log.CommandKind;
import io.quorate.core.outbox.Firing;
import io.quorate.core.outbox.Timers;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.runtime.shared.SharedState;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Runs on the leader and proposes a command to fire each timer that is due. When the command is
 * applied, all replicas use its consensus time to decide whether the timer fires. Confined to the
 * apply loop, except for the {@code refused} callback.
 */
final class TimerScheduler implements ReplySink {
  private static final int PROPOSALS_MAX = 4096;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final SharedState shared;
  private final Supplier<RoleChange> role;

  /**
   * The number of timer commands that are proposed but not yet applied. No more are proposed until
   * this is zero, so that the same timer is not proposed twice.
   */
  private final AtomicInteger inFlight = new AtomicInteger();

  private volatile boolean refused;
  private long notBeforeNanos = Long.MIN_VALUE;

  TimerScheduler(SharedState shared, Supplier<RoleChange> role) {
    this.shared = shared;
    this.role = role;
  }

  /**
   * Proposes a fire command for each timer that is due, and returns when this method must be called
   * again.
   */
  long turn(Now now) {
    Timers timers = shared.applier.outbox().timers();
    if (timers.size() == 0 || inFlight.get() > 0 || role.get().role() != Role.LEADER) {
      return Long.MAX_VALUE;
    }
    long nowNanos = now.monotonicNanos();
    if (refused) {
      refused = false;
      notBeforeNanos = nowNanos + RETRY_NANOS;
    }
    if (nowNanos < notBeforeNanos) {
      return notBeforeNanos;
    }
    long timeNanos = shared.time.timeNanos(now, shared.applier.timeFloorNanos());
    long nextNanos = timers.nextNanos();
    if (nextNanos > timeNanos) {
      long waitNanos = nextNanos - timeNanos;
      return waitNanos < 0 ? Long.MAX_VALUE : saturatedAdd(nowNanos, waitNanos);
    }
    return propose(timers, timeNanos) ? Long.MAX_VALUE : nowNanos + RETRY_NANOS;
  }

  private static long saturatedAdd(long nowNanos, long waitNanos) {
    long atNanos = nowNanos + waitNanos;
    return atNanos < nowNanos ? Long.MAX_VALUE : atNanos;
  }

  private boolean propose(Timers timers, long timeNanos) {
    boolean proposed = false;
    for (Firing firing : timers.due(timeNanos, PROPOSALS_MAX)) {
      inFlight.incrementAndGet();
      if (!shared.batcher.tryAppend(CommandKind.TIMER, firing.encode(), this)) {
        inFlight.decrementAndGet();
        break;
      }
      proposed = true;
    }
    if (proposed) {
      shared.queue.wake();
    }
    return proposed;
  }

  @Override
  public void done(long tag, long index, long epoch, byte[] result) {
    inFlight.decrementAndGet();
  }

  @Override
  public void refused(long tag, Refusal refusal) {
    refused = true;
    inFlight.decrementAndGet();
  }

  @Override
  public void flush() {
    shared.tasks.wake();
  }
}
