// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static io.quorate.sim.contract.SumStateMachine.TRIGGER;
import static io.quorate.sim.contract.SumStateMachineFixture.machineOf;
import static io.quorate.sim.contract.SumStateMachineFixture.reportOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.api.Receipt;
import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.contract.SumStateMachine.Variant;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Checks that different results stop a replica only if its state differs too. */
public interface EqualStatesContract {
  /** Returns the backend under test. */
  SimBackend backend();

  private SumStateMachineFixture start(Variant variant) {
    return new SumStateMachineFixture(backend(), variant, ApplyOptions.DEFAULT);
  }

  @Test
  default void equalResultsCauseNoStateComparison() {
    SumStateMachineFixture group = start(Variant.VERSION_1);
    group.add(TRIGGER);
    group.deploy(group.leader(), Variant.VERSION_1);

    group.awaitHealthy(8);
    assertThat(group.nodes()).allMatch(node -> machineOf(node).captures() == 0);
  }

  @Test
  default void aMinorityWithAnEqualStateKeepsServing() {
    SumStateMachineFixture group = start(Variant.VERSION_1);
    SimNode odd = group.follower(0);
    machineOf(odd).setVariant(Variant.UNSTABLE_RESULT);
    group.add(TRIGGER);

    group.awaitHealthy(8);
    assertThat(reportOf(odd).counters()).containsEntry("result_mismatches", 1L);

    // The agreement of the majority was a coincidence, and no replica reproduces its result.
    group.restartAll(false, Variant.UNSTABLE_RESULT);
    group.awaitHealthy(8);
  }

  @Test
  default void resultsThatAlwaysDifferCostFewCaptures() {
    SumStateMachineFixture group = start(Variant.UNSTABLE_RESULT);
    for (int i = 0; i < 100; i++) {
      group.load(1);
      group.run(Duration.ofMillis(50));
      assertThat(group.nodes()).allMatch(node -> reportOf(node).healthy());
    }

    group.awaitHealthy(701);
    assertThat(group.nodes())
        .allSatisfy(node -> assertThat(machineOf(node).captures()).isBetween(1, 16));
  }

  @Test
  default void resultsThatAlwaysDifferSurviveFailoversAndSnapshots() {
    SumStateMachineFixture group = start(Variant.UNSTABLE_RESULT);
    for (int round = 1; round <= 3; round++) {
      SimNode old = group.leader();
      group.load(30);
      group.stop(old);
      group.await(group.load(30).getLast()).join();
      SimNode next = group.leader();
      next.order(new AdminCommand.TakeSnapshot());
      old.start();
      group.load(40);

      group.awaitHealthy(1 + 700L * round);
      assertThat(next.disk().snapshotSlots()).isNotEmpty();
    }
  }

  @Test
  default void aChangedResultIsDeployedOneReplicaAtATime() {
    SumStateMachineFixture group = start(Variant.VERSION_1);
    for (SimNode node : group.nodes()) {
      group.add(TRIGGER);
      group.run(Duration.ofSeconds(2));
      group.deploy(node, Variant.UNSTABLE_RESULT);
    }

    group.awaitHealthy(22);
  }

  @Test
  default void aChangedResultIsDeployedAfterACleanShutdown() {
    SumStateMachineFixture group = start(Variant.VERSION_1);
    group.add(TRIGGER);
    group.awaitHealthy(8);

    group.restartAll(true, Variant.UNSTABLE_RESULT);

    group.awaitHealthy(8);
  }

  @Test
  default void replicasWithAChangedRuleDoNotConfirmEachOther() {
    SumStateMachineFixture group = start(Variant.VERSION_1);
    group.add(TRIGGER);
    group.awaitHealthy(8);
    group.nodes().forEach(SimNode::expectHaltWithoutRestart);

    group.restartAll(true, Variant.CHANGED_RULE);

    group.nodes().forEach(node -> assertThat(group.awaitHalt(node)).contains("admin accept"));
    group.restartAll(false, Variant.VERSION_1);
    group.awaitHealthy(8);
  }

  @Test
  default void anIsolatedLeaderDoesNotImposeItsResults() {
    SumStateMachineFixture group = start(Variant.VERSION_1);
    SimNode odd = group.leader();
    machineOf(odd).setVariant(Variant.UNSTABLE_RESULT);
    group.isolate(odd);

    // An S3 leader keeps committing, and logs its results when it shuts down.
    for (int i = 0; i < 100; i++) {
      group.load(1);
      group.run(Duration.ofMillis(50));
    }
    odd.shutDown(() -> {});
    group.load(200);
    group.run(Duration.ofSeconds(20));

    assertThat(group.read()).isEqualTo(1 + 300L * TRIGGER);
  }

  @Test
  default void timersArePartOfTheComparedState() {
    SumStateMachineFixture group = start(Variant.VERSION_1);
    SimNode broken = group.follower(0);
    group.breakReplica(broken, Variant.EXTRA_TIMER);
    group.add(TRIGGER);

    assertThat(group.awaitHalt(broken)).contains("diverged");
  }

  @Test
  default void aDivergedNewLeaderAnswersNothingWhileItComparesStates() {
    SumStateMachineFixture group = start(Variant.VERSION_1);
    SimNode broken = group.follower(0);
    group.breakReplica(broken, Variant.CHANGED_RULE);
    group.add(TRIGGER);
    group.leader().order(new AdminCommand.TransferLeadership(broken.id()));

    long sum = 8;
    for (CompletableFuture<Receipt> call : group.load(50)) {
      sum += TRIGGER;
      assertThat(SumStateMachineFixture.sumOf(group.await(call).join().result()))
          .as("the acknowledged sum")
          .isEqualTo(sum);
    }
  }

  @Test
  default void aNewLeaderThatCannotHashItsStateStepsDown() {
    SumStateMachineFixture group = start(Variant.VERSION_1);
    SimNode hung = group.follower(0);
    machineOf(hung).setVariant(Variant.UNSTABLE_RESULT);
    group.add(TRIGGER);
    hung.disk().stallUntil(Long.MAX_VALUE / 2);
    group.leader().order(new AdminCommand.TransferLeadership(hung.id()));
    group.run(Duration.ofSeconds(1));

    group.add(1);
    assertThat(group.read()).isEqualTo(9);
  }

  @Test
  default void aNewLeaderWhosePeerCannotHashItsStateIsSuspended() {
    SumStateMachineFixture group = start(Variant.VERSION_1);
    assumeTrue(group.usesObjectStore(), "other backends commit nothing with such peers");
    SimNode odd = group.follower(0);
    for (SimNode peer : List.of(group.leader(), group.follower(1))) {
      peer.disk().stallUntil(Long.MAX_VALUE / 2);
      peer.order(new AdminCommand.TakeSnapshot());
    }
    group.run(Duration.ofSeconds(1));
    machineOf(odd).setVariant(Variant.UNSTABLE_RESULT);
    group.add(TRIGGER);
    group.leader().order(new AdminCommand.TransferLeadership(odd.id()));

    group.run(Duration.ofSeconds(16));

    assertThat(reportOf(odd).suspension()).as("the suspension of the new leader").isPresent();
  }

  @Test
  default void aSuspendedGroupAcknowledgesNothingUntilAStateIsAccepted() {
    SumStateMachineFixture group = start(Variant.UNSTABLE_STATE);
    group.add(TRIGGER);
    group.runUntil(
        "all replicas are suspended",
        () ->
            group.nodes().stream()
                .allMatch(node -> reportOf(node).health().startsWith("suspended")));

    CompletableFuture<Receipt> call = group.submit(new byte[] {1});
    for (int i = 0; i < 20; i++) {
      group.leader().order(new AdminCommand.TransferLeadership(group.follower(0).id()));
      group.run(Duration.ofMillis(300));
    }
    assertThat(call).isNotCompleted();

    SimNode kept = group.follower(0);
    long sum = machineOf(kept).sum();
    group.accept(kept);
    group.runUntil("the accepted replica leads", kept::isLeader);
    group.await(call).join();
    group.run(Duration.ofSeconds(3));
    assertThat(group.read()).isEqualTo(sum + 1);
  }

  @Test
  default void aShutdownDuringASnapshotOpensNoSecondView() {
    SumStateMachineFixture group = start(Variant.VERSION_1);
    SimNode node = group.follower(0);
    SumStateMachine machine = machineOf(node);
    group.add(1);
    group.awaitSum(node, 2);
    node.order(new AdminCommand.TakeSnapshot());

    group.restartAll(true, Variant.VERSION_1);

    assertThat(machine.viewsOverlapped()).as("views overlapped").isFalse();
  }

  @Test
  default void aShutdownHashesTheStateAfterASlowSnapshot() {
    SumStateMachineFixture group = start(Variant.VERSION_1);
    SimNode node = group.follower(0);
    SumStateMachine machine = machineOf(node);
    group.add(TRIGGER);
    group.awaitHealthy(8);
    group.stallDisk(node, Duration.ofSeconds(2));
    node.order(new AdminCommand.TakeSnapshot());
    group.runUntil("the snapshot is open", () -> machine.captures() == 1);

    node.shutDown(() -> {});
    group.runUntil("the replica has stopped", () -> !node.isUp());

    assertThat(machine.captures()).as("views for the snapshot and the hash").isEqualTo(2);
    assertThat(machine.viewsOverlapped()).as("views overlapped").isFalse();
  }

  @Test
  default void aStateThatWasNeverConfirmedExcusesNoReplay() {
    SumStateMachineFixture group = start(Variant.VERSION_1);
    SimNode broken = group.follower(0);
    SimNode down = group.follower(1);
    group.stop(down);
    machineOf(broken).setVariant(Variant.CHANGED_RULE);
    group.add(TRIGGER);
    group.run(Duration.ofMillis(800));
    group.deploy(broken, Variant.VERSION_1);
    down.start();
    group.awaitHealthy(8);

    broken.expectHaltWithoutRestart();
    group.deploy(broken, Variant.CHANGED_RULE);

    assertThat(group.awaitHalt(broken)).contains("differs from the original execution");
  }
}
