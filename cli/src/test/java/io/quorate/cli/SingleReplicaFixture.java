// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import io.quorate.api.NodeId;
import io.quorate.api.Session;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.CommandId;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.EchoStateMachine;
import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** A single-replica group whose state machine echoes its commands. */
public final class SingleReplicaFixture {

  private final Path config;

  public SingleReplicaFixture(Path directory, String backend) throws IOException {
    config =
        Files.writeString(
            directory.resolve("quorate.conf"),
            """
            # A comment.
            quorate {
              group = orders
              backend = %s
              members { n1 = "%s" }
              data-dir = "%s"
              s3 { store = folder, folder = "%s" }
              state-machine.upgrade = manual
            }
            """
                .formatted(
                    backend,
                    FreePorts.address(),
                    directory.resolve("data"),
                    directory.resolve("bucket")));
  }

  public String config() {
    return config.toString();
  }

  public QuorateNode start(int version) {
    StateMachine echo =
        new EchoStateMachine() {
          @Override
          public int version() {
            return version;
          }
        };
    return QuorateNode.start(QuorateConfig.load(config, NodeId.of("n1")), echo);
  }

  /**
   * Starts the replica with state machine version 1, submits a command and stops the replica.
   * Returns the ID of the command.
   */
  public CommandId submit(String command) {
    byte[] payload = command.getBytes(StandardCharsets.UTF_8);
    try (QuorateNode node = start(1);
        Session session = node.log().openSession().join()) {
      return CommandId.of(session.submit(payload).join().index(), payload);
    }
  }
}
