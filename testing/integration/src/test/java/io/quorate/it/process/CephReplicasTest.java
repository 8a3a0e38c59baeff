// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.it.store.CephGateway;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests three replica processes whose log is in a Ceph bucket. Run it with {@code external.sh
 * ceph}, which provides the credentials.
 */
@Tag("external")
@Timeout(900)
class CephReplicasTest extends AbstractMultiProcessTest {
  @AutoClose private CephGateway gateway;

  @Override
  MultiProcessCluster startGroup() throws IOException {
    gateway = CephGateway.start(workDir.resolve("ceph"));
    return MultiProcessCluster.start(
        workDir,
        """
        backend = s3
          s3 {
            bucket = %s
            prefix = prod
            region = us-east-1
            endpoint = "%s"
            max-puts-per-second = 0
          }
        """
            .formatted(CephGateway.BUCKET, gateway.url()));
  }

  @Test
  void loadSurvivesLeaderCrash() throws IOException {
    LeaderCrashScenario.run(group, client, "a-", 20_000);
  }

  @Test
  void acknowledgedWritesSurviveCrashOfAllReplicas() {
    FullCrashScenario.run(group, client, "b-");
  }

  @Test
  void loadSurvivesStoreCrash() {
    FaultUnderLoadScenario.run(group, client, "c-", 20_000, gateway::crash);
    assertThat(MultiProcessCluster.reports(client)).hasSize(3);
  }
}
