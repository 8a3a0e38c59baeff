// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.QuorateClient;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kills and replaces each of three replicas under load, until none of the configured members
 * remains.
 */
@Timeout(600)
@ResourceLock(MultiProcessCluster.CPU)
class MemberReplacementTest {
  private static final int KEYS = 20_000;

  @TempDir private Path tempDir;

  @Test
  @Tag("full")
  void replacesAllRaftMembers() throws IOException {
    replacingAllMembersLosesAndDuplicatesNothing("raft");
  }

  @ParameterizedTest
  @ValueSource(strings = {"vsr", "paxos"})
  @Tag("slow")
  void replacingAllMembersLosesAndDuplicatesNothing(String backend) throws IOException {
    try (var group = MultiProcessCluster.of(tempDir, backend, 3, "").startAll()) {
      CrashScenarios.underLoad(
          group,
          "key-",
          KEYS,
          () -> {
            replaceDead(group, "n1", "n4");
            replaceDead(group, "n2", "n5");
            replaceDead(group, "n3", "n6");
          });
      group.client().findMembers(Await.TIMEOUT);
      group.awaitCaughtUp();
      try (QuorateClient another = group.connectOnly("n6")) {
        KvTestUtils.assertLoadedOnce(another, "key-", KEYS);
      }
    }
  }

  private static void replaceDead(MultiProcessCluster group, String dead, String fresh) {
    group.process(dead).kill();
    group.join(fresh);
    CliResult replaced =
        group.run("admin", "replace", dead, fresh + "=" + group.addresses().get(fresh));
    assertThat(replaced.code()).as(replaced + group.output()).isZero();
    group.addresses().remove(dead);
    group.writeMembers();
  }
}
