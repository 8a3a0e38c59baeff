// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static io.quorate.sim.contract.SumStateMachine.TRIGGER;
import static io.quorate.sim.contract.SumStateMachineFixture.reportOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.Receipt;
import io.quorate.api.error.CommandFailed;
import io.quorate.api.error.ConsensusException;
import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.apply.CommandId;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.verify.StateDigest;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.contract.SumStateMachine.Variant;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Checks how a group handles a state machine that diverges, crashes or is upgraded. Each test
 * starts with three replicas of a {@code SumStateMachine} whose sum is 1. An unexpected halt fails
 * the test.
 */
public interface DivergenceContract {
  /** Returns the backend under test. */
  SimBackend backend();

  @Test
  default void throwingFollowerHaltsAndRecoversAfterRestart() {
    SumStateMachineFixture group = new SumStateMachineFixture(backend());
    SimNode broken = group.follower(0);
    group.breakReplica(broken, Variant.THROWS);
    long index = group.add(TRIGGER);
    group.add(1);
    assertThat(group.awaitHalt(broken)).contains("diverged: the result of command " + index + " ");
    group.add(1);
    assertThat(group.read()).isEqualTo(10);
    group.deploy(broken, Variant.VERSION_1);
    group.awaitHealthy(10);
  }

  @Test
  default void divergedReplicaHaltsAgainAfterPeersDiscardResult() {
    SumStateMachineFixture group = new SumStateMachineFixture(backend());
    SimNode broken = group.follower(0);
    List<SimNode> correct = List.of(group.follower(1), group.leader());
    group.breakReplica(broken, Variant.THROWS);
    group.add(TRIGGER);
    group.awaitHalt(broken);
    for (SimNode node : correct) {
      node.order(new AdminCommand.TakeSnapshot());
      group.run(Duration.ofSeconds(6));
      group.deploy(node, Variant.VERSION_1);
    }
    broken.expectHaltWithoutRestart();
    group.deploy(broken, Variant.THROWS);
    group.runUntil(
        "the replica halts or installs a correct snapshot",
        () -> broken.haltReason() != null || SumStateMachineFixture.machineOf(broken).sum() == 8);
    group.deploy(broken, Variant.VERSION_1);
    group.awaitHealthy(8);
  }

  @Test
  default void onlyThrowingLeaderHalts() {
    SumStateMachineFixture group = new SumStateMachineFixture(backend());
    SimNode broken = group.leader();
    long index = reportOf(broken).appliedIndex() + 1;
    group.breakReplica(broken, Variant.THROWS);
    assertThat(group.await(group.submit(new byte[] {TRIGGER}))).isCompletedExceptionally();
    assertThat(group.awaitHalt(broken)).contains("diverged: the result of command " + index + " ");
    group.add(1);
    assertThat(group.leader()).isNotSameAs(broken);
    assertThat(group.read()).isEqualTo(9);
    group.deploy(broken, Variant.VERSION_1);
    group.awaitHealthy(9);
  }

  @Test
  default void aDivergedReplicaWritesNoSnapshot() {
    SumStateMachineFixture group = new SumStateMachineFixture(backend());
    SimNode broken = group.leader();
    group.breakReplica(broken, Variant.CHANGED_RULE);
    group.add(TRIGGER);
    broken.order(new AdminCommand.TakeSnapshot());
    group.awaitHalt(broken);
    group.run(Duration.ofSeconds(6));
    assertThat(broken.disk().snapshotSlots()).as("snapshots taken of the diverged state").isEmpty();
    group.deploy(broken, Variant.VERSION_1);
    group.awaitHealthy(8);
  }

  @Test
  default void aDivergedReplicaDoesNotServeAsLeader() {
    SumStateMachineFixture group = new SumStateMachineFixture(backend());
    SimNode leader = group.leader();
    SimNode broken = group.follower(0);
    group.breakReplica(broken, Variant.CHANGED_RULE);
    group.add(TRIGGER);
    leader.order(new AdminCommand.TransferLeadership(broken.id()));
    group.runUntil(
        "the diverged replica becomes leader or halts",
        () -> broken.isLeader() || !broken.isLive());
    assertThat(group.read()).as("the sum that a client reads").isEqualTo(8);
    assertThat(group.awaitHalt(broken)).contains("diverged");
  }

  @Test
  default void digestDetectsDivergenceDespiteEqualResults() {
    SumStateMachineFixture group = new SumStateMachineFixture(backend());
    SimNode broken = group.follower(0);
    group.breakReplica(broken, Variant.HIDDEN_STATE);
    group.add(TRIGGER);
    while (group.leader().commitSlot() <= StateDigest.INTERVAL_SLOTS) {
      group.add(0);
    }
    assertThat(group.awaitHalt(broken)).contains("diverged: the state digest after command");
    assertThat(group.read()).isEqualTo(8);
  }

  @Test
  default void changedLogicHaltsReplayAndAllowsRollback() {
    SumStateMachineFixture group = new SumStateMachineFixture(backend());
    long index = group.add(TRIGGER);
    group.run(Duration.ofSeconds(2));
    SimNode first = group.follower(0);
    first.expectHaltWithoutRestart();
    group.deploy(first, Variant.CHANGED_RULE);
    assertThat(group.awaitHalt(first))
        .contains(
            "replaying the log produced different results",
            "command " + index,
            "context.version()");
    group.add(1);
    group.deploy(first, Variant.VERSION_1);
    group.awaitHealthy(9);
  }

  @Test
  default void theLeaderRejectsACommandThatItCannotDecode() {
    assertRejectsGarbage(new SumStateMachineFixture(backend()));
    assertRejectsGarbage(
        new SumStateMachineFixture(backend(), Variant.NOT_THREAD_SAFE, ApplyOptions.DEFAULT));
  }

  private static void assertRejectsGarbage(SumStateMachineFixture group) {
    CompletableFuture<Receipt> garbage = group.await(group.submit(new byte[] {1, 2, 3}));
    assertThatThrownBy(garbage::join)
        .cause()
        .hasMessageContaining("cannot be decoded")
        .isInstanceOfSatisfying(
            ConsensusException.class,
            e -> assertThat(e.outcome()).isEqualTo(ConsensusException.Outcome.NOT_APPLIED));
    group.add(1);
    group.awaitHealthy(2);
  }

  @Test
  default void aReplicaStopsAtALoggedCommandThatItCannotDecode() {
    SumStateMachineFixture group = new SumStateMachineFixture(backend());
    SimNode old = group.follower(0);
    group.breakReplica(old, Variant.CANNOT_DECODE);
    long index = group.add(TRIGGER);
    assertThat(group.awaitHalt(old)).contains("cannot decode command " + index + " ");
    assertThat(reportOf(old).appliedIndex()).isLessThan(index);
    group.deploy(old, Variant.VERSION_1);
    group.awaitHealthy(8);
  }

  @Test
  default void disagreeingReplicasAreSuspendedUntilThirdRejoins() {
    SumStateMachineFixture group = new SumStateMachineFixture(backend());
    SimNode correct = group.leader();
    SimNode broken = group.follower(0);
    SimNode absent = group.follower(1);
    group.stop(absent);
    group.breakReplica(broken, Variant.THROWS);
    group.add(TRIGGER);
    group.runUntil(
        "both replicas are suspended", () -> isSuspended(correct) && isSuspended(broken));
    CompletableFuture<byte[]> read = group.startRead();
    group.run(Duration.ofSeconds(3));
    assertThat(read).isNotCompleted();
    assertThat(reportOf(correct).protocol().details())
        .containsEntry(StopReason.DETAIL, "results_disputed");
    assertThat(List.of(correct, broken)).allMatch(SimNode::isLive);
    assertThat(reportOf(correct).health()).contains("This replica returned its result");
    assertThat(reportOf(broken).health()).doesNotContain("This replica returned its result");
    absent.start();
    assertThat(group.awaitHalt(broken)).contains("diverged");
    group.runUntil("the correct replica resumes", () -> !isSuspended(correct));
    group.add(1);
    assertThat(group.read()).isEqualTo(9);
  }

  @Test
  default void readsFailOverWhenTheLeaderCannotReadItsState() {
    SumStateMachineFixture group = new SumStateMachineFixture(backend());
    SimNode broken = group.leader();
    group.breakReplica(broken, Variant.DAMAGED_STORAGE);

    for (var read : List.of(group.startRead(), group.startRead(), group.startRead())) {
      assertThat(group.await(read))
          .isCompletedWithValueMatching(sum -> SumStateMachineFixture.sumOf(sum) == 1);
    }

    assertThat(group.awaitHalt(broken)).contains("cannot access its storage", "checksum mismatch");
    group.deploy(broken, Variant.VERSION_1);
    group.awaitHealthy(1);
  }

  @Test
  default void anIoErrorOfTheApplicationFailsOnlyTheQuery() {
    SumStateMachineFixture group = new SumStateMachineFixture(backend());
    group.nodes().forEach(node -> group.breakReplica(node, Variant.QUERY_ERROR));

    var read = group.startRead();
    group.run(Duration.ofSeconds(10));

    assertThat(group.nodes()).extracting(SimNode::haltReason).containsOnlyNulls();
    assertThat(read).isCompletedExceptionally();
  }

  @Test
  default void aCommandThatCrashesAllReplicasCanBeSkipped() {
    SumStateMachineFixture group =
        new SumStateMachineFixture(backend(), Variant.CRASHES, ApplyOptions.DEFAULT);
    SimNode leader = group.leader();
    byte[] command = {TRIGGER};
    CommandId id = CommandId.of(reportOf(leader).appliedIndex() + 1, command);
    group.nodes().forEach(SimNode::expectHaltWithoutRestart);
    CompletableFuture<Receipt> call = group.submit(command);
    assertThat(group.awaitHalt(leader))
        .contains("command " + id.index() + " (session ", "StackOverflowError", "skip " + id);
    for (SimNode node : group.nodes()) {
      group.stop(node);
      node.useApplyOptions(new ApplyOptions(true, true, Duration.ofSeconds(30), List.of(id)));
    }
    group.nodes().forEach(SimNode::start);
    assertThatThrownBy(group.await(call)::join)
        .cause()
        .isInstanceOf(CommandFailed.class)
        .hasMessageContaining("skipped");
    group.add(1);
    group.awaitHealthy(2);
  }

  @Test
  default void aVersionIsActivatedOnceAllVotersSupportIt() {
    SumStateMachineFixture group = new SumStateMachineFixture(backend());
    SimNode first = group.follower(0);
    group.deploy(first, Variant.VERSION_2);
    group.leader().order(new AdminCommand.TransferLeadership(first.id()));
    group.runUntil("the upgraded replica is the leader", first::isLeader);
    group.run(Duration.ofSeconds(2));
    group.add(1);
    SimNode last = group.follower(1);
    group.deploy(group.follower(0), Variant.VERSION_2);
    group.add(2);
    group.deploy(last, Variant.VERSION_2);
    group.runUntil("version 2 is active", () -> activeVersion(last) == 2);
    group.add(1);
    group.awaitHealthy(14);
  }

  @Test
  default void aCleanlyStoppedReplicaDelaysTheActivation() {
    SumStateMachineFixture group = new SumStateMachineFixture(backend());
    SimNode old = group.follower(0);
    group.nodes().stream()
        .filter(node -> node != old)
        .forEach(node -> group.deploy(node, Variant.VERSION_2));
    old.order(new AdminCommand.Leave());
    group.run(Duration.ofSeconds(1));
    group.stop(old);
    group.run(Duration.ofSeconds(15));
    assertThat(activeVersion(group.leader())).as("the active version").isEqualTo(1);
    old.start();
    group.awaitHealthy(1);
  }

  @Test
  default void aManualUpgradeKeepsARollbackPossible() {
    ApplyOptions manual = new ApplyOptions(false, true, Duration.ofSeconds(30), List.of());
    SumStateMachineFixture group = new SumStateMachineFixture(backend(), Variant.VERSION_1, manual);
    group.nodes().forEach(node -> group.deploy(node, Variant.NEW_FORMAT));
    group.add(1);
    group.nodes().forEach(node -> node.order(new AdminCommand.TakeSnapshot()));
    group.awaitHealthy(2);
    SimNode rolledBack = group.follower(0);
    group.deploy(rolledBack, Variant.VERSION_1);
    group.awaitHealthy(2);
    assertThat(group.upgrade()).contains(rolledBack.id() + " supports only version 1");
    group.deploy(rolledBack, Variant.VERSION_2);
    group.awaitHealthy(2);
    assertThat(group.upgrade()).isEqualTo("done");
    group.add(1);
    group.awaitHealthy(12);
  }

  @Test
  default void aReplicaThatIsTooOldStopsBeforeTheActivation() {
    SumStateMachineFixture group =
        new SumStateMachineFixture(backend(), Variant.VERSION_2, ApplyOptions.DEFAULT);
    SimNode old = group.follower(0);
    old.expectHaltWithoutRestart();
    group.deploy(old, Variant.VERSION_1);
    assertThat(group.awaitHalt(old)).contains("Start this replica with version 2");
    assertThat(activeVersion(old)).isEqualTo(1);
    group.add(1);
    group.deploy(old, Variant.VERSION_2);
    group.awaitHealthy(20);
  }

  private static boolean isSuspended(SimNode node) {
    return reportOf(node).protocol().details().containsKey(ReplicaReport.SUSPENDED);
  }

  private static long activeVersion(SimNode node) {
    return reportOf(node).counters().getOrDefault(ReplicaReport.ACTIVE_VERSION, 0L);
  }
}
