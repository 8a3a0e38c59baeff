// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.typed;

import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.SessionOptions;
import io.quorate.api.cbor.CborMapper;
import io.quorate.api.cbor.Layouts;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.error.ResultDropped;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.TypedStateMachine;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * A typed view of a {@link ReplicatedLog}.
 *
 * <pre>{@code
 * TypedLog<Transfer, Balance, String> accounts = TypedLog.of(log, new Accounts());
 * Balance balance = accounts.submit(new Transfer("ann", "bob", 5)).join().result();
 * }</pre>
 *
 * <p>Methods have the same contracts as those of the underlying log. If an argument cannot be
 * encoded, the codec's exception is thrown immediately. The first call compares the records with
 * those of the group, and calls fail with {@link ReadRefused} if they are incompatible.
 *
 * @param <C> the command type
 * @param <R> the result type of commands and queries
 * @param <Q> the query type
 */
public final class TypedLog<C, R, Q> implements AutoCloseable {
  private final ReplicatedLog log;
  private final ReplicatedLog checked;
  private final Codec<C> commands;
  private final Codec<R> results;
  private final Codec<Q> queries;

  private TypedLog(ReplicatedLog log, Codec<C> commands, Codec<R> results, Codec<Q> queries) {
    this.log = Objects.requireNonNull(log, "log");
    this.commands = Objects.requireNonNull(commands, "commands");
    this.results = Objects.requireNonNull(results, "results");
    this.queries = Objects.requireNonNull(queries, "queries");
    this.checked =
        LayoutAware.view(
            log,
            new Layouts(
                CborMapper.layoutOf(commands),
                CborMapper.layoutOf(results),
                CborMapper.layoutOf(queries)));
  }

  /**
   * Creates a typed view that uses the codecs of a state machine.
   *
   * @param machine any instance of the state machine; only its codecs are used
   */
  public static <C, R, Q> TypedLog<C, R, Q> of(
      ReplicatedLog log, TypedStateMachine<C, R, Q> machine) {
    return of(log, machine.commands(), machine.results(), machine.queries());
  }

  /** Creates a typed view with explicit codecs, for clients that lack the state machine class. */
  public static <C, R, Q> TypedLog<C, R, Q> of(
      ReplicatedLog log, Codec<C> commands, Codec<R> results, Codec<Q> queries) {
    return new TypedLog<>(log, commands, results, queries);
  }

  /** Returns the underlying log, for untyped operations such as {@link ReplicatedLog#watch}. */
  public ReplicatedLog log() {
    return log;
  }

  /** Submits a command that is applied exactly once. See {@link ReplicatedLog#submit(byte[])}. */
  public CompletableFuture<TypedReceipt<R>> submit(C command) {
    return typed(checked.submit(commands.encode(command)), results);
  }

  /**
   * Submits a command with a custom timeout. See {@link ReplicatedLog#submit(byte[], Duration)}.
   */
  public CompletableFuture<TypedReceipt<R>> submit(C command, Duration timeout) {
    return typed(checked.submit(commands.encode(command), timeout), results);
  }

  /** Opens a session with default options. See {@link ReplicatedLog#openSession()}. */
  public CompletableFuture<TypedSession<C, R>> openSession() {
    return openSession(SessionOptions.DEFAULT);
  }

  /** Opens a session. See {@link ReplicatedLog#openSession(SessionOptions)}. */
  public CompletableFuture<TypedSession<C, R>> openSession(SessionOptions options) {
    return DecodingFuture.of(
        checked.openSession(options), session -> new TypedSession<>(session, commands, results));
  }

  /**
   * Opens a session with a custom timeout. See {@link ReplicatedLog#openSession(SessionOptions,
   * Duration)}.
   */
  public CompletableFuture<TypedSession<C, R>> openSession(
      SessionOptions options, Duration timeout) {
    return DecodingFuture.of(
        checked.openSession(options, timeout),
        session -> new TypedSession<>(session, commands, results));
  }

  /** Submits an idempotent command. See {@link ReplicatedLog#submitIdempotent(byte[])}. */
  public CompletableFuture<TypedReceipt<R>> submitIdempotent(C command) {
    return typed(checked.submitIdempotent(commands.encode(command)), results);
  }

  /**
   * Submits an idempotent command with a custom timeout. See {@link
   * ReplicatedLog#submitIdempotent(byte[], Duration)}.
   */
  public CompletableFuture<TypedReceipt<R>> submitIdempotent(C command, Duration timeout) {
    return typed(checked.submitIdempotent(commands.encode(command), timeout), results);
  }

  /** Submits a command fenced by an epoch. See {@link ReplicatedLog#submitAs(long, byte[])}. */
  public CompletableFuture<TypedReceipt<R>> submitAs(long epoch, C command) {
    return typed(checked.submitAs(epoch, commands.encode(command)), results);
  }

  /** Resubmits the command stored in a retry ticket. See {@link ReplicatedLog#repeat(byte[])}. */
  public CompletableFuture<TypedReceipt<R>> repeat(byte[] ticket) {
    return typed(checked.repeat(ticket), results);
  }

  /** Runs a query. See {@link ReplicatedLog#read(byte[], ReadConsistency)}. */
  public CompletableFuture<R> read(Q query, ReadConsistency consistency) {
    return DecodingFuture.of(checked.read(queries.encode(query), consistency), this::answer);
  }

  /**
   * Runs a query with a custom timeout. See {@link ReplicatedLog#read(byte[], ReadConsistency,
   * Duration)}.
   */
  public CompletableFuture<R> read(Q query, ReadConsistency consistency, Duration timeout) {
    return DecodingFuture.of(
        checked.read(queries.encode(query), consistency, timeout), this::answer);
  }

  /** Closes the underlying log. See {@link ReplicatedLog#close()}. */
  @Override
  public void close() {
    log.close();
  }

  private R answer(byte[] answer) {
    try {
      return results.decode(answer);
    } catch (RuntimeException e) {
      throw new ReadRefused(
          ReadRefused.Reason.MALFORMED_RESULT, "cannot decode the query result: " + e.getMessage());
    }
  }

  static <R> CompletableFuture<TypedReceipt<R>> typed(
      CompletableFuture<Receipt> answer, Codec<R> results) {
    return DecodingFuture.of(
        answer,
        receipt -> {
          try {
            return new TypedReceipt<>(
                receipt.index(), receipt.epoch(), results.decode(receipt.result()));
          } catch (RuntimeException e) {
            throw new ResultDropped(
                "the command was applied, but its result cannot be decoded: " + e.getMessage());
          }
        });
  }
}
