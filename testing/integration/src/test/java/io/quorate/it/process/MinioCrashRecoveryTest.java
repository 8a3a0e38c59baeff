// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Kills S3 replicas and a MinIO server under load. Run it with {@code external.sh minio}. */
@Tag("external")
@Timeout(900)
class MinioCrashRecoveryTest extends AbstractMultiProcessTest {
  private final String address = FreePorts.address();
  @AutoClose private TestProcess server;

  @Override
  MultiProcessCluster startGroup() throws IOException {
    Files.createDirectories(workDir.resolve("minio/orders"));
    startServer();
    return MultiProcessCluster.start(
        workDir,
        List.of("n1", "n2", "n3"),
        """
        backend = s3
          s3 {
            bucket = orders
            prefix = prod
            region = us-east-1
            endpoint = "http://%s"
            max-puts-per-second = 0
          }
        """
            .formatted(address));
  }

  private void startServer() {
    server =
        TestProcess.command(
                "minio", "server", "--address", address, workDir.resolve("minio").toString())
            .set("HOME", workDir.toString())
            .set("MINIO_ROOT_USER", "probe")
            .set("MINIO_ROOT_PASSWORD", "probesecret")
            .set("MINIO_UPDATE", "off")
            .set("MINIO_CALLHOME_ENABLE", "off")
            .set("MINIO_BROWSER", "off")
            .mergeOutput()
            .start();
    String unused = server.awaitLine("API: http");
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
    FaultUnderLoadScenario.run(
        group,
        client,
        "c-",
        20_000,
        () -> {
          server.close();
          startServer();
        });

    assertThat(MultiProcessCluster.reports(client)).hasSize(3);
  }
}
