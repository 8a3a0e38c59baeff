// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.cli.CommandResult;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests commands whose first response comes from a replica that has missed a new member. */
@Timeout(300)
@Tag("full")
final class StaleMemberListTest {
  @TempDir private Path directory;
  @AutoClose private LocalCluster cluster;

  @Test
  void commandsFindTheNewMember() {
    cluster = new LocalCluster(directory, "raft", 3).startAll();
    Await.until("n3 is ready", () -> cluster.node("n3").isReady());
    String stale = cluster.config("n3").members().get(NodeId.of("n3")).toString();
    cluster.kill("n3");
    CommandResult.on(cluster, "admin", "remove", "n3").assertSucceeds();
    CommandResult.on(cluster, "admin", "add", "n4=" + cluster.join("n4")).assertSucceeds();
    Await.until("n4 is ready", () -> cluster.node("n4").isReady());
    cluster.start("n3"); // A Raft leader does not send its changes to a removed replica.
    cluster.configure("members = null, members.n3 = \"" + stale + '"');

    assertThat(CommandResult.on(cluster, "status").out()).containsPattern("(?m)^n4 ");
    CommandResult.on(cluster, "admin", "switch-backend", "--to", "vsr", "--dry-run")
        .assertSucceeds()
        .contains("n1, n2, n4");
    CommandResult.on(cluster, "admin", "snapshot", "--node", "n4").assertSucceeds();
  }
}
