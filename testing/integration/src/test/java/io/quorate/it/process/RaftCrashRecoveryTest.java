// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.samples.kv.KvResult.Item;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Kills Raft replica processes under load. The group must stay available, and must neither lose nor
 * duplicate acknowledged writes.
 */
@Tag("essential")
class RaftCrashRecoveryTest extends AbstractCrashTest {

  @Override
  MultiProcessCluster startGroup() {
    return MultiProcessCluster.of(workDir, "raft", 3, "").startAll();
  }

  @Test
  void acknowledgedWritesSurviveCrashOfAllReplicas() {
    CrashScenarios.killAll(group, "b-");
  }

  @Test
  void killedLoadResumes() {
    int keys = 8_000;
    String[] arguments = group.loadCommand("c-", keys);

    for (int share = 1; share <= 2; share++) {
      try (TestProcess loader = QuorateJvm.current(workDir).arguments(arguments).start()) {
        String reached = KvTestUtils.key("c-", keys * share / 4);
        Await.until(
            () -> KvTestUtils.containsKey(client, reached) || !loader.isAlive(),
            () -> "the load made no progress" + loader.output());
        loader.kill();
        assertThat(loader.awaitExit())
            .as("exit status after SIGKILL" + loader.output())
            .isEqualTo(137);
      }
    }
    CliResult last = CliResult.run(arguments);

    assertThat(last.code()).as(last.err()).isZero();
    assertThat(last.err()).contains("resuming after the first ");
    assertThat(last.out()).contains("\"keys\":" + keys).doesNotContain("\"resumed_after\":0,");
    KvTestUtils.assertLoadedOnce(client, "c-", keys);
  }

  @Test
  void leaderTransfersLeadershipOnShutdown() {
    assertThat(terminateLeader()).contains("after a leadership transfer");
  }

  @Test
  void onlyOversizedCommandIsRejected() throws IOException {
    assertThat(put("e-before", "x").code()).isZero();

    CliResult big = put("e-big", "x".repeat(MultiProcessCluster.COMMAND_BYTES_MAX));
    CliResult fitting = put("e-fitting", "x".repeat(MultiProcessCluster.COMMAND_BYTES_MAX - 100));

    assertThat(big.code()).isEqualTo(2);
    assertThat(big.err())
        .hasLineCount(1)
        .startsWith("quorate: ")
        .contains(Integer.toString(MultiProcessCluster.COMMAND_BYTES_MAX))
        .contains("it was not applied");
    assertThat(fitting.code()).as(fitting.err()).isZero();
    assertThat(
            KvTestUtils.scanAll(client, "e-", ReadConsistency.LINEARIZABLE).stream().map(Item::key))
        .containsExactly("e-before", "e-fitting");
  }

  private CliResult put(String key, String value) {
    return group.run("kv", "put", key, value);
  }
}
