// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.api.NodeId;
import io.quorate.core.greeting.Greeting;
import io.quorate.core.group.Member;
import io.quorate.core.protocol.ProtocolMessage;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Messages between the replicas of one group. Losing, delaying and repeating them is the protocol's
 * problem; corrupting them is not allowed.
 */
public interface Transport extends AutoCloseable {

  /** Receives messages; called by the transport's own threads, must not block. */
  interface Listener {
    /** A message arrived; nothing need be done about it before {@link #flush}. */
    void onMessage(NodeId from, ProtocolMessage message);

    /**
     * No more messages come for the moment. The calling thread may be used for what they lead to,
     * as long as nothing blocks.
     */
    default void flush() {}

    /** What to tell another replica first, whenever a connection with it begins. */
    default Greeting greeting(NodeId to) {
      return Greeting.NOTHING;
    }

    /**
     * Another replica greets; nothing else of it may be handed on before this was answered. May
     * block for as long as the disk takes.
     *
     * @return why the two must not talk, in one sentence; null if they may
     */
    default @Nullable String meet(NodeId from, Greeting theirs) {
      return null;
    }

    /**
     * Same as {@link #meet(NodeId, Greeting)}, for a connection that the other replica opened. Its
     * name is then only a claim, since it did not have to be at the member's address.
     */
    default @Nullable String meetCaller(NodeId from, Greeting theirs) {
      return meet(from, theirs);
    }

    /**
     * The connection with a replica that was met ended, and nothing more comes over it. Must not
     * block; {@link #flush} follows, and {@link #parted} sometime later.
     */
    default void lost(NodeId from) {}

    /**
     * The connection with a replica that was met ended. May block for as long as the disk takes.
     */
    default void parted(NodeId from) {}
  }

  /** Begins to accept and make connections. Called once. */
  void start(Listener listener);

  /**
   * Sends messages to one replica, in order and together if possible. Never blocks and never
   * throws; drops when the connection is down or its queue is full. Safe for several threads.
   */
  void send(NodeId to, List<ProtocolMessage> messages);

  /**
   * These are the members from now on: connections with them are kept, and with nobody else. Safe
   * for several threads; returns at once.
   *
   * @param members this replica may be among them; an empty address is that of the configuration
   */
  default void members(List<Member> members) {}

  /** What was sent, received and dropped since the start, by name; any thread may ask. */
  default SortedMap<String, Long> counters() {
    return new TreeMap<>();
  }

  /** Ends all connections. */
  @Override
  void close();
}
