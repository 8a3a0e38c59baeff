// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static io.quorate.sim.contract.SumStateMachine.TRIGGER;
import static io.quorate.sim.contract.SumStateMachineFixture.machineOf;
import static io.quorate.sim.contract.SumStateMachineFixture.reportOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.contract.SumStateMachine.Variant;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that a state that differs despite equal results is reported, and stops no replica. */
public interface SnapshotComparisonContract {
  /** Returns the backend under test. */
  SimBackend backend();

  private static void takeSnapshots(SumStateMachineFixture group, List<SimNode> nodes) {
    group.run(Duration.ofSeconds(2));
    nodes.forEach(node -> node.order(new AdminCommand.TakeSnapshot()));
    group.run(Duration.ofSeconds(2));
  }

  private static List<SimNode> differing(SumStateMachineFixture group) {
    return group.nodes().stream()
        .filter(node -> reportOf(node).counters().getOrDefault(ReplicaReport.STATE_DIFFERS, 0L) > 0)
        .toList();
  }

  /** Makes the state of one replica differ, and returns that replica. */
  private static SimNode diverge(SumStateMachineFixture group, SimNode node) {
    group.allowDifferentSnapshots();
    machineOf(node).setVariant(Variant.SILENT_STATE);
    group.add(TRIGGER);
    return node;
  }

  @Test
  default void equalSnapshotsCauseNoFurtherCapture() {
    var group = new SumStateMachineFixture(backend());
    takeSnapshots(group, group.nodes());

    group.awaitHealthy(1);
    assertThat(group.nodes()).allMatch(node -> machineOf(node).captures() == 1);
  }

  @Test
  default void aFollowerWithAnotherStateReportsItAndKeepsServing() {
    var group = new SumStateMachineFixture(backend());
    SimNode odd = diverge(group, group.follower(0));
    takeSnapshots(group, group.nodes());

    assertThat(differing(group)).containsExactly(odd);
    assertThat(reportOf(odd).health())
        .startsWith("the state differs from that of " + group.leader().id());
    assertThat(group.nodes()).allMatch(node -> reportOf(node).healthy());
    group.add(1);
    assertThat(group.read()).isEqualTo(9);
  }

  @Test
  default void theDifferenceOutlastsARestartAndALeaderChange() {
    var group = new SumStateMachineFixture(backend());
    SimNode odd = diverge(group, group.follower(0));
    takeSnapshots(group, group.nodes());

    group.deploy(odd, Variant.VERSION_1);
    group.add(1);
    group.run(Duration.ofSeconds(3));
    assertThat(differing(group)).containsExactly(odd);

    group.leader().order(new AdminCommand.TransferLeadership(odd.id()));
    group.runUntil("the odd replica leads", odd::isLeader);
    group.add(1);
    group.run(Duration.ofSeconds(3));
    assertThat(differing(group)).containsExactlyInAnyOrder(group.follower(0), group.follower(1));
  }

  @Test
  default void theReportEndsWhenTheStatesAreEqualAgain() {
    var group = new SumStateMachineFixture(backend());
    SimNode odd = diverge(group, group.follower(0));
    takeSnapshots(group, group.nodes());
    assertThat(differing(group)).containsExactly(odd);

    group
        .nodes()
        .forEach(node ->
            machineOf(node)
                .setVariant(node.equals(odd) ? Variant.VERSION_1 : Variant.SILENT_STATE));
    group.add(TRIGGER);
    takeSnapshots(group, group.nodes());

    group.awaitHealthy(15);
  }

  @Test
  default void statesAreComparedLaterIfNoSnapshotsShareASlot() {
    var group = new SumStateMachineFixture(backend());
    SimNode odd = diverge(group, group.follower(0));
    takeSnapshots(group, List.of(group.leader()));
    assertThat(differing(group)).isEmpty();

    group.run(Duration.ofMinutes(10));

    assertThat(differing(group)).containsExactly(odd);
  }

  @Test
  default void equalStatesWithDifferentSnapshotsAreComparedRarelyAndNotReported() {
    var group = new SumStateMachineFixture(backend());
    group.allowDifferentSnapshots();
    group.nodes().forEach(node -> machineOf(node).setVariant(Variant.UNSTABLE_SNAPSHOT));
    for (int i = 0; i < 5; i++) {
      group.add(1);
      takeSnapshots(group, group.nodes());
    }

    group.awaitHealthy(6);
    assertThat(machineOf(group.follower(0)).captures()).isEqualTo(5 + 1);
  }

  @Test
  default void aFollowerKeepsApplyingIfTheLeaderFailsDuringAComparison() {
    var group = new SumStateMachineFixture(backend());
    SimNode odd = diverge(group, group.follower(0));
    SimNode leader = group.leader();
    group.run(Duration.ofSeconds(2));
    group.nodes().forEach(node -> node.order(new AdminCommand.TakeSnapshot()));
    group.runUntil("the comparison starts", () -> machineOf(leader).captures() == 2);
    group.stop(leader);

    group.add(1);
    group.awaitSum(odd, 9);
    assertThat(group.read()).isEqualTo(9);
  }

  @Test
  default void anotherVersionOfTheStateMachineIsNotCompared() {
    var group = new SumStateMachineFixture(backend());
    group.allowDifferentSnapshots();
    group.deploy(group.follower(0), Variant.VERSION_2);
    diverge(group, group.leader());
    takeSnapshots(group, group.nodes());

    assertThat(differing(group)).containsExactly(group.follower(1));
  }
}
