// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.api.NodeId;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;

/** Runs a replica of {@link LargeSnapshotStateMachine} until the process is killed. */
public final class LargeSnapshotNode {
  private LargeSnapshotNode() {}

  /** Starts the replica. The arguments are the configuration file and the node name. */
  public static void main(String[] args) throws InterruptedException {
    QuorateConfig config = QuorateConfig.load(Path.of(args[0]), NodeId.of(args[1]));
    try (QuorateNode node = QuorateNode.start(config, new LargeSnapshotStateMachine())) {
      System.out.println(args[1] + " has started");
      new CountDownLatch(1).await();
      node.status();
    }
  }
}
