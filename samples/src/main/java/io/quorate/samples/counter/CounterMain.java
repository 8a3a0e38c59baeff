// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.counter;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Runs one replica of the {@link Counter}, increments it three times and reads it. The value
 * persists across runs.
 */
public final class CounterMain {
  private CounterMain() {}

  /**
   * Runs the sample. The arguments are the configuration file and the node: {@code
   * samples/conf/raft-1.conf n1}.
   */
  public static void main(String[] arguments) {
    run(Path.of(arguments[0]), NodeId.of(arguments[1]), System.out);
  }

  static void run(Path file, NodeId self, PrintStream out) {
    QuorateConfig config = QuorateConfig.load(file, self);
    try (QuorateNode node = QuorateNode.start(config, new Counter())) {
      for (int i = 0; i < 3; i++) {
        Receipt receipt = node.log().submit(new byte[0]).join();
        out.println(
            "command " + receipt.index() + " set the counter to " + number(receipt.result()));
      }
      byte[] answer = node.log().read(new byte[0], ReadConsistency.LINEARIZABLE).join();
      out.println("the counter is " + number(answer));
    }
  }

  private static long number(byte[] bytes) {
    return ByteBuffer.wrap(bytes).getLong();
  }
}
