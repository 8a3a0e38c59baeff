// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.Receipt;
import io.quorate.core.session.Nonce;
import org.jspecify.annotations.Nullable;

/**
 * Makes traces of single commands of sessions. Clients and replicas know a command by the same
 * numbers, so that what is told of it in several processes can be put together, though nothing is
 * sent for that.
 *
 * <p>Called on the threads that do the work, by clients with a session locked: must neither block
 * nor throw.
 */
public interface CommandTracer {

  /**
   * A command, however often it is sent and wherever it is applied.
   *
   * @param nonce what the client drew at random to open the session
   * @param session its number in the group
   * @param sequence number of the command in the session
   */
  record Command(Nonce nonce, long session, long sequence) {}

  /** Is told once how a call ended, on the thread that brings the answer. */
  interface Ending {
    /** Exactly one of the two is there. */
    void ended(@Nullable Receipt receipt, @Nullable Throwable failure);
  }

  /**
   * A replica's state machine executed a command. All times are nanoseconds since 1970.
   *
   * @param failed whether the state machine threw
   * @param beganNanos when its turn at the state machine came
   * @param led what went before, if this replica took the command as the leader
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
   * The way of a batch on the leader.
   *
   * @param takenNanos when its first command came
   * @param proposedNanos when the protocol took it
   */
  record Led(long takenNanos, long proposedNanos) {
    /** A turn reads the clock once, and can propose a batch that was opened after that. */
    public Led {
      proposedNanos = Math.max(takenNanos, proposedNanos);
    }
  }

  /**
   * Whether a command is to be traced. Depends on these numbers alone, so that everybody chooses
   * the same commands; asked for every command, so it had better create no object.
   */
  boolean traces(Nonce nonce, long sequence);

  /** What the calling thread is in the midst of, to be given to {@link #submitted}. */
  Object caller();

  /**
   * A client begins to send a command that is traced.
   *
   * @param group null if the client does not know it
   * @param caller what {@link #caller} said on the thread that submitted the command
   */
  Ending submitted(@Nullable GroupId group, Command command, Object caller);

  /** A replica has executed a command that is traced: once, however often it was sent. */
  void applied(Applied applied);
}
