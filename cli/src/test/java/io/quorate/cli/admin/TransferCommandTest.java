// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import io.quorate.cli.CommandResult;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TransferCommandTest {
  @Tag("full")
  @Test
  void waitsForAnElection(@TempDir Path tempDir) {
    try (LocalCluster group = new LocalCluster(tempDir, "raft", 2, KvStateMachine::new)) {
      group.start("n1");
      // A cold first request could time out, and the command gives up if no replica responds.
      var _ = CommandResult.on(group, "status");
      var transfer = new FutureTask<>(() -> CommandResult.on(group, "admin", "transfer"));
      Thread command = Thread.ofPlatform().daemon().start(transfer);
      Await.until(
          "the command has found no leader", () -> transfer.isDone() || isBackingOff(command));

      group.start("n2");

      Await.until("the command has ended", transfer::isDone);
      transfer.resultNow().assertSucceeds().contains("transferred leadership");
    }
  }

  private static boolean isBackingOff(Thread thread) {
    return Arrays.stream(thread.getStackTrace())
        .anyMatch(frame -> frame.getMethodName().equals("sleep"));
  }
}
