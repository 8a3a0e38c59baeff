// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

/**
 * A {@link StateMachine} with typed commands, results and queries. If these are records or sealed
 * interfaces of records, the codecs are derived automatically:
 *
 * <pre>{@code
 * final class Accounts implements TypedStateMachine<Transfer, Balance, String> {
 *   public Balance applyTyped(Transfer transfer, ApplyContext context) { … }
 *   public Balance queryTyped(String account) { … }
 *   …
 * }
 * }</pre>
 *
 * <p>Clients use the same types through {@link io.quorate.api.typed.TypedLog}.
 *
 * @param <C> the command type
 * @param <R> the result type of commands and queries
 * @param <Q> the query type
 */
public interface TypedStateMachine<C, R, Q> extends StateMachine {

  /** Returns the command codec. Defaults to {@link Codec#of(Class)} for the command type. */
  default Codec<C> commands() {
    return TypeArgumentCodecs.COMMANDS.codec(getClass());
  }

  /** Returns the result codec. Defaults to {@link Codec#lenient(Class)} for the result type. */
  default Codec<R> results() {
    return TypeArgumentCodecs.RESULTS.codec(getClass());
  }

  /** Returns the query codec. Defaults to {@link Codec#of(Class)} for the query type. */
  default Codec<Q> queries() {
    return TypeArgumentCodecs.QUERIES.codec(getClass());
  }

  /** Applies a decoded command. See {@link StateMachine#apply(byte[], ApplyContext)}. */
  R applyTyped(C command, ApplyContext context);

  /**
   * Answers a decoded query. See {@link StateMachine#query(byte[])}.
   *
   * <p>Implement either this method or {@link #queryTyped(Object, QueryContext)}.
   */
  default R queryTyped(Q query) {
    throw new UnsupportedOperationException(name() + " does not support queries");
  }

  /** Like {@link #queryTyped(Object)}, for queries that depend on the time, index or version. */
  default R queryTyped(Q query, QueryContext context) {
    return queryTyped(query);
  }

  /**
   * Returns the lowest version that can apply a decoded command. See {@link
   * StateMachine#requiredVersion(byte[])}.
   */
  default int requiredVersionTyped(C command) {
    return 1;
  }

  @Override
  default int requiredVersion(byte[] command) {
    return TypeArgumentCodecs.ACCEPTS_ANY_BYTES.get(getClass())
        ? 1
        : requiredVersionTyped(CborCodec.decodeNewCommand(commands(), command));
  }

  /**
   * Returns false if this class overrides {@link #commands}, {@link #requiredVersionTyped}, {@link
   * #requiredVersion} or {@link #frees}. Override this method to return true if that code is
   * thread-safe and never blocks.
   */
  @Override
  default boolean validatesConcurrently() {
    return StateMachine.super.validatesConcurrently()
        && !Overrides.method(getClass(), "commands")
        && !Overrides.method(getClass(), "requiredVersionTyped", Object.class);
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
    return TypeArgumentCodecs.overridesUntypedQuery(getClass())
        ? query(query)
        : results().encode(queryTyped(queries().decode(query), context));
  }
}
