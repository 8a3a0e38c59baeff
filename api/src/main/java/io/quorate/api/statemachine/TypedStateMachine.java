// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

/**
 * A {@link StateMachine} without byte handling. If commands, results and queries are records, or
 * sealed interfaces of records, the typed methods are all there is to write:
 *
 * <pre>{@code
 * final class Accounts implements TypedStateMachine<Transfer, Balance, String> {
 *   public Balance applyTyped(Transfer transfer, ApplyContext context) { … }
 *   public Balance queryTyped(String account) { … }
 *   …
 * }
 * }</pre>
 *
 * <p>Callers have the same types by {@link io.quorate.api.typed.TypedLog}.
 *
 * @param <C> commands
 * @param <R> results of commands and queries
 * @param <Q> queries
 */
public interface TypedStateMachine<C, R, Q> extends StateMachine {

  /** Codec of commands. By default what {@link Codec#of(Class)} says of the type. */
  default Codec<C> commands() {
    return TypeArgument.COMMANDS.codec(getClass());
  }

  /** Codec of results. By default what {@link Codec#lenient(Class)} says of the type. */
  default Codec<R> results() {
    return TypeArgument.RESULTS.codec(getClass());
  }

  /** Codec of queries. By default what {@link Codec#of(Class)} says of the type. */
  default Codec<Q> queries() {
    return TypeArgument.QUERIES.codec(getClass());
  }

  /** As {@link StateMachine#apply(byte[], ApplyContext)}. */
  R applyTyped(C command, ApplyContext context);

  /**
   * As {@link StateMachine#query(byte[])}.
   *
   * <p>Implement this or {@link #queryTyped(Object, QueryContext)}.
   */
  default R queryTyped(Q query) {
    throw new UnsupportedOperationException(name() + " answers no queries");
  }

  /** As {@link #queryTyped(Object)}, for state machines whose answers depend on the time. */
  default R queryTyped(Q query, QueryContext context) {
    return queryTyped(query);
  }

  /** As {@link StateMachine#requiredVersion(byte[])}, for a command that could be decoded. */
  default int requiredVersionTyped(C command) {
    return 1;
  }

  @Override
  default int requiredVersion(byte[] command) {
    return TypeArgument.ACCEPTS_ANY_BYTES.get(getClass())
        ? 1
        : requiredVersionTyped(commands().decode(command));
  }

  /**
   * Returns false if this class overrides {@link #commands}, because a custom codec need not be
   * thread-safe. Override this method too if it is.
   */
  @Override
  default boolean validatesConcurrently() {
    return !TypeArgument.COMMANDS.isOverriddenIn(StateMachineNames.userClass(getClass()));
  }

  @Override
  default byte[] apply(byte[] command, ApplyContext context) {
    return results().encode(applyTyped(commands().decode(command), context));
  }

  @Override
  default byte[] query(byte[] query) {
    return results().encode(queryTyped(queries().decode(query)));
  }

  @Override
  default byte[] query(byte[] query, QueryContext context) {
    return TypeArgument.answersBytes(getClass())
        ? query(query)
        : results().encode(queryTyped(queries().decode(query), context));
  }
}
