// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.api.error.Closed;
import io.quorate.api.error.CommandFailed;
import io.quorate.api.error.Halted;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.node.ClientSettings;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.EchoStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.io.UTFDataFormatException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an embedded replica tolerates application code that throws or blocks. */
@Timeout(60)
class EmbeddedClientTest {
  private static final byte[] COMMAND = "a".getBytes(StandardCharsets.UTF_8);
  private static final ReadConsistency FRESH = ReadConsistency.LINEARIZABLE;

  /** A counter that fails non-empty queries and has a configurable snapshot source. */
  private static final class FailingMachine extends EchoStateMachine {
    private volatile SnapshotSource source = out -> {};
    private volatile boolean crash;
    private int applied;

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      if (crash) {
        throw new AssertionError("injected crash");
      }
      return new byte[] {(byte) ++applied};
    }

    @Override
    public byte[] query(byte[] query) {
      if (query.length > 0) {
        throw new AssertionError("injected query failure");
      }
      return new byte[] {(byte) applied};
    }

    @Override
    public SnapshotSource capture() {
      return source;
    }
  }

  @TempDir private Path tempDir;
  private final FailingMachine machine = new FailingMachine();
  private LocalCluster cluster;
  @AutoClose private QuorateNode node;

  @BeforeEach
  void start() {
    cluster = new LocalCluster(tempDir, "raft", 1);
    node = cluster.start("n1", machine);
  }

  @Test
  void blockedCallbackDoesNotBlockOtherCalls() {
    var released = new CompletableFuture<Boolean>();
    Session session = node.log().openSession().join();
    CompletableFuture<Receipt> first = new CompletableFuture<>();
    CompletableFuture<Receipt> sleeper =
        first.thenApply(receipt -> {
          Receipt second = session.submit(COMMAND).thenApply(again -> again).join();
          released.join();
          return second;
        });
    // Submit from another thread, so that the blocking callback cannot run on the test thread if
    // the response arrives immediately.
    Thread.startVirtualThread(() -> session.submit(COMMAND).thenAccept(first::complete));
    for (int i = 0; i < 20; i++) {
      assertThat(session.submit(COMMAND).join().index()).isPositive();
    }
    assertThat(node.log().read(new byte[0], FRESH).join()).isNotEmpty();
    released.complete(true);
    assertThat(sleeper.join().index()).isPositive();
  }

  @Test
  void haltDuringReplayIsReportedToApplication() throws Exception {
    CompletableFuture<String> halt = new CompletableFuture<>();
    node.onHalt(halt::complete);
    node.awaitReady();
    node.log().submit(COMMAND).join();
    cluster.stop("n1");
    assertThatThrownBy(node::awaitReady).isInstanceOf(Closed.class);

    FailingMachine broken = new FailingMachine();
    broken.crash = true;
    node = cluster.start("n1", broken);
    assertThatThrownBy(node::awaitReady)
        .isInstanceOf(Halted.class)
        .hasMessageContaining("injected crash");
    assertThat(halt).isNotDone();

    node.onHalt(reason -> {
      node.close();
      halt.complete(reason);
    });
    assertThat(halt.get()).contains("injected crash");
  }

  @Test
  void awaitReadyTimesOutWithoutQuorum(@TempDir Path directory) {
    try (LocalCluster three = new LocalCluster(directory, "raft", 3)) {
      QuorateNode alone = three.start("n1");
      assertThatThrownBy(() -> alone.awaitReady(Duration.ZERO))
          .isInstanceOf(TimeoutException.class)
          .hasMessageContaining("n1 is not ready");
    }
  }

  @Test
  void droppedSessionIsClosed() throws Exception {
    Session kept = node.log().openSession().join();
    node.log().openSession().join().submit(COMMAND).join();
    do {
      kept.submit(COMMAND).get();
      node.log().read(new byte[0], FRESH).get();
      System.gc();
    } while (node.status().sessions() != 1);
    kept.submit(COMMAND).get();
  }

  @Test
  @SuppressWarnings("NullAway") // Passes null on purpose.
  void nullArgumentsAreRejected() {
    Session session = node.log().openSession().join();
    assertThatNullPointerException().isThrownBy(() -> session.submit(null));
    assertThatNullPointerException().isThrownBy(() -> node.log().read(new byte[0], null));
    assertThatNullPointerException().isThrownBy(() -> node.log().read(null, FRESH));
    assertThat(session.submit(COMMAND).join().result()).containsExactly(1);
  }

  @Test
  void queryErrorIsReturnedToCaller() {
    assertThatThrownBy(() -> node.log().read(COMMAND, FRESH).join())
        .hasCauseInstanceOf(CommandFailed.class)
        .hasMessageContaining("injected query failure");
    assertThat(node.log().read(new byte[0], FRESH).join()).containsExactly(0);
  }

  @Test
  void snapshotFailureDoesNotStopReplica() {
    Session session = node.log().openSession().join();
    machine.source =
        out -> {
          throw new UTFDataFormatException("encoded string too long");
        };
    assertThatThrownBy(() -> node.takeSnapshot().join()).hasMessageContaining("too long");
    Await.untilAsserted(() -> assertThat(node.status().health()).contains("cannot save its state"));

    assertThat(session.submit(COMMAND).join().result()).containsExactly(1);
    machine.source = out -> out.write(1);
    Await.until(
        () -> node.status().healthy(),
        () -> "the snapshot was not retried: " + node.status().health());
  }

  @Test
  void closingSharedLogHasNoEffect() {
    Session session = node.log().openSession().join();
    try (ReplicatedLog log = node.log()) {
      assertThat(log.read(new byte[0], FRESH).join()).isNotEmpty();
    }
    assertThat(session.submit(COMMAND).join().result()).containsExactly(1);
  }

  @Test
  void closingDedicatedClientLeavesOthersOpen() {
    ReplicatedLog own = node.newClient(ClientSettings.DEFAULT);
    assertThat(own.submitIdempotent(COMMAND).join().index()).isPositive();
    own.close();
    assertThatThrownBy(() -> own.submitIdempotent(COMMAND).join()).hasCauseInstanceOf(Closed.class);
    assertThat(node.log().submitIdempotent(COMMAND).join().index()).isPositive();
  }
}
