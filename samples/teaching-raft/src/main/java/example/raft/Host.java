// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.raft;

import io.quorate.api.NodeId;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The network, disk and timer of one server. */
interface Host {
  /** Returns the name of this server. */
  NodeId self();

  /** Returns the other servers, of which there may be none. */
  List<NodeId> peers();

  /**
   * Sends a message once the writes of this handler and all earlier ones are on disk. The message
   * may be lost, duplicated, delayed or overtaken.
   */
  void send(NodeId to, Message message);

  /** Saves the values that {@link Raft#onStart} receives after a restart. */
  void persist(long currentTerm, @Nullable NodeId votedFor);

  /** Schedules one call of {@link Raft#onTimeout}, and cancels the previous timer. */
  void setTimer(long millis);

  /** Returns the only source of randomness that the simulator can replay. */
  RandomGenerator random();
}
