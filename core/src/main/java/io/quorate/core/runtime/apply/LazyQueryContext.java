// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.api.statemachine.QueryContext;
import io.quorate.core.apply.Applier;
import io.quorate.core.port.Clock;
import io.quorate.core.time.ConsensusClock;

/** The context of a query. It reads the clock only on demand. Confined to the apply loop. */
final class LazyQueryContext implements QueryContext {
  private final Applier applier;
  private final ConsensusClock time;
  private final Clock clock;
  private long timeNanos;
  private boolean timeCached;

  LazyQueryContext(Applier applier, ConsensusClock time, Clock clock) {
    this.applier = applier;
    this.time = time;
    this.clock = clock;
  }

  /** Resets the cached time for the next query. The time is constant within a query. */
  LazyQueryContext reset() {
    timeCached = false;
    return this;
  }

  @Override
  public long index() {
    return applier.appliedIndex();
  }

  @Override
  public int version() {
    return applier.version();
  }

  @Override
  public long timeNanos() {
    if (!timeCached) {
      timeNanos = time.timeNanos(clock.now(), applier.timeFloorNanos());
      timeCached = true;
    }
    return timeNanos;
  }
}
