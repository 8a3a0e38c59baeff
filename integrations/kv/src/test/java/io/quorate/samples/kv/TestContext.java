// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.kv;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.watch.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** A fake {@link ApplyContext} that records published events. */
record TestContext(long index, List<Event> events) implements ApplyContext {
  TestContext(long index) {
    this(index, new ArrayList<>());
  }

  @Override
  public void publish(byte[] event) {
    events.add(new Event(index, events.size(), event));
  }

  @Override
  public long epoch() {
    return 1;
  }

  @Override
  public long timeNanos() {
    return index;
  }

  @Override
  public RandomGenerator random() {
    return new SplittableRandom(index);
  }
}
