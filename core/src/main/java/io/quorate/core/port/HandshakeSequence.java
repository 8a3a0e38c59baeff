// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.api.NodeId;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The steps by which two replicas open a connection. The dialer sends its handshake first. The
 * acceptor lets its replica check it, and then replies, so that the reply includes the outcome.
 * Finally, the dialer's replica checks the reply.
 *
 * <p>A transport supplies the I/O. Before these steps, it rejects peers of another group or
 * protocol version, and peers whose name is not the expected one.
 */
public record HandshakeSequence(NodeId self, NodeId peer) {
  private static final String ALREADY_CONNECTED = "the replicas are already connected";

  /**
   * One end of a new connection. The sequence ends with one call of {@link #reject}, {@link #close}
   * or {@link #establish}.
   *
   * @param <R> the transport's type for the reason of a rejection
   */
  public interface End<R> {
    /**
     * Lets the replica check a handshake.
     *
     * @param then receives the replica's reason for a rejection, otherwise {@code mismatch}. It is
     *     not called if the connection has ended in the meantime
     */
    void admit(byte[] theirs, boolean dialed, @Nullable R mismatch, Consumer<@Nullable R> then);

    /** Returns true if another connection to the peer's name is established. */
    boolean isConnected();

    /** Closes the connection, and reports the problem. */
    void reject(R reason);

    /** Closes the connection for a temporary reason. */
    void close(String reason);

    /** Starts to deliver messages, in place of any earlier connection to the peer's name. */
    void establish();
  }

  /** The end that was dialed. */
  public interface Acceptor<R> extends End<R> {
    /** Returns the replica's current handshake for the peer. */
    byte[] handshake();

    /** Returns true if a process other than the caller is connected under the caller's name. */
    boolean isNameTaken();

    /** Converts a message to the reason of a rejection. */
    R reason(String text);

    /** Sends a handshake to the caller. */
    void reply(byte[] ours);
  }

  /** Returns true if this replica normally opens the connection to the peer. */
  public boolean isInitiator() {
    return self.compareTo(peer) < 0;
  }

  /**
   * Handles the handshake of a caller.
   *
   * @param mismatch how the caller's backend or settings differ, or null. The replica sees the
   *     handshake anyway, because another history may be the cause
   */
  public <R> void onCall(Acceptor<R> end, byte[] theirs, @Nullable R mismatch) {
    if (mismatch == null && end.isNameTaken()) {
      // Recording the caller would lock out the connected process. If that process has died, the
      // keepalive will close its connection, and the caller's next attempt can succeed.
      String text = "another process with the name " + peer + " is already connected to " + self;
      R taken = end.reason(text);
      end.admit(
          theirs,
          /* dialed= */ false,
          taken,
          rejection -> {
            if (taken.equals(rejection)) {
              end.close(text);
            } else {
              end.reply(end.handshake()); // From this, an old machine learns that it must stop.
              end.reject(Objects.requireNonNull(rejection));
            }
          });
      return;
    }
    end.admit(
        theirs,
        /* dialed= */ false,
        mismatch,
        rejection -> {
          // A rejected caller needs the reply to learn that it must stop.
          end.reply(end.handshake());
          finish(end, rejection, !isInitiator());
        });
  }

  /** Handles the reply of the peer that this replica has dialed. See {@link #onCall}. */
  public <R> void onReply(End<R> end, byte[] theirs, @Nullable R mismatch) {
    end.admit(
        theirs, /* dialed= */ true, mismatch, rejection -> finish(end, rejection, isInitiator()));
  }

  private static <R> void finish(End<R> end, @Nullable R rejection, boolean openedByInitiator) {
    if (rejection != null) {
      end.reject(rejection);
    } else if (!openedByInitiator && end.isConnected()) {
      // The replicas have dialed each other. Both keep the initiator's connection.
      end.close(ALREADY_CONNECTED);
    } else {
      end.establish();
    }
  }
}
