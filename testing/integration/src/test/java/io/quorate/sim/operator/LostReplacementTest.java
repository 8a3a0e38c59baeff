// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.MemberChange;
import io.quorate.core.port.Backend;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.cluster.SimNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member loses two disks while a membership change waits for its vote. */
final class LostReplacementTest extends OperatorFixture {
  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos"})
  void forcedRecoveryKeepsTheAcknowledgedWrites(String backend) throws Backend.CannotRecover {
    SimNode leader = create(backend);
    SimNode lost = add("n2", "b");
    SimNode removed = add("n3", "c");
    checker.stayQuietUntil(Long.MAX_VALUE);
    admin.sleep(Fleet.SECOND);
    String acknowledged = checker.acknowledged();
    fleet.stop(lost);
    SimNode first = prepareReplacement(lost);
    var removal = new ChangeRequest(new MemberChange.Remove(removed.id()), null, true);
    AdminClient.send(leader, new AdminCommand.ChangeMembers(removal));
    inventory.members.remove(removed.id());
    admin.sleep(20 * Fleet.MILLI);
    fleet.start(first);
    long directory = first.membership().directoryId();
    world.runUntil(
        () -> leader.membership().roster().holderOf(first.id()) == directory,
        world.now() + 30 * Fleet.SECOND);

    fleet.stop(first);
    fleet.start(prepareReplacement(first));
    admin.sleep(30 * Fleet.SECOND);
    assertThat(leader.status().commitSlot()).isLessThan(leader.status().lastSlot());

    fleet.stop(removed);
    force(leader);
    assertThat(Replicas.writes(leader)).startsWith(acknowledged);
  }
}
