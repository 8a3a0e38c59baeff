// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import io.quorate.cli.GroupFixture;
import io.quorate.sim.contract.Await;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class TransferCommandTest extends GroupFixture {
  @Tag("full")
  @Test
  void waitsForAnElection() {
    create("raft", 2);
    group.start("n1");
    // A cold first request could time out, and the command gives up if no replica responds.
    var _ = run("status");
    var transfer = new FutureTask<>(() -> run("admin transfer"));
    Thread command = Thread.ofPlatform().daemon().start(transfer);
    Await.until(
        "the command has found no leader", () -> transfer.isDone() || isBackingOff(command));

    group.start("n2");

    Await.until("the command has ended", transfer::isDone);
    transfer.resultNow().assertSucceeds().contains("transferred leadership");
  }

  private static boolean isBackingOff(Thread thread) {
    return Arrays.stream(thread.getStackTrace())
        .anyMatch(frame -> frame.getMethodName().equals("sleep"));
  }
}
