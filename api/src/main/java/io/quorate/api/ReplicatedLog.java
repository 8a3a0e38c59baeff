// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api;

import io.quorate.api.watch.Watch;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A client of a replicated state machine. The interface is the same for every backend, and for both
 * in-process and remote clients.
 *
 * <pre>{@code
 * Receipt receipt = log.submit(command).join();
 * byte[] answer = log.read(query, ReadConsistency.LINEARIZABLE).join();
 * }</pre>
 *
 * <p>All methods are thread-safe, and only {@link #close} blocks. A null argument causes an
 * immediate exception. Every future eventually completes, with either a value or a {@link
 * io.quorate.api.error.ConsensusException}.
 *
 * <p>Callbacks on the futures may block. Unless the client is configured otherwise, they run on a
 * shared pool, in no particular order. As with any {@link CompletableFuture}, a thread that waits
 * for a future may run that future's callbacks.
 *
 * <p>{@link CompletableFuture#cancel} does not undo a command. If the command has not been sent
 * yet, it never will be; otherwise it may still be applied.
 */
public interface ReplicatedLog extends AutoCloseable {

  /**
   * Submits a command that is applied exactly once, although the client retries it after lost
   * responses and leader changes. The commands that one client submits with this method are applied
   * in submission order.
   *
   * <p>The client opens a {@link Session} when it needs one, and replaces it if it has expired. If
   * the future fails with {@link io.quorate.api.error.Indeterminate}, the command is applied at
   * most once. Calling this method again creates a new command, and both may be applied.
   *
   * @param command at most {@code limits.command} bytes, which are copied
   * @return a future that completes once the command is committed and applied
   */
  CompletableFuture<Receipt> submit(byte[] command);

  /** Like {@link #submit(byte[])}, with a custom timeout, which must be positive. */
  CompletableFuture<Receipt> submit(byte[] command, Duration timeout);

  /** Opens a session with {@link SessionOptions#DEFAULT}. */
  default CompletableFuture<Session> openSession() {
    return openSession(SessionOptions.DEFAULT);
  }

  /** Opens a session. Once the future completes, the session survives any restart of replicas. */
  CompletableFuture<Session> openSession(SessionOptions options);

  /**
   * Opens a session with a custom timeout.
   *
   * @param timeout overrides the client's configured timeout; must be positive
   */
  CompletableFuture<Session> openSession(SessionOptions options, Duration timeout);

  /**
   * Submits a command without a session, with at-least-once semantics. If a response is lost, the
   * client retries and the command may be applied again, so it must be idempotent.
   */
  CompletableFuture<Receipt> submitIdempotent(byte[] command);

  /** Like {@link #submitIdempotent(byte[])}, with a custom timeout, which must be positive. */
  CompletableFuture<Receipt> submitIdempotent(byte[] command, Duration timeout);

  /**
   * Submits a command that is applied at most once, and only if it is logged in the given epoch.
   * Use this method for leader-only work that must not take effect after a leader change. If the
   * response is lost, the command is not retried and its outcome is indeterminate.
   *
   * @param epoch the required epoch, taken from a {@link Receipt} or a {@link Lead}
   * @return a future that fails with {@link io.quorate.api.error.NotLeader} if the leader has a
   *     different epoch, or has lost its leadership in that epoch. In that case the command is
   *     never applied
   */
  CompletableFuture<Receipt> submitAs(long epoch, byte[] command);

  /**
   * Retries a command submitted with {@link Session#submitRepeatable}, typically by a process that
   * has since exited. If the command was already applied, returns the original result; otherwise
   * applies it now. This works until the command's session expires.
   *
   * <p>Retry the tickets of a session in their original order. If an earlier command of the session
   * is missing, this call waits a few seconds for it to be retried. After that, the earlier command
   * is abandoned.
   *
   * @param ticket the ticket, which contains the command
   * @return a future that fails with {@link io.quorate.api.error.Indeterminate} if the outcome
   *     cannot be determined, for example because the session has expired. It also fails this way
   *     while the group has {@code sessions.max} open sessions, and can then be retried
   * @throws IllegalArgumentException if the ticket is invalid or corrupt
   */
  CompletableFuture<Receipt> repeat(byte[] ticket);

  /** Runs a read-only query on the state machine. */
  CompletableFuture<byte[]> read(byte[] query, ReadConsistency consistency);

  /** Like {@link #read(byte[], ReadConsistency)}, with a custom timeout, which must be positive. */
  CompletableFuture<byte[]> read(byte[] query, ReadConsistency consistency, Duration timeout);

  /**
   * Watches the events that the state machine {@linkplain
   * io.quorate.api.statemachine.ApplyContext#publish publishes}, starting with the command at the
   * given index. To resume after an event, pass {@code event.index() + 1}.
   *
   * <p>To read the state and then follow all changes to it, include the {@linkplain
   * io.quorate.api.statemachine.QueryContext#index index} in the query result and watch from the
   * next index.
   *
   * @param fromIndex the first command to watch, which need not exist yet; 1 is the start of the
   *     log
   */
  default Watch watch(long fromIndex) {
    return watch(fromIndex, 0);
  }

  /**
   * Like {@link #watch(long)}, for commands that publish several events. To resume after an event,
   * pass {@code event.index(), event.ordinal() + 1}.
   */
  Watch watch(long fromIndex, int fromOrdinal);

  /**
   * Closes this client and releases its resources. Pending calls are completed with whatever is
   * known about their outcome at that point. Waits up to one second for the group to remove closed
   * sessions. Sessions that the caller has left open remain until they expire.
   */
  @Override
  void close();
}
