// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.config;

import io.quorate.api.NodeId;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import java.nio.file.Path;

/** One replica of the configuration store. */
public final class ConfigReplica {
  private ConfigReplica() {}

  /** Starts a replica. The arguments are the configuration file and the node ID. */
  public static void main(String[] arguments) throws InterruptedException {
    QuorateConfig config = QuorateConfig.load(Path.of(arguments[0]), NodeId.of(arguments[1]));
    QuorateNode node = QuorateNode.start(config, new ConfigStore());
    Runtime.getRuntime().addShutdownHook(new Thread(node::close)); // graceful shutdown on SIGTERM
    System.out.println(node.config().node() + " started");
    Thread.currentThread().join(); // The replica runs on its own threads.
  }
}
