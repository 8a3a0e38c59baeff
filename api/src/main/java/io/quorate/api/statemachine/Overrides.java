// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

/** Finds the default methods that a state machine class has replaced. */
final class Overrides {
  private Overrides() {}

  /** Returns true if the class overrides or intercepts a method that validates commands. */
  static boolean validation(Class<?> type) {
    try {
      return method(type, "requiredVersion", byte[].class) || method(type, "frees", byte[].class);
    } catch (LinkageError e) {
      return true; // Another method of the class names an optional dependency.
    }
  }

  static boolean method(Class<?> machine, String name, Class<?>... parameters) {
    try {
      Class<?> owner = machine.getMethod(name, parameters).getDeclaringClass();
      return !owner.equals(StateMachine.class) && !owner.equals(TypedStateMachine.class);
    } catch (NoSuchMethodException e) {
      return true; // Only a generated subclass implements the interface.
    }
  }
}
