// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.QuorateClient;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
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
    replacingAllMembersLosesAndDuplicatesNothing("backend = raft");
  }

  @ParameterizedTest
  @ValueSource(strings = {"backend = vsr", "backend = paxos"})
  @Tag("slow")
  void replacingAllMembersLosesAndDuplicatesNothing(String backend) throws IOException {
    try (MultiProcessCluster group = MultiProcessCluster.start(tempDir, backend);
        QuorateClient client = group.connect()) {
      FaultUnderLoadScenario.run(
          group,
          client,
          "key-",
          KEYS,
          () -> {
            replaceDead(group, "n1", "n4");
            replaceDead(group, "n2", "n5");
            replaceDead(group, "n3", "n6");
          });

      client.findMembers(Await.TIMEOUT);
      group.awaitCaughtUp(client);
      try (QuorateClient another = group.connectOnly("n6")) {
        KvTestUtils.assertLoadedOnce(another, "key-", KEYS);
      }
    }
  }

  static void replaceDead(MultiProcessCluster group, String dead, String fresh) {
    try {
      group.process(dead).kill();
      String address = group.startToJoin(fresh);
      CliResult replaced =
          CliResult.run(
              "admin", "replace", dead, fresh + "=" + address, "--config", group.currentConfig());
      assertThat(replaced.code()).as(replaced + group.output()).isZero();
      group.forget(dead);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
