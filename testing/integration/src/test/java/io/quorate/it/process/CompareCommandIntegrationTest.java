// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code quorate compare} with runs that are long enough to inject faults, but too short to
 * measure performance.
 */
@Timeout(300)
@Tag("full")
class CompareCommandIntegrationTest {
  @TempDir private Path tempDir;

  @Test
  void shortComparisonPassesAndWritesReport() throws IOException {
    Path report = tempDir.resolve("report");

    JsonNode json =
        compare(
            report,
            "--backends",
            "raft,vsr,s3",
            // Disable the simulated latency, because PUTs that are still in flight would distort
            // the number of PUTs per batch.
            "--s3-latency",
            "none",
            "--reads",
            "20%",
            // Limit the rate, because other tests share the CPUs.
            "--rate",
            "500/s",
            "--warmup",
            "0.5s",
            "--duration",
            "3s");

    assertThat(json.get("runs")).hasSize(3);
    for (JsonNode run : json.get("runs")) {
      String contender = run.get("contender").textValue();
      assertThat(run.get("answered").longValue()).as(contender).isPositive();
      assertThat(run.get("fault").textValue()).as(contender).startsWith("killed the leader n");
      assertThat(run.at("/figures/leaderChanges").longValue()).as(contender).isPositive();
      JsonNode history = run.get("history");
      assertThat(history.get("checked").longValue())
          .as(contender)
          .isGreaterThanOrEqualTo(run.get("answered").longValue());
      assertThat(history.get("linearizable").booleanValue()).as(contender).isTrue();
      assertThat(history.get("lost").longValue()).as(contender).isZero();
      assertThat(history.get("duplicates").longValue()).as(contender).isZero();
      assertThat(history.get("statesAgree").booleanValue()).as(contender).isTrue();
    }
    assertThat(run(json, "raft").get("figures").has("requestsPerThousand")).isFalse();
    JsonNode store = run(json, "s3").get("figures");
    // Expect one PUT per batch, plus a number of hedged requests that depends on the machine's
    // load.
    assertThat(store.get("putsPerBatch").doubleValue()).isBetween(0.9, 2.0);
    assertThat(store.get("requestsPerThousand").doubleValue()).isPositive();
    assertThat(store.get("requestDollarsPerMillion").doubleValue()).isPositive();
    for (JsonNode run : json.get("runs")) {
      JsonNode timeline = run.get("timeline");
      assertThat(timeline.get("answers").size()).isGreaterThanOrEqualTo(29);
      assertThat(timeline.get("faultMillis").doubleValue()).isGreaterThan(1400.0);
      assertThat(run.get("latencyCurve").size()).isGreaterThan(10);
    }
    assertThat(new ObjectMapper().readTree(Files.readString(report.resolve("results.json"))))
        .isEqualTo(json);
    assertThat(Files.readString(report.resolve("report.html"))).contains("raft, vsr and s3");
    assertThat(report.resolve("raft-1.hgrm")).isNotEmptyFile();
    assertThat(report.resolve("s3-3.hgrm")).isNotEmptyFile();
  }

  @Test
  @Tag("slow")
  void readsSendNoPutRequests() throws IOException {
    Path report = tempDir.resolve("reads");

    JsonNode json =
        compare(
            report,
            "--backends",
            "s3",
            "--reads",
            "100%",
            "--fault",
            "none",
            "--warmup",
            "1s",
            "--duration",
            "1s");

    JsonNode run = run(json, "s3");
    assertThat(run.get("answered").longValue()).isPositive();
    JsonNode counts = run.get("counts");
    assertThat(counts.path("reads_served").longValue()).as("%s", counts).isPositive();
    assertThat(sum(counts, "object_get_")).as("%s", counts).isPositive();
    assertThat(sum(counts, "object_create_")).as("%s", counts).isZero();
    assertThat(sum(counts, "object_replace_")).as("%s", counts).isZero();
    assertThat(sum(counts, "object_put_")).as("%s", counts).isZero();
    assertThat(run.get("figures").get("putsPerBatch").doubleValue()).isZero();
    assertThat(run.get("figures").get("requestsPerThousand").doubleValue()).isPositive();
  }

  @Test
  void acceptsACommonPoolOfFixedSize() throws IOException {
    String output =
        QuorateJvm.current(tempDir)
            .jvmOptions("-Djava.util.concurrent.ForkJoinPool.common.parallelism=2")
            .arguments("compare", "--backends", "raft", "--rate", "100", "--json")
            .arguments("--warmup", "0s", "--duration", "1s")
            .run();

    assertThat(new ObjectMapper().readTree(output).get("good").booleanValue()).isTrue();
  }

  private static JsonNode compare(Path report, String... options) throws IOException {
    CliResult run =
        CliResult.run("compare", "--clients", "16", options, "--report", report, "--json");
    run.assertSucceeds();
    JsonNode json = new ObjectMapper().readTree(run.out());
    assertThat(json.get("good").booleanValue()).isTrue();
    return json;
  }

  private static JsonNode run(JsonNode json, String contender) {
    for (JsonNode run : json.get("runs")) {
      if (run.get("contender").textValue().equals(contender)) {
        return run;
      }
    }
    throw new AssertionError("no results found for " + contender + " in " + json);
  }

  private static long sum(JsonNode counts, String prefix) {
    long sum = 0;
    for (Map.Entry<String, JsonNode> each : counts.properties()) {
      sum += each.getKey().startsWith(prefix) ? each.getValue().longValue() : 0;
    }
    return sum;
  }
}
