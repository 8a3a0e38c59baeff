// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.api.NodeId;
import io.quorate.api.Session;
import io.quorate.node.BackendSwitchException;
import io.quorate.node.BackendSwitchListener;
import io.quorate.node.BackendSwitchListener.Step;
import io.quorate.node.BackendSwitchOptions;
import io.quorate.node.BackendSwitchPlan;
import io.quorate.node.BackendSwitchResult;
import io.quorate.node.ClientSettings;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how {@link QuorateClient#switchBackend} reports failures, using one replica on S3. */
@Timeout(300)
@Tag("full")
class BackendSwitchClientErrorsTest {
  private static final BackendSwitchOptions RAFT = BackendSwitchOptions.to("raft");

  @TempDir private Path tempDir;
  private Path config;
  private QuorateNode node;
  private QuorateClient client;

  @BeforeEach
  void start() {
    config = new LocalCluster(tempDir, "s3", 1).configFile();
    node = PausableCounter.start(config, "n1");
    client = connect(Map.of());
    assertThat(increment()).isEqualTo(1);
  }

  @AfterEach
  void stop() {
    client.close();
    node.abort();
  }

  @Test
  void interruptBeforeSealAborts() {
    assertThat(
            interruptedFailure(listenerForStep(Step.SEALING, Thread.currentThread()::interrupt))
                .outcome())
        .isEqualTo(BackendSwitchException.Outcome.NOT_STARTED);

    assertThat(increment()).isEqualTo(2);
    assertThat(node.status().backend()).isEqualTo("s3");
  }

  @Test
  void repeatedCallAttachesToSwitchInProgress() throws BackendSwitchException {
    Path marker = tempDir.resolve(PausableCounter.PAUSE_SNAPSHOTS);
    sealAndDetach(marker);
    assertThatThrownBy(() -> client.switchBackend(BackendSwitchOptions.to("vsr")))
        .hasMessageContaining("n1: the earlier switch to raft has not finished");

    BackendSwitchResult result =
        client.switchBackend(
            RAFT,
            listenerForStep(Step.SWITCHING, () -> assertThat(marker.toFile().delete()).isTrue()));

    assertThat(result)
        .isEqualTo(
            new BackendSwitchResult(
                BackendSwitchResult.Outcome.SWITCHED, Optional.empty(), List.of()));
    assertThat(increment()).isEqualTo(2);
    assertThat(node.status().backend()).isEqualTo("raft");
  }

  @Test
  @Tag("slow") // The test waits for a client timeout.
  void outcomeIsUnknownIfSealIsNotAcknowledged() {
    ClientSettings settings = ClientSettings.DEFAULT.withTimeout(Duration.ofSeconds(15));
    try (QuorateClient other =
        QuorateClient.connect(GroupConfig.load(config, Map.of()), settings)) {
      BackendSwitchException failure =
          catchThrowableOfType(
              BackendSwitchException.class,
              () -> other.switchBackend(RAFT, listenerForStep(Step.SEALING, node::abort)));

      assertThat(failure.outcome()).isEqualTo(BackendSwitchException.Outcome.UNKNOWN);
      assertThat(failure).hasMessageNotContaining("no changes were made");
    }
  }

  @Test
  void reportsFailingSnapshotAndUnusableBucket() {
    PausableCounter.mark(tempDir.resolve(PausableCounter.FAIL_SNAPSHOTS));
    assertThat(increment()).isEqualTo(2);
    BackendSwitchOptions options =
        BackendSwitchOptions.to(
            "s3",
            QuorateConfig.builder()
                .set("s3.store", "folder")
                .set("s3.folder", config.resolve("below-a-file")));

    assertThatThrownBy(() -> client.switchBackend(options))
        .hasMessageContainingAll(
            "no changes were made",
            "failed to take a trial snapshot",
            "injected failure",
            "below-a-file");
  }

  @Test
  void warnsAboutSingleVoterAndTemporaryDisks() throws BackendSwitchException {
    BackendSwitchPlan plan = client.switchBackend(RAFT.withDryRun(true)).plan().orElseThrow();

    assertThat(plan.voters()).containsExactly(NodeId.of("n1"));
    assertThat(plan.warnings())
        .satisfiesExactly(
            first -> assertThat(first).contains("only one voter"),
            second -> assertThat(second).contains("emptyDir"));
  }

  @Test
  void unregisteredMemberCountsAsUnreachable() throws IOException {
    // The group has only one of the two addresses, so the client needs its id.
    String id = node.status().identity().toString();
    try (QuorateClient other = connect(Map.of("members.n2", FreePorts.address(), "group-id", id))) {
      assertThatThrownBy(() -> other.switchBackend(RAFT))
          .hasMessageContaining("n2: the replica is not registered in the bucket");
      assertThatThrownBy(() -> other.switchBackend(RAFT.withForce(true)))
          .hasMessageContaining("raft backend needs 2 of the 2 voters");
    }
  }

  @Test
  void timeoutAfterSealReportsTheCauseAndTheSwitchContinues() throws IOException {
    Path marker = tempDir.resolve(PausableCounter.FAIL_SNAPSHOTS);
    sealAndDetach(marker);

    ClientSettings settings = ClientSettings.DEFAULT.withTimeout(Duration.ofMillis(200));
    try (QuorateClient other =
        QuorateClient.connect(GroupConfig.load(config, Map.of()), settings)) {
      // On a slow machine, the call can time out before it has seen the failed snapshot.
      Await.untilAsserted(() ->
          assertThatThrownBy(() -> other.switchBackend(RAFT))
              .hasMessageContainingAll("continues in the background", "n1: ", "injected failure"));
    }
    Files.delete(marker);

    assertThat(increment()).isEqualTo(2);
    assertThat(node.status().backend()).isEqualTo("raft");
  }

  /** Creates a marker file just before the seal, and returns once the seal is committed. */
  private void sealAndDetach(Path marker) {
    BackendSwitchException detached =
        interruptedFailure(detachingAfter(() -> PausableCounter.mark(marker)));
    assertThat(detached.outcome()).isEqualTo(BackendSwitchException.Outcome.IN_PROGRESS);
  }

  private BackendSwitchException interruptedFailure(BackendSwitchListener listener) {
    BackendSwitchException failure =
        catchThrowableOfType(
            BackendSwitchException.class, () -> client.switchBackend(RAFT, listener));
    assertThat(Thread.interrupted()).as("the interrupt status after %s", failure).isTrue();
    return failure;
  }

  /** Returns a listener that runs an action at the start of one step. */
  static BackendSwitchListener listenerForStep(Step wanted, Runnable action) {
    return new BackendSwitchListener() {
      @Override
      public void onStep(Step step) {
        if (step == wanted) {
          action.run();
        }
      }
    };
  }

  /** Returns a listener that runs an action before the seal, and interrupts its caller after it. */
  static BackendSwitchListener detachingAfter(Runnable action) {
    return new BackendSwitchListener() {
      @Override
      public void onStep(Step step) {
        if (step == Step.SEALING) {
          action.run();
        } else if (step == Step.SWITCHING) {
          Thread.currentThread().interrupt();
        }
      }
    };
  }

  private QuorateClient connect(Map<String, String> overrides) {
    return QuorateClient.connect(
        GroupConfig.load(config, overrides), ClientSettings.DEFAULT.withTimeout(Await.TIMEOUT));
  }

  private long increment() {
    try (Session session = client.log().openSession().join()) {
      return PausableCounter.decode(session.submit(new byte[1]).join().result());
    }
  }
}
