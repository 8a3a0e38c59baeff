// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.host;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.ProtocolMessage;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The network, disk, bucket and timer that a {@link Protocol} uses. */
public interface Environment {
  /** Returns the name of this server. */
  NodeId self();

  /** Returns the other servers, of which there may be none. */
  List<NodeId> peers();

  /**
   * Sends a message once the writes of this handler and all earlier ones are on disk. The message
   * may be lost, duplicated, delayed or overtaken.
   */
  void send(NodeId to, ProtocolMessage message);

  /**
   * Saves state for {@link Protocol#onStart}, atomically with this handler's changes to the log.
   */
  void persist(byte[] state);

  /**
   * Makes one attempt at a request to the bucket, and later calls the handler exactly once. A write
   * whose result is unclear may still be executed at any later time.
   */
  void request(ObjectRequest request, Consumer<ObjectResult> handler);

  /** Schedules one call of {@link Protocol#onTimeout}, and cancels the previous timer. */
  void setTimer(long millis);

  /** Returns the only source of randomness that the simulator can replay. */
  RandomGenerator random();
}
