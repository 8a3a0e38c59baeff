// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.cli.GroupFixture;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Closes replicas whose state is slow to write. */
@Tag("full")
final class NodeShutdownTest extends GroupFixture {
  private static final byte[] COMMAND = {0};

  /** Counts commands. The wording is part of each result, but not of the state. */
  private static final class Counter implements StateMachine {
    final CompletableFuture<Boolean> writing = new CompletableFuture<>();
    final CompletableFuture<Boolean> mayFinish = new CompletableFuture<>();
    private final byte wording;
    private byte count;
    private boolean trickles;

    Counter(int wording) {
      this.wording = (byte) wording;
    }

    Counter takingSeconds(int seconds) {
      var _ =
          writing.thenCompose(
              started -> mayFinish.completeOnTimeout(true, seconds, TimeUnit.SECONDS));
      return this;
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      return new byte[] {++count, wording};
    }

    @Override
    public SnapshotSource capture() {
      byte captured = count;
      return out -> {
        writing.complete(true);
        out.write(captured);
        // Without progress, the replica would abandon the snapshot.
        while (!mayFinish.copy().completeOnTimeout(false, 100, TimeUnit.MILLISECONDS).join()) {
          if (trickles) {
            out.write(0);
          }
        }
      };
    }

    @Override
    public void restore(InputStream in, int version) throws IOException {
      count = (byte) in.read();
      var _ = in.skip(Long.MAX_VALUE);
    }
  }

  private final Counter hung = new Counter(7);

  @AfterEach
  void endWrite() {
    hung.mayFinish.complete(true);
  }

  private static byte[] submit(QuorateNode node) {
    return Await.value(node.log().submit(COMMAND)).result();
  }

  @Test
  void largeStateSurvivesARestartWithRewordedResults() {
    group = new LocalCluster(directory, "raft", 1);
    assertThat(submit(group.start("n1", new Counter(7).takingSeconds(2)))).containsExactly(1, 7);
    group.stop("n1");

    assertThat(submit(group.start("n1", new Counter(8).takingSeconds(0)))).containsExactly(2, 8);
  }

  @Test
  void shutdownDuringASnapshotAllowsRewordedResults() {
    Counter slow = new Counter(7).takingSeconds(3);
    group = new LocalCluster(directory, "raft", 1);
    QuorateNode node = group.start("n1", slow);
    assertThat(submit(node)).containsExactly(1, 7);
    var _ = node.takeSnapshot();
    assertThat(Await.value(slow.writing)).isTrue();
    assertThat(submit(node)).containsExactly(2, 7);
    group.stop("n1");

    assertThat(submit(group.start("n1", new Counter(8).takingSeconds(0)))).containsExactly(3, 8);
  }

  @Test
  void closeGivesUpOnAnEndlessWriteAndKeepsTheDirectoryLocked() {

    hung.trickles = true;
    group = new LocalCluster(directory, "raft", 1);
    group.set("state-machine.apply-timeout", "5s").set("state-machine.shutdown-hash-timeout", "1s");
    QuorateNode node = group.start("n1", hung);
    assertThat(submit(node)).containsExactly(1, 7);
    var _ = node.takeSnapshot();
    assertThat(Await.value(hung.writing)).isTrue();

    group.stop("n1");

    Runnable restart = () -> group.start("n1", new Counter(7).takingSeconds(0));
    assertThatThrownBy(restart::run).hasMessageContaining("in use");
    hung.mayFinish.complete(true);
    Await.untilAsserted(() -> assertThatCode(restart::run).doesNotThrowAnyException());
    assertThat(submit(group.node("n1"))).containsExactly(2, 7);
  }
}
