// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.effect;

import java.util.Objects;

/**
 * A side effect to execute outside the group. See {@link
 * io.quorate.api.statemachine.ApplyContext#emit}.
 *
 * @param type selects the handler; 1 to {@value #NAME_CHARS_MAX} characters
 * @param key the ordering key, at most {@value #NAME_CHARS_MAX} characters. Effects with the same
 *     type and key run one at a time, in the order emitted. An empty key means unordered
 * @param payload the data passed to the handler, which {@code emit} copies
 */
public record Effect(String type, String key, byte[] payload) {
  /** The maximum length of a type or key, in characters. */
  public static final int NAME_CHARS_MAX = 256;

  /** Checks that the type is not empty and that neither type nor key is too long. */
  public Effect {
    Objects.requireNonNull(payload, "payload");
    if (type.isEmpty() || type.length() > NAME_CHARS_MAX) {
      throw new IllegalArgumentException(
          "effect type must have 1 to " + NAME_CHARS_MAX + " characters, but has " + type.length());
    }
    if (key.length() > NAME_CHARS_MAX) {
      throw new IllegalArgumentException(
          "effect key must have at most "
              + NAME_CHARS_MAX
              + " characters, but has "
              + key.length());
    }
  }

  /** Creates an effect that runs after earlier effects with the same type and key. */
  public static Effect of(String type, String key, byte[] payload) {
    return new Effect(type, key, payload);
  }

  /** Creates an unordered effect. */
  public static Effect of(String type, byte[] payload) {
    return new Effect(type, "", payload);
  }

  @Override
  public String toString() {
    return type + (key.isEmpty() ? "" : " of " + key) + " (" + payload.length + " bytes)";
  }
}
