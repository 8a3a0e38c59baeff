// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.api.NodeId;
import io.quorate.core.group.Member;
import io.quorate.core.protocol.ProtocolMessage;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Carries messages between the replicas of one group. It may lose, delay or duplicate messages, but
 * must not corrupt them.
 */
public interface Transport extends AutoCloseable {

  /**
   * Receives messages on the transport's threads. Methods must not block unless they state
   * otherwise.
   */
  interface Listener {
    /** Called when a message arrives. Processing may be deferred until {@link #flush}. */
    void onMessage(NodeId from, ProtocolMessage message);

    /**
     * Called after the last message of a batch. The listener may process the messages on the
     * calling thread if that does not block.
     */
    default void flush() {}

    /** Returns the handshake to send on a new connection to a peer. */
    default byte[] handshake(NodeId to) {
      return new byte[0];
    }

    /**
     * Checks a peer's handshake. The transport must not deliver the peer's messages before this
     * returns. May block on disk I/O.
     *
     * @param dialed whether this replica opened the connection. Otherwise the peer's name is
     *     unverified, because the connection need not come from that member's address
     * @param compatible false if the transport rejects the peer in any case, because it runs
     *     another backend or has other settings, or because its name is connected already
     * @return the replica's reason for rejecting the peer, or null if it has none
     */
    default @Nullable Rejection admit(
        NodeId from, byte[] theirs, boolean dialed, boolean compatible) {
      return null;
    }

    /**
     * Called when the connection to an accepted peer has ended and will deliver no more messages.
     * Must not block. It is followed by {@link #flush}, and later by {@link #disconnected}.
     */
    default void lost(NodeId from) {}

    /** Called after the connection to an accepted peer has ended. May block on disk I/O. */
    default void disconnected(NodeId from) {}

    /**
     * Called when the process of a {@linkplain Transport#isMonitored monitored} peer has missed its
     * heartbeats, although the connection is open. Must not block.
     *
     * @param silentNanos the time since the last heartbeat
     */
    default void overdue(NodeId from, long silentNanos) {}

    /** Called when an {@link #overdue} process responds again. Must not block. */
    default void resumed(NodeId from) {}
  }

  /**
   * Why a replica rejects a peer.
   *
   * @param temporary whether the cause is expected to end soon, as when a member is being added
   */
  record Rejection(String reason, boolean temporary) {}

  /**
   * Starts accepting and opening connections. It is called at most once, when the replica has its
   * group id. The other methods may be called earlier.
   */
  void start(Listener listener);

  /**
   * Sends messages to one replica, in order and batched if possible. Drops them if the connection
   * is down or its queue is full. This method is thread-safe, and never blocks or throws.
   */
  void send(NodeId to, List<ProtocolMessage> messages);

  /**
   * Sets the members to keep connections to, and disconnects all other peers. Thread-safe and
   * non-blocking.
   *
   * @param members may include this replica; an empty address means the configured one
   */
  default void members(List<Member> members) {}

  /**
   * Returns true if the peer is connected and the heartbeats of its process arrive on time. When
   * that changes, the transport must first return false here, and then call {@link
   * Listener#overdue} or {@link Listener#lost}. An idle group relies on this to stop its own
   * heartbeats. Thread-safe and non-blocking.
   *
   * @param peer a peer, or this replica to ask whether the transport monitors processes at all
   */
  default boolean isMonitored(NodeId peer) {
    return false;
  }

  /**
   * Returns how long a sleeping replica should wait before it reacts to a peer's failure or return.
   * Each call reserves a place in a schedule that all groups of the process share. Thread-safe and
   * non-blocking.
   */
  default long reserveWakeUpNanos() {
    return 0;
  }

  /** Reports whether the replica's timers run, which adds to the load of its process. */
  default void setAwake(boolean awake) {}

  /**
   * Returns true if this process or a peer cannot keep up with its groups. The transport must
   * report that to the monitored peers. Thread-safe and non-blocking.
   */
  default boolean isOverloaded() {
    return false;
  }

  /**
   * Returns how long a message may wait behind those of other groups, or 0 if neither this process
   * nor a peer is congested. Thread-safe and non-blocking.
   */
  default long congestionNanos() {
    return 0;
  }

  /** Returns the counters of sent, received and dropped traffic since startup. Thread-safe. */
  default SortedMap<String, Long> counters() {
    return new TreeMap<>();
  }

  /** Closes all connections. */
  @Override
  void close();
}
