// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.Receipt;
import io.quorate.core.session.Nonce;
import org.jspecify.annotations.Nullable;

/**
 * Traces individual session commands. Clients and replicas identify a command by the same session
 * and sequence number, so spans from different processes can be correlated without sending a trace
 * context.
 *
 * <p>Methods run on the threads that process the command, and clients call them with the session
 * lock held. They must not block or throw.
 */
public interface CommandTracer {

  /**
   * Identifies a command across retries and replicas.
   *
   * @param nonce the random value with which the client opened the session
   * @param session the session id
   * @param sequence the sequence number within the session
   */
  record Command(Nonce nonce, long session, long sequence) {}

  /** Receives the outcome of a call once, on the thread that delivers the response. */
  interface Ending {
    /** Called when the command completes. Exactly one of the arguments is non-null. */
    void ended(@Nullable Receipt receipt, @Nullable Throwable failure);
  }

  /**
   * The execution of a command on one replica. All times are nanoseconds since 1970.
   *
   * @param failed whether the state machine threw
   * @param beganNanos when execution started
   * @param led the batch timings if this replica admitted the command as leader, otherwise null
   */
  record Applied(
      GroupId group,
      NodeId node,
      Command command,
      long index,
      long epoch,
      boolean failed,
      long beganNanos,
      long endedNanos,
      @Nullable Led led) {}

  /**
   * The timings of a batch on the leader.
   *
   * @param takenNanos when its first command arrived
   * @param proposedNanos when it was proposed
   */
  record Led(long takenNanos, long proposedNanos) {
    /**
     * Ensures that the proposal time is not before the arrival time. The replica loop reads the
     * clock once per iteration, and may propose a batch that was opened after that reading.
     */
    public Led {
      proposedNanos = Math.max(takenNanos, proposedNanos);
    }
  }

  /**
   * Returns true if the command is sampled. The result must depend only on the arguments, so that
   * all processes sample the same commands. Called for every command, so it should not allocate.
   */
  boolean traces(Nonce nonce, long sequence);

  /** Returns the calling thread's trace context, to be passed to {@link #submitted}. */
  Object caller();

  /**
   * Called when a client starts sending a sampled command.
   *
   * @param group the group, or null if the client does not know it
   * @param caller the result of {@link #caller} on the submitting thread
   */
  Ending submitted(@Nullable GroupId group, Command command, Object caller);

  /** Called after a replica executes a sampled command. Retries cause no further calls. */
  void applied(Applied applied);
}
