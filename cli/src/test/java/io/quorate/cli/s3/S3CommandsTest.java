// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.s3;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.CommandResult;
import io.quorate.s3.endpoint.FaultConfig;
import io.quorate.s3.endpoint.S3Endpoint;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** Tests the {@code s3} commands against an in-process S3 server. */
@ResourceLock(Resources.SYSTEM_PROPERTIES)
@Tag("full")
class S3CommandsTest {
  @AutoClose private S3Endpoint endpoint;

  @BeforeEach
  void start() throws IOException {
    endpoint = S3Endpoint.start(S3Endpoint.Options.DIRECTORY_BUCKETS.withBucket("orders"));
    System.setProperty("aws.accessKeyId", "any");
    System.setProperty("aws.secretAccessKey", "thing");
  }

  @AfterEach
  void clearCredentials() {
    System.clearProperty("aws.accessKeyId");
    System.clearProperty("aws.secretAccessKey");
  }

  private CommandResult probe(String bucket, String... more) {
    return CommandResult.run(
        "s3 probe --quick --endpoint", endpoint.uri(), "--bucket", bucket, more);
  }

  @Test
  void conformingBucketPassesProbe() {
    CommandResult run = probe("orders");
    assertThat(run.err())
        .startsWith("probing 1 of 10: reads see all completed writes")
        .hasLineCount(10);
    assertThat(run.out())
        .contains("only one concurrent create succeeds")
        .contains("orders at " + endpoint.uri() + " passed the probe");
    assertThat(run.code()).isZero();
    assertThat(endpoint.objectKeys()).isEmpty();
  }

  @Test
  void printsJsonReport() {
    JsonNode report = probe("orders", "--json").json();
    assertThat(report.get("fit").booleanValue()).isTrue();
    assertThat(report.get("refusal").isNull()).isTrue();
    assertThat(report.get("requirements")).hasSize(10);
    assertThat(report.get("requirements").get(6).get("requirement").textValue())
        .isEqualTo("atomic_create");
    assertThat(report.get("left_behind")).isEmpty();
  }

  @Test
  void missingBucketFailsProbe() {
    probe("other")
        .assertExits(1)
        .contains("could not be probed")
        .contains("the bucket does not exist");
  }

  @Test
  void unresponsiveServerFailsProbe() {
    endpoint.setFaults(FaultConfig.parse("lost=1"));
    probe("orders").assertExits(1).contains("orders at " + endpoint.uri() + " could not be probed");
  }

  @Test
  void reportsPortInUse() {
    CommandResult.of("s3", "serve", "--port", "" + endpoint.port())
        .assertFails(2)
        .startsWith("quorate: cannot listen on port " + endpoint.port());
  }
}
