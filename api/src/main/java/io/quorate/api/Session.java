// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A client session whose commands are applied exactly once, despite lost, duplicated or retried
 * messages.
 *
 * <p>The session is part of the replicated state. Each command is identified by its session and a
 * sequence number, and a duplicate receives the original result.
 *
 * <p>Most applications need only {@link ReplicatedLog#submit}. If you open a session, close it.
 * Otherwise it counts towards {@code sessions.max} at least until it is garbage collected.
 *
 * <p>Implementations are thread-safe. Futures behave as described in {@link ReplicatedLog}.
 */
public interface Session extends AutoCloseable {

  /**
   * Returns the session ID, which is the index of the command that opened the session. IDs are
   * never reused within a group.
   */
  long id();

  /**
   * Submits a command and retries it, with the same sequence number, until a response arrives.
   *
   * <p>The durability of a committed command depends on the backend.
   *
   * <p>On timeout the future fails, and the exception's outcome indicates whether the command may
   * have been applied. If so, the session keeps retrying until the outcome is known, because later
   * commands may have to wait for it. Calling this method again creates a new command, and both may
   * be applied.
   *
   * @param command at most {@code limits.command} bytes, which are copied
   * @return a future that completes once the command is committed and applied, or fails with a
   *     {@link io.quorate.api.error.ConsensusException}
   */
  CompletableFuture<Receipt> submit(byte[] command);

  /**
   * Like {@link #submit(byte[])}, with a custom timeout.
   *
   * @param timeout overrides the client's configured timeout; must be positive
   */
  CompletableFuture<Receipt> submit(byte[] command, Duration timeout);

  /**
   * Submits any number of commands in one call, as if each were submitted in turn. Commands beyond
   * the in-flight limit wait for earlier ones to complete. Their timeout restarts whenever the
   * session receives a result.
   *
   * <p>The commands are applied in list order, unless the session is unordered. The batch is not
   * atomic: other commands may be interleaved, and a failed command does not block the rest. Use a
   * single command for changes that must be atomic.
   *
   * @return one future per command, in list order
   */
  List<CompletableFuture<Receipt>> submitAll(List<byte[]> commands);

  /**
   * Submits a command whose outcome can be recovered with {@link ReplicatedLog#repeat} if this
   * process crashes. Otherwise it behaves like {@link #submit(byte[])}. The call creates a ticket,
   * which is a byte array that contains and identifies the command. Any process that has the ticket
   * can cause the command to be applied, so the outcome is never {@code NOT_APPLIED} once {@code
   * keep} has been called.
   *
   * @param keep receives the ticket on the calling thread before the command is sent, and must
   *     store it durably. Later commands of the session wait for it. If it throws, the command is
   *     not sent and the exception propagates to the caller
   */
  CompletableFuture<Receipt> submitRepeatable(byte[] command, Consumer<byte[]> keep);

  /**
   * Removes the session from the group without waiting for it to expire. Pending commands that may
   * have been sent fail with {@link io.quorate.api.error.Indeterminate}; the others fail with the
   * outcome {@code NOT_APPLIED}.
   */
  @Override
  void close();
}
