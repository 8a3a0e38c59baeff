// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.queue;

import io.quorate.api.NodeId;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import java.nio.file.Path;

/** One replica of the queue. */
public final class QueueReplica {
  private QueueReplica() {}

  /** Starts a replica. The arguments are the configuration file and the node ID. */
  public static void main(String[] arguments) throws InterruptedException {
    QuorateConfig config = QuorateConfig.load(Path.of(arguments[0]), NodeId.of(arguments[1]));
    QuorateNode node = QuorateNode.start(config, new MessageQueue());
    Runtime.getRuntime().addShutdownHook(new Thread(node::close)); // graceful shutdown on SIGTERM
    System.out.println(node.config().node() + " started");
    Thread.currentThread().join(); // The replica runs on its own threads.
  }
}
