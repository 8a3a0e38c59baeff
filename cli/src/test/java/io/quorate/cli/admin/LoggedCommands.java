// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import io.quorate.api.Session;
import io.quorate.core.apply.CommandId;
import io.quorate.node.QuorateNode;
import io.quorate.sim.local.LocalCluster;
import java.nio.charset.StandardCharsets;

/** Prepares logs for the offline commands. */
final class LoggedCommands {
  private LoggedCommands() {}

  /** Starts n1, submits a command, stops n1, and returns the ID of the command. */
  static CommandId submit(LocalCluster cluster, String command) {
    byte[] payload = command.getBytes(StandardCharsets.UTF_8);
    try (QuorateNode node = cluster.start("n1");
        Session session = node.log().openSession().join()) {
      return CommandId.of(session.submit(payload).join().index(), payload);
    }
  }
}
