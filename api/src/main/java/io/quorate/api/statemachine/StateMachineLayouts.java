// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import io.quorate.api.cbor.CborMapper;
import io.quorate.api.cbor.Layout;
import io.quorate.api.cbor.Layouts;
import java.util.function.Supplier;

/**
 * Finds the record layouts of a state machine.
 *
 * @hidden
 */
public final class StateMachineLayouts {
  private StateMachineLayouts() {}

  /** Returns the layouts of the codecs, except for those that an untyped method may bypass. */
  public static Layouts of(TypedStateMachine<?, ?, ?> machine) {
    Class<?> written = StateMachineNames.userClass(machine.getClass());
    boolean typedCommands = !TypeArgumentCodecs.ACCEPTS_ANY_BYTES.get(machine.getClass());
    boolean typedQueries =
        !TypeArgumentCodecs.overridesUntypedQuery(machine.getClass())
            && !Overrides.method(written, "query", byte[].class, QueryContext.class);
    return new Layouts(
        typedCommands ? layoutOf(machine::commands) : Layout.NONE,
        typedCommands && typedQueries ? layoutOf(machine::results) : Layout.NONE,
        typedQueries ? layoutOf(machine::queries) : Layout.NONE);
  }

  private static Layout layoutOf(Supplier<Codec<?>> codec) {
    try {
      return CborMapper.layoutOf(codec.get());
    } catch (RuntimeException e) {
      return Layout.NONE; // A state machine without queries needs no codec for them.
    }
  }
}
