// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.cluster.SimNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A voter returns after a switch has skipped it. */
final class SkippedVoterTest extends OperatorFixture {
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void emptyDirectoryWithJoinDoesNotReplaceAVoterThatHasReturned(String backend) {
    SimNode current = create("s3");
    SimNode stale = add("n2", "b");
    SimNode skipped = add("n3", "c");
    fleet.stop(skipped);
    inventory.inTransit = skipped; // Keeps the operator from starting it.
    admin.switchBackend(fleet.backends().newDefaultSpec(backend), List.of(current, stale));
    admin.awaitCaughtUp(List.of(current, stale));
    fleet.stop(stale);
    inventory.inTransit = stale;
    long before = current.commitSlot();
    fleet.start(skipped);
    admin.sleep(20 * Fleet.SECOND);
    assertThat(skipped.commitSlot()).as("commits that n2 has missed").isGreaterThan(before);
    fleet.stop(current);
    fleet.stop(skipped);
    SimNode empty = joining("n3", "c");

    fleet.start(stale);
    fleet.start(empty);
    admin.sleep(20 * Fleet.SECOND);

    assertThat(List.of(stale, empty)).as("no leader").noneMatch(SimNode::isLeader);
    fleet.start(current);
    admin.sleep(10 * Fleet.SECOND);
    assertThat(List.of(current, stale)).as("a leader").anyMatch(SimNode::isLeader);
  }

  @Test
  void voterThatMissedAMoveAndASwitchFollowsTheMovedPeer() {
    SimNode moved = create("raft");
    SimNode other = add("n2", "b");
    SimNode skipped = add("n3", "c");
    fleet.stop(skipped);
    inventory.inTransit = skipped;
    fleet.stop(moved);
    fleet.relocate(moved, "d");
    fleet.start(moved);
    admin.announceAddress(moved);
    admin.switchBackend(fleet.backends().newDefaultSpec("vsr"), List.of(moved, other));
    admin.awaitCaughtUp(List.of(moved, other));

    fleet.stop(other);
    fleet.start(skipped);
    admin.sleep(20 * Fleet.SECOND);

    assertThat(List.of(moved, skipped)).as("a leader").anyMatch(SimNode::isLeader);
  }
}
