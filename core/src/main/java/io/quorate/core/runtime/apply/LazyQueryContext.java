// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.api.statemachine.QueryContext;
import io.quorate.core.runtime.shared.SharedState;

/** The context of a query. It reads the clock only on demand. Confined to the apply loop. */
final class LazyQueryContext implements QueryContext {
  private final SharedState shared;
  private long timeNanos;
  private boolean timeCached;

  LazyQueryContext(SharedState shared) {
    this.shared = shared;
  }

  /** Resets the cached time for the next query. The time is constant within a query. */
  LazyQueryContext reset() {
    timeCached = false;
    return this;
  }

  /** Returns a copy that another thread can use after the state has changed. */
  QueryContext freeze() {
    return new Frozen(index(), timeNanos(), version());
  }

  private record Frozen(long index, long timeNanos, int version) implements QueryContext {}

  @Override
  public long index() {
    return shared.applier.appliedIndex();
  }

  @Override
  public int version() {
    return shared.applier.version();
  }

  @Override
  public long timeNanos() {
    if (!timeCached) {
      timeNanos = shared.time.timeNanos(shared.clock.now(), shared.applier.timeFloorNanos());
      timeCached = true;
    }
    return timeNanos;
  }
}
