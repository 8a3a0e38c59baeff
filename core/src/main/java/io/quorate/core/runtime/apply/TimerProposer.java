// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.api.Role;
import io.quorate.core.apply.Applier;
import io.quorate.core.batch.Batcher;
import io.quorate.core.log.CommandKind;
import io.quorate.core.outbox.Firing;
import io.quorate.core.outbox.Timers;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.runtime.shared.ApplyQueue;
import io.quorate.core.runtime.shared.LoopQueue;
import io.quorate.core.time.ConsensusClock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Proposes the firing of due timers on the leader. When the proposal is applied, every replica
 * makes the same decision from consensus time. Confined to the apply loop, except for the {@code
 * refused} callback.
 */
public final class TimerProposer implements ReplySink {
  private static final int PROPOSALS_MAX = 4096;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Applier applier;
  private final Batcher batcher;
  private final ConsensusClock time;
  private final Supplier<RoleChange> role;
  private final LoopQueue loop;
  private final ApplyQueue apply;

  /**
   * The number of fire commands in flight. No more are proposed until it is zero, because it is not
   * yet known which timers still need to fire.
   */
  private final AtomicInteger inFlight = new AtomicInteger();

  private volatile boolean refused;
  private long notBeforeNanos = Long.MIN_VALUE;

  // The consensus time and the monotonic time at which a timer was last proposed too early.
  private boolean ahead;
  private boolean wasEarly;
  private long provedNanos;
  private long provedAtNanos;

  public TimerProposer(
      Applier applier,
      Batcher batcher,
      ConsensusClock time,
      Supplier<RoleChange> role,
      LoopQueue loop,
      ApplyQueue apply) {
    this.applier = applier;
    this.batcher = batcher;
    this.time = time;
    this.role = role;
    this.loop = loop;
    this.apply = apply;
  }

  /**
   * Proposes a fire command for each timer that is due, and returns when this method must be called
   * again.
   */
  long turn(Now now) {
    Timers timers = applier.outbox().timers();
    if (timers.size() == 0 || inFlight.get() > 0 || role.get().role() != Role.LEADER) {
      return Long.MAX_VALUE;
    }
    long nowNanos = now.monotonicNanos();
    if (refused) {
      refused = false;
      notBeforeNanos = nowNanos + RETRY_NANOS;
    }
    if (wasEarly) {
      wasEarly = false;
      ahead = true;
      provedNanos = applier.timeFloorNanos();
      provedAtNanos = nowNanos;
    }
    if (nowNanos < notBeforeNanos) {
      return notBeforeNanos;
    }
    long timeNanos = timeAt(now);
    long nextNanos = timers.nextNanos();
    if (nextNanos > timeNanos) {
      long waitNanos = nextNanos - timeNanos;
      return waitNanos < 0 ? Long.MAX_VALUE : saturated(nowNanos, waitNanos);
    }
    return propose(timers, timeNanos) ? Long.MAX_VALUE : nowNanos + RETRY_NANOS;
  }

  /**
   * Estimates consensus time. If an early firing has shown that the local estimate is ahead,
   * extrapolates from the log's time instead. The extrapolation runs slightly fast, so a long wait
   * converges in a few attempts.
   */
  private long timeAt(Now now) {
    long floorNanos = applier.timeFloorNanos();
    long estimateNanos = time.at(now, floorNanos).wallNanos();
    long passedNanos = now.monotonicNanos() - provedAtNanos;
    return ahead
        ? Math.max(
            floorNanos, Math.min(estimateNanos, provedNanos + passedNanos + passedNanos / 64))
        : estimateNanos;
  }

  private static long saturated(long nowNanos, long waitNanos) {
    long atNanos = nowNanos + waitNanos;
    return atNanos < nowNanos ? Long.MAX_VALUE : atNanos;
  }

  private boolean propose(Timers timers, long timeNanos) {
    boolean proposed = false;
    for (Firing firing : timers.due(timeNanos, PROPOSALS_MAX)) {
      inFlight.incrementAndGet();
      if (!batcher.tryAppend(CommandKind.TIMER, firing.encode(), this)) {
        inFlight.decrementAndGet();
        break;
      }
      proposed = true;
    }
    if (proposed) {
      loop.wake();
    }
    return proposed;
  }

  @Override
  public void done(long tag, long index, long epoch, byte[] result) {
    // The result holds the time that remains until the timer is due.
    wasEarly |= result.length == Long.BYTES;
    inFlight.decrementAndGet();
  }

  @Override
  public void refused(long tag, Refusal refusal) {
    refused = true;
    inFlight.decrementAndGet();
  }

  @Override
  public void flush() {
    apply.wake();
  }
}
