// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.cluster.SimNode;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files of a new group disagree, and the replicas cannot compare them when they start. */
final class InitialMembersTest extends OperatorFixture {
  @Test
  void groupIsCreatedOnlyWhenAllFilesAgree() {
    ConfigFile file = provision("raft", "n1", "n2", "n3");
    SimNode wrong = fleet.provision(NodeId.of("n3"), "host-n3", withFourthVoter(file));
    List<SimNode> right = members().subList(0, 2);
    right.forEach(fleet::start);
    fleet.start(wrong);
    admin.sleep(5 * Fleet.SECOND);

    assertThat(right.getFirst().membership().waitReason())
        .as("the reason to wait")
        .contains("n3 lists the members");
    admin.awaitCaughtUp(members());
  }

  @Test
  void emptyMajorityDoesNotCreateASecondGroup() {
    provision("raft", "n1", "n2", "n3");
    admin.awaitCaughtUp(members());
    List<SimNode> originals = members();
    originals.forEach(fleet::stop);
    List<SimNode> empty = originals.stream().limit(2).map(this::substitute).toList();

    empty.forEach(fleet::start);
    admin.sleep(5 * Fleet.SECOND);

    assertThat(empty).as("a second group").allMatch(each -> each.membership().awaitsGroupId());
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void replacementTakesItsVotersFromTheGroup(String backend) {
    ConfigFile file = provision(backend, "n1", "n2", "n3", "n4", "n5");
    admin.awaitCaughtUp(members());
    SimNode lost = members().stream().filter(each -> !each.isLeader()).findFirst().orElseThrow();
    var fewer = new TreeMap<>(file.members().headMap(NodeId.of("n5")));
    SimNode wrong =
        fleet.provision(
            lost.id(),
            Replicas.address(lost),
            new ConfigFile(fewer, false, file.backend(), file.history()));
    fleet.stop(lost);
    damage.recoverLostDisk(wrong);

    fleet.start(wrong);
    admin.sleep(5 * Fleet.SECOND);

    assertThat(wrong.status().role()).isEqualTo(Role.FOLLOWER);
    assertThat(wrong.membership().configuration().voters()).hasSize(5);
  }

  @Test
  void replicaThatWasRestoredWithDifferentVotersIsRejected() throws Exception {
    RecoveryTools.Backup backup = admin.backUp(create("vsr"));
    members().forEach(fleet::stop);
    ConfigFile file = provision("vsr", "n1", "n2", "n3");
    List<SimNode> right = members().subList(0, 2);
    SimNode wrong = members().getLast();
    fleet.setFile(wrong, withFourthVoter(file));
    tools.restore(backup, right);
    tools.restore(backup, List.of(wrong));

    members().forEach(fleet::start);
    admin.sleep(10 * Fleet.SECOND);

    assertThat(right).anyMatch(SimNode::isLeader);
    assertThat(wrong.status().leader()).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos"})
  void recoveredLeaderOfASwitchedGroupAdmitsTheNextReplacement(String backend) {
    create("vsr");
    SimNode second = add("n2", "b");
    SimNode third = add("n3", "c");
    switchBackend(backend, members());
    add("n4", "d");
    SimNode fifth = add("n5", "e");
    members().forEach(admin::backUp);
    fleet.stop(fifth);
    SimNode recovered = loseDisk(third);
    fleet
        .machines(SimNode::isLeader)
        .forEach(leader -> leader.order(new AdminCommand.TransferLeadership(recovered.id())));
    admin.await("the transfer", recovered::isLeader);

    assertThat(loseDisk(second).status().role()).isEqualTo(Role.FOLLOWER);
  }

  private static ConfigFile withFourthVoter(ConfigFile file) {
    return new ConfigFile(
        file.joining(NodeId.of("n4"), "host-n4").members(), false, file.backend(), file.history());
  }

  private ConfigFile provision(String backend, String... names) {
    inventory.selectBackend(backend);
    provisionGroup(Stream.of(names).map(NodeId::of).toList(), name -> "host-" + name);
    return inventory.currentFile();
  }
}
