// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.typed;

import io.quorate.api.Session;
import io.quorate.api.statemachine.Codec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A typed view of a {@link Session}.
 *
 * @param <C> the command type
 * @param <R> the result type
 */
public final class TypedSession<C, R> implements AutoCloseable {
  private final Session session;
  private final Codec<C> commands;
  private final Codec<R> results;

  TypedSession(Session session, Codec<C> commands, Codec<R> results) {
    this.session = session;
    this.commands = commands;
    this.results = results;
  }

  /** Returns the session id. See {@link Session#id()}. */
  public long id() {
    return session.id();
  }

  /** Submits a command. See {@link Session#submit(byte[])}. */
  public CompletableFuture<TypedReceipt<R>> submit(C command) {
    return TypedLog.typed(session.submit(commands.encode(command)), results);
  }

  /** Submits a command with a custom timeout. See {@link Session#submit(byte[], Duration)}. */
  public CompletableFuture<TypedReceipt<R>> submit(C command, Duration timeout) {
    return TypedLog.typed(session.submit(commands.encode(command), timeout), results);
  }

  /** Submits several commands. See {@link Session#submitAll(List)}. */
  public List<CompletableFuture<TypedReceipt<R>>> submitAll(List<C> all) {
    return session.submitAll(all.stream().map(commands::encode).toList()).stream()
        .map(answer -> TypedLog.typed(answer, results))
        .toList();
  }

  /**
   * Submits a command whose outcome can be recovered after a crash. See {@link
   * Session#submitRepeatable(byte[], Consumer)}.
   */
  public CompletableFuture<TypedReceipt<R>> submitRepeatable(C command, Consumer<byte[]> keep) {
    return TypedLog.typed(session.submitRepeatable(commands.encode(command), keep), results);
  }

  /** Closes the session. See {@link Session#close()}. */
  @Override
  public void close() {
    session.close();
  }
}
