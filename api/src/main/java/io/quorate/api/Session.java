// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A caller whose commands are applied exactly once, whatever is lost, repeated or retried.
 *
 * <p>The group keeps the session in its replicated state: a command is known by the session and the
 * number that the session gives it, and a repeated one is answered with the first result. Safe for
 * use by several threads. What holds for the futures of a {@link ReplicatedLog} holds here.
 */
public interface Session extends AutoCloseable {

  /** Index of the command that opened the session; unique in the group for ever. */
  long id();

  /**
   * Submits one command, which is sent again, as the same one, until it is answered.
   *
   * <p>If there is no answer in time, the future ends; its outcome tells whether the command can
   * have been applied. If so, the session goes on sending it until it knows, since later commands
   * may have to wait for it. To submit it once more is another command, which may be applied as
   * well.
   *
   * @param command at most the configured {@code limits.command} bytes; not copied, do not modify
   *     before the future completes, and never after {@link CompletableFuture#cancel}
   * @return a receipt once the command is committed, durable as the backend promises, and applied;
   *     or a {@link io.quorate.api.error.ConsensusException} whose outcome tells whether it can
   *     have been applied
   */
  CompletableFuture<Receipt> submit(byte[] command);

  /**
   * As {@link #submit(byte[])}, for callers who have another time to wait than the client is
   * configured with. An implementation without a notion of time may leave it out of account.
   *
   * @param timeout positive
   */
  default CompletableFuture<Receipt> submit(byte[] command, Duration timeout) {
    return submit(command);
  }

  /**
   * Submits many commands at once: as if each was submitted in turn, but in one go, and however
   * many there are. Those for which there is no room yet wait for answers to the first ones.
   *
   * <p>They are applied in the order of the list, unless the session has none, and each for itself:
   * commands of others may come in between, and one that fails holds up none of the rest. What is
   * to be applied as a whole must be one command.
   *
   * @return an answer for each command, in the order of the list
   */
  default List<CompletableFuture<Receipt>> submitAll(List<byte[]> commands) {
    return commands.stream().map(this::submit).toList();
  }

  /**
   * As {@link #submit(byte[])}, for a command whose outcome must be known even if this process
   * dies: another one has it from {@link ReplicatedLog#repeat}. Whoever holds the ticket can have
   * the command applied, so it never ends as {@code NOT_APPLIED} once {@code keep} was called.
   *
   * @param keep is given a ticket before the command leaves, and stores it where it survives;
   *     called by this thread. Later commands of the session wait for it. If it throws, the command
   *     is never sent, and the exception is that of this method
   */
  default CompletableFuture<Receipt> submitRepeatable(byte[] command, Consumer<byte[]> keep) {
    throw new UnsupportedOperationException("this session gives no tickets");
  }

  /**
   * Ends the session in the group, so that it need not expire. Commands that may have been sent end
   * as {@link io.quorate.api.error.Indeterminate}, others as surely not applied.
   */
  @Override
  void close();
}
