// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.spring;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.TreeMap;

/**
 * A state machine that stores named sequences. A command increments a sequence, and a query returns
 * its current value.
 */
final class SequenceStateMachine implements TypedStateMachine<String, Long, String> {
  record State(Map<String, Long> values) {}

  private static final Codec<State> STATE = Codec.of(State.class);

  private final Map<String, Long> values = new TreeMap<>();

  @Override
  public Long applyTyped(String name, ApplyContext context) {
    return values.merge(name, 1L, Long::sum);
  }

  @Override
  public Long queryTyped(String name) {
    return values.getOrDefault(name, 0L);
  }

  @Override
  public SnapshotSource capture() {
    State captured = new State(Map.copyOf(values));
    return out -> STATE.encodeTo(captured, out);
  }

  @Override
  public void restore(InputStream in, int version) throws IOException {
    values.clear();
    values.putAll(STATE.decodeFrom(in).values());
  }
}
