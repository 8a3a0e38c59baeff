// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Kills S3 replica processes and the S3 server under load. The group must recover, and must neither
 * lose nor duplicate acknowledged writes. The settings match {@code samples/conf/s3-3.conf}, except
 * that the startup check of the object store is disabled to speed up restarts. That check is tested
 * separately.
 */
class S3CrashRecoveryTest extends AbstractCrashTest {
  @AutoClose private S3ServerProcess endpoint;

  @Override
  MultiProcessCluster startGroup() throws IOException {
    endpoint = S3ServerProcess.start(workDir);
    return startOnBucket("orders", endpoint.url(), "s3 { credentials = none, probe = false }");
  }

  @Test
  @Tag("slow")
  void loadSurvivesS3ServerRestart() {
    CrashScenarios.underLoad(group, "c-", 20_000, () -> endpoint.killAndRestart());

    assertThat(group.reports()).hasSize(3);
  }

  @Test
  @Tag("slow")
  void acknowledgedWritesSurviveCrashOfAllReplicas() {
    CrashScenarios.killAll(group, "b-");
  }

  @Test
  void leaderTransfersLeadershipOnShutdown() {
    assertThat(terminateLeader()).contains("leadership transfer from");
  }

  /** The bucket is a local directory, as in {@code samples/conf/s3-1.conf}. */
  @Test
  @Tag("slow")
  void acknowledgedWritesSurviveCrashOfASingleReplica() {
    try (var single = MultiProcessCluster.of(workDir.resolve("single"), "s3", 1, "").startAll()) {
      CrashScenarios.killAll(single, "a-");
    }
  }
}
