// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import java.util.Arrays;

/**
 * Calls the codecs of a {@link TypedStateMachine}. The leader decodes commands on the callers'
 * threads while it applies others. A user's own codecs need not be thread-safe and may share a
 * serializer, so calls to them hold a lock.
 */
final class TypedCalls {
  private record Traits(boolean ownCodec, boolean acceptsAnyBytes) {}

  private static final ClassValue<Traits> TRAITS =
      new ClassValue<>() {
        @Override
        protected Traits computeValue(Class<?> machine) {
          Class<?> written = StateMachineNames.userClass(machine);
          return new Traits(
              TypeArgument.COMMANDS.isOverriddenIn(written),
              TypeArgument.overrides(written, "apply", byte[].class, ApplyContext.class)
                  && !TypeArgument.overrides(written, "requiredVersionTyped", Object.class));
        }
      };

  /** Not the state machine's own monitor, which it may hold for a whole command. */
  private static final Object[] LOCKS = new Object[64];

  static {
    Arrays.setAll(LOCKS, unused -> new Object());
  }

  private TypedCalls() {}

  /** Returns true if the machine overrides {@code apply}, and so may accept other formats. */
  static boolean acceptsAnyBytes(TypedStateMachine<?, ?, ?> machine) {
    return TRAITS.get(machine.getClass()).acceptsAnyBytes;
  }

  static <C> C decodeCommand(TypedStateMachine<C, ?, ?> machine, byte[] command) {
    if (!needsLock(machine)) {
      return machine.commands().decode(command);
    }
    synchronized (lockOf(machine)) {
      return machine.commands().decode(command);
    }
  }

  static <Q> Q decodeQuery(TypedStateMachine<?, ?, Q> machine, byte[] query) {
    if (!needsLock(machine)) {
      return machine.queries().decode(query);
    }
    synchronized (lockOf(machine)) {
      return machine.queries().decode(query);
    }
  }

  static <R> byte[] encodeResult(TypedStateMachine<?, R, ?> machine, R result) {
    if (!needsLock(machine)) {
      return machine.results().encode(result);
    }
    synchronized (lockOf(machine)) {
      return machine.results().encode(result);
    }
  }

  private static boolean needsLock(TypedStateMachine<?, ?, ?> machine) {
    return TRAITS.get(machine.getClass()).ownCodec;
  }

  private static Object lockOf(TypedStateMachine<?, ?, ?> machine) {
    return LOCKS[System.identityHashCode(machine) & (LOCKS.length - 1)];
  }
}
