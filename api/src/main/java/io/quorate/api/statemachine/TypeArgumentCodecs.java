// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import io.quorate.api.cbor.ResolvedType;

/** Derives the default codec for one type argument of {@code TypedStateMachine<C, R, Q>}. */
final class TypeArgumentCodecs extends ClassValue<Codec<?>> {
  static final TypeArgumentCodecs COMMANDS = new TypeArgumentCodecs(0, "commands", false);
  static final TypeArgumentCodecs RESULTS = new TypeArgumentCodecs(1, "results", true);
  static final TypeArgumentCodecs QUERIES = new TypeArgumentCodecs(2, "queries", false);

  /**
   * Caches whether a state machine class overrides {@code query(byte[])}. If it does, queries must
   * be routed through that override.
   */
  private static final ClassValue<Boolean> OVERRIDES_UNTYPED_QUERY =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> machine) {
          // Inspect the user's class, because a framework-generated subclass also overrides every
          // intercepted method.
          return Overrides.method(StateMachineNames.userClass(machine), "query", byte[].class);
        }
      };

  /**
   * Caches whether a state machine class overrides {@code apply} but not {@code
   * requiredVersionTyped}. Such a class may accept commands that its codec cannot decode, so its
   * commands are not validated before they are logged.
   */
  static final ClassValue<Boolean> ACCEPTS_ANY_BYTES =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> machine) {
          Class<?> written = StateMachineNames.userClass(machine);
          return Overrides.method(written, "apply", byte[].class, ApplyContext.class)
              && !Overrides.method(written, "requiredVersionTyped", Object.class);
        }
      };

  private final int position;
  private final String method;
  private final boolean lenient;

  private TypeArgumentCodecs(int position, String method, boolean lenient) {
    this.position = position;
    this.method = method;
    this.lenient = lenient;
  }

  static boolean overridesUntypedQuery(Class<?> machine) {
    return OVERRIDES_UNTYPED_QUERY.get(machine);
  }

  /** Returns whether a class replaces the default codec for this type argument. */
  boolean isOverriddenIn(Class<?> machine) {
    return Overrides.method(machine, method);
  }

  /** Returns the cached codec for a state machine class. */
  @SuppressWarnings("unchecked") // The compiler has checked that this type argument is T.
  <T> Codec<T> codec(Class<?> machine) {
    return (Codec<T>) get(machine);
  }

  @Override
  protected Codec<?> computeValue(Class<?> machine) {
    try {
      ResolvedType use = ResolvedType.of(machine).as(TypedStateMachine.class);
      if (use == null || use.arguments().isEmpty()) {
        throw new IllegalArgumentException(
            "the class does not specify the type arguments of TypedStateMachine");
      }
      return new CborCodec<>(use.arguments().get(position), lenient);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          machine.getName()
              + " must implement "
              + method
              + "(), because no default codec is available: "
              + e.getMessage(),
          e);
    }
  }
}
