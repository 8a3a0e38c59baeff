// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import java.util.List;

/**
 * A client's request.
 *
 * @param function the operation name, such as {@code "put"}; each model lists those it supports
 * @param key the target key; calls on different keys are independent
 * @param arguments the arguments, in the order that the model specifies
 */
public record Call(String function, String key, List<String> arguments) {

  /** Makes an immutable copy of the arguments. */
  public Call {
    arguments = List.copyOf(arguments);
  }

  /** Creates a call with the given arguments. */
  public static Call of(String function, String key, String... arguments) {
    return new Call(function, key, List.of(arguments));
  }

  /** Returns the argument at a zero-based position. */
  public String argument(int position) {
    return arguments.get(position);
  }

  /** Formats this call without its key. */
  public String text() {
    return arguments.isEmpty() ? function : function + " " + String.join(" ", arguments);
  }

  @Override
  public String toString() {
    return function + " " + key + (arguments.isEmpty() ? "" : " " + String.join(" ", arguments));
  }
}
