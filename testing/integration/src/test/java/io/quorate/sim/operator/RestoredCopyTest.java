// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.LogClient;
import io.quorate.sim.cluster.SimClients;
import io.quorate.sim.cluster.SimNode;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A client can reach a copy of its group that the replicas cannot reach. */
final class RestoredCopyTest extends OperatorFixture {
  private SimNode first;
  private SimNode second;

  @Test
  void clientIgnoresACopyAtTheAddressOfANewMember() throws Exception {
    createGroupAndCopy();
    LogClient client = startClient();
    admin.sleep(5 * Fleet.SECOND);

    // The failed call makes the client ask all members, including n3, for their history.
    fleet.stop(first);
    var receipt = client.submit(WriteList.encode("write,"));
    admin.sleep(3 * Fleet.SECOND);
    fleet.start(first);

    assertReachesTheGroup(receipt);
  }

  @Test
  void clientThatStartsDuringAnOutageIgnoresTheCopy() throws Exception {
    createGroupAndCopy();
    fleet.stop(first);
    fleet.stop(second);
    LogClient client = startClient();
    admin.sleep(20 * Fleet.SECOND);
    fleet.start(first);
    fleet.start(second);
    admin.sleep(70 * Fleet.SECOND);

    assertReachesTheGroup(client.submit(WriteList.encode("write,")));
  }

  private void createGroupAndCopy() throws Exception {
    first = create("raft");
    second = add("n2", "b");
    SimNode copy = add("n3", "c");
    checker.stayQuietUntil(Long.MAX_VALUE); // The checker would also write to the copy.
    // Like a restore, a forced recovery creates a descendant of the group's history.
    fleet.stop(copy);
    inventory.members.remove(copy.id());
    fleet.setPartitioned(copy, true);
    tools.forceMembers(copy, inventory.backend, RecoveryTools.wallSecond(copy));
    fleet.start(copy);
  }

  private LogClient startClient() {
    var configured =
        Map.of(first.id(), Replicas.address(first), second.id(), Replicas.address(second));
    return SimClients.remote(fleet.cluster(), "c1", ClientOptions.DEFAULT, configured);
  }

  private void assertReachesTheGroup(CompletableFuture<?> receipt) throws Exception {
    admin.sleep(5 * Fleet.SECOND);
    assertThat(fleet.cluster().directoryOfClient("c1").history().id())
        .as("the client's history")
        .isEqualTo(Replicas.status(first).identity());
    assertThat(receipt).isCompleted();
    assertThat(Replicas.writes(first)).contains("write,");
  }
}
