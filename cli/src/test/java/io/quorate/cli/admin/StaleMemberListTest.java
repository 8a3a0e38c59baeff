// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.cli.GroupFixture;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests commands whose first response comes from a replica that has missed a new member. */
@Timeout(300)
@Tag("full")
final class StaleMemberListTest extends GroupFixture {

  @Test
  void commandsFindTheNewMember() {
    group = new LocalCluster(directory, "raft", 3).startAll();
    Await.until("n3 is ready", () -> group.node("n3").isReady());
    String stale = group.config("n3").members().get(NodeId.of("n3")).toString();
    group.kill("n3");
    run("admin remove n3").assertSucceeds();
    run("admin add", "n4=" + group.join("n4")).assertSucceeds();
    Await.until("n4 is ready", () -> group.node("n4").isReady());
    group.start("n3"); // A Raft leader does not send its changes to a removed replica.
    group.configure("members = null, members.n3 = \"" + stale + '"');

    assertThat(run("status").out()).containsPattern("(?m)^n4 ");
    run("admin switch-backend --to vsr --dry-run").assertSucceeds().contains("n1, n2, n4");
    run("admin snapshot --node n4").assertSucceeds();
  }
}
