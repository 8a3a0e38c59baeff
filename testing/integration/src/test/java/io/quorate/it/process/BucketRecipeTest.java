// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordination.Coordination;
import io.quorate.it.docs.DocumentationFiles;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Runs the recipe's program with the settings and arguments of its Deployment, on the S3 API. */
@Tag("slow")
@Timeout(600)
@ResourceLock(MultiProcessCluster.CPU)
final class BucketRecipeTest {
  private static final String PAGE = "docs/using/leader-from-a-bucket.md";

  @TempDir private Path directory;

  @Test
  void successorCatchesUpAfterAKill() throws IOException {
    String manifest = DocumentationFiles.codeBlock(PAGE, "kind: Deployment");
    Files.writeString(
        directory.resolve("Nightly.java"), DocumentationFiles.codeBlock(PAGE, "class Nightly"));
    String address = FreePorts.address();
    LocalDate missed = LocalDate.now(ZoneOffset.UTC).minusDays(3);
    try (S3ServerProcess s3 = S3ServerProcess.start(directory)) {
      String settings = manifest.substring(manifest.indexOf("group ="), manifest.indexOf("---"));
      Files.writeString(
          directory.resolve("jobs.properties"),
          settings.replace("/etc/tls", DocumentedCertificates.createIn(directory).toString())
              + "s3.credentials = none\ns3.endpoint = "
              + s3.url());
      try (TestProcess first = startPod(manifest, "pod-1", address)) {
        first.awaitLine("report for");
        var properties = new Properties();
        try (var file = Files.newBufferedReader(directory.resolve("jobs.properties"))) {
          properties.load(file);
        }
        var config = QuorateConfig.builder().setAll(properties).member("pod-1", address);
        try (TestProcess second = startPod(manifest, "pod-2", FreePorts.address());
            QuorateClient client = QuorateClient.connect(config.clients());
            Coordination coordination = Coordination.of(client.log())) {
          Await.until(
              () -> coordination.locks().getFirst().waiters().contains("pod-2"), second::output);
          coordination.map("due").put("report", missed.toString());
          first.kill();

          for (int day = 0; day < 3; day++) {
            second.awaitLine("report for " + missed.plusDays(day));
          }
          assertThat(second.terminate().awaitExit()).isEqualTo(143);
        }
      }
    }
  }

  private TestProcess startPod(String manifest, String name, String address) throws IOException {
    String[] arguments =
        manifest
            .replaceAll("(?s).*args: \\[\"(.*?)\"].*", "$1")
            .replace("/etc/jobs", "..")
            .replace("$(POD_NAME)", name)
            .replace("$(POD_IP)", address.split(":")[0])
            .replace(":7101", ":" + address.split(":")[1])
            .split("\", \"");
    return TestProcess.java(ChildClassPath.classPath(), "../Nightly.java")
        .arguments(arguments)
        .directory(Files.createDirectory(directory.resolve(name)))
        .start();
  }
}
