// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import java.util.Optional;

/**
 * The command, result and query codecs of a {@link TypedStateMachine}.
 *
 * @param <C> the command type
 * @param <R> the result type of commands and queries
 * @param <Q> the query type
 */
public record Codecs<C, R, Q>(Codec<C> commands, Codec<R> results, Codec<Q> queries) {

  /**
   * Derives the codecs from the type arguments of a class, for clients that cannot create an
   * instance of it.
   *
   * @return empty if the class overrides one of the codec methods, so that an instance is needed
   * @throws IllegalArgumentException if one of the types has no default codec
   */
  public static <C, R, Q> Optional<Codecs<C, R, Q>> derive(
      Class<? extends TypedStateMachine<C, R, Q>> machine) {
    if (TypeArgumentCodecs.COMMANDS.isOverriddenIn(machine)
        || TypeArgumentCodecs.RESULTS.isOverriddenIn(machine)
        || TypeArgumentCodecs.QUERIES.isOverriddenIn(machine)) {
      return Optional.empty();
    }
    return Optional.of(
        new Codecs<>(
            TypeArgumentCodecs.COMMANDS.codec(machine),
            TypeArgumentCodecs.RESULTS.codec(machine),
            TypeArgumentCodecs.QUERIES.codec(machine)));
  }
}
