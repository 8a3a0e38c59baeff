// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import io.quorate.node.QuorateClient;
import picocli.CommandLine.Mixin;

/** A command that connects to a running group. */
public abstract class ClientCommand extends Subcommand {
  @Mixin protected GroupConnectionOptions group;

  /** Runs the command, and returns its exit status. The client is closed afterwards. */
  protected abstract int run(QuorateClient client) throws Exception;

  @Override
  public Integer call() throws Exception {
    try (QuorateClient client = group.connect()) {
      return run(client);
    }
  }
}
