// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.run;

import io.quorate.api.NodeId;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import java.nio.file.Path;

/** The process of one replica, for a sample that needs only a state machine. */
public final class ReplicaMain {
  private ReplicaMain() {}

  /** Takes the configuration file, the node ID and the class of the state machine. */
  public static void main(String[] arguments)
      throws ReflectiveOperationException, InterruptedException {
    QuorateConfig config = QuorateConfig.load(Path.of(arguments[0]), NodeId.of(arguments[1]));
    StateMachine machine =
        Class.forName(arguments[2]).asSubclass(StateMachine.class).getConstructor().newInstance();
    QuorateNode node = QuorateNode.start(config, machine);
    Runtime.getRuntime().addShutdownHook(new Thread(node::close)); // graceful shutdown on SIGTERM
    System.out.println(node.config().node() + " started");
    Thread.currentThread().join(); // The replica runs on its own threads.
  }
}
