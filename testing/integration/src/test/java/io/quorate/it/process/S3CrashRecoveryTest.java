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
    return MultiProcessCluster.start(
        workDir,
        """
        backend = s3
          s3 {
            bucket = orders
            prefix = prod
            endpoint = "%s"
            credentials = none
            max-puts-per-second = 0
            probe = false
          }
        """
            .formatted(endpoint.url()));
  }

  @Test
  @Tag("slow")
  void loadSurvivesS3ServerRestart() {
    FaultUnderLoadScenario.run(group, client, "c-", 20_000, () -> endpoint.killAndRestart());

    assertThat(MultiProcessCluster.reports(client)).hasSize(3);
  }

  @Test
  @Tag("slow")
  void acknowledgedWritesSurviveCrashOfAllReplicas() {
    FullCrashScenario.run(group, client, "b-");
  }

  @Test
  void leaderTransfersLeadershipOnShutdown() {
    assertThat(terminateLeader()).contains("leadership transfer from");
  }
}
