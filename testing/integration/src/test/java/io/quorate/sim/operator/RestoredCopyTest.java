// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.LogClient;
import io.quorate.core.group.GroupHistory;
import io.quorate.sim.cluster.SimClients;
import io.quorate.sim.cluster.SimNode;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A client can reach a copy of its group that the replicas cannot reach. */
final class RestoredCopyTest extends OperatorFixture {
  @Test
  void clientIgnoresACopyAtTheAddressOfANewMember() throws Exception {
    SimNode first = create("raft");
    SimNode second = add("n2", "b");
    SimNode copy = add("n3", "c");
    admin.checker().stayQuietUntil(Long.MAX_VALUE); // The checker would also write to the copy.
    // Like a restore, a forced recovery creates a descendant of the group's history.
    fleet.stop(copy);
    inventory.members.remove(copy.id());
    fleet.setPartitioned(copy, true);
    new RecoveryTools(fleet, random).forceMembers(copy, inventory.backend);
    fleet.start(copy);
    var configured =
        Map.of(first.id(), Replicas.address(first), second.id(), Replicas.address(second));
    LogClient client = SimClients.remote(fleet.cluster(), "c1", ClientOptions.DEFAULT, configured);
    admin.sleep(5 * Fleet.SECOND);
    GroupHistory original = fleet.cluster().historyOfClient("c1");
    assertThat(original.id()).isEqualTo(Replicas.status(first).identity());

    // The failed call makes the client ask all members, including n3, for their history.
    fleet.stop(first);
    var receipt = client.submit(WriteList.encode("write,"));
    admin.sleep(3 * Fleet.SECOND);
    fleet.start(first);
    admin.sleep(5 * Fleet.SECOND);

    assertThat(fleet.cluster().historyOfClient("c1"))
        .as("the client's history")
        .isEqualTo(original);
    assertThat(receipt).isCompleted();
    assertThat(Replicas.writes(first)).contains("write,");
  }
}
