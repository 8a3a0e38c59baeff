// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.bench.TempDirectories;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.openjdk.jmh.annotations.Benchmark;

/** Runs each benchmark for a few milliseconds to check that it works. The scores are ignored. */
@ResourceLock("TempDirectories") // The groups of one JVM share their prefix.
final class BenchmarksTest {
  private static final String SHORT = " -wi 0 -i 1 -r 5ms";
  private static final List<Class<?>> COMPONENTS =
      List.of(
          ApplierBenchmark.class,
          CoreRoundBenchmark.class,
          HistoryCheckBenchmark.class,
          RaftStepBenchmark.class,
          RuntimeBenchmark.class,
          SessionTableBenchmark.class,
          SlabBenchmark.class);

  record Run(int status, String out, String err) {}

  @BeforeAll
  static void isolate() {
    System.setProperty("jmh.ignoreLock", "true");
    System.setProperty("aws.disableEc2Metadata", "true");
  }

  @Test
  void everyComponentBenchmarkRunsOnEveryPlugin(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("results.json");

    Run run =
        runBenchmarks(
            "--all -e Shared -f 0 -p sessions=1,1000 -p batch=1,64 -p clients=16 -p keys=1000 -p"
                + " outstanding=16"
                + SHORT
                + " -rff",
            file.toString());

    assertThat(run.status).as(run.out).isZero();
    List<JsonNode> results = new ArrayList<>();
    new ObjectMapper().readTree(file.toFile()).forEach(results::add);
    assertThat(results.stream().map(result -> result.get("benchmark").asText()).distinct())
        .containsExactlyInAnyOrderElementsOf(componentMethods());
    assertThat(results).allMatch(result -> result.at("/primaryMetric/score").asDouble() > 0);
    for (String name : List.of("CoreRound", "Runtime")) {
      assertThat(results)
          .filteredOn(result -> result.get("benchmark").asText().contains(name))
          .extracting(result -> result.at("/params/backend").asText())
          .containsOnly("acme", "paxos", "raft", "s3", "vsr");
    }
  }

  @Test
  void sharedSuiteEndsWithAColumnPerBackend() throws IOException {
    Run run = runBenchmarks("-p backend=acme -wi 0 -i 3 -r 5ms");

    assertThat(run.status).as(run.out).isZero();
    assertThat(run.out)
        .containsPattern("\n +acme\\R")
        .containsSubsequence(
            "memory: write throughput, 256 callers (ops/s)",
            "memory: write latency, 1 caller (us/op)",
            "memory: linearizable read, 1 caller (us/op)",
            "grpc: write throughput, 256 callers (ops/s)",
            "grpc: write latency, 1 caller (us/op)",
            "grpc: linearizable read, 1 caller (us/op)",
            "nothing is durable",
            "fsync")
        .containsPattern("\\(ops/s\\) +[0-9,.]+\\R")
        .contains("margin of error is unknown", "Quick run")
        .doesNotContain("# JMH version", "Warm-up", "failed");
    String prefix =
        TempDirectories.forkOption().substring(TempDirectories.forkOption().indexOf('=') + 1);
    try (DirectoryStream<Path> left =
        Files.newDirectoryStream(TempDirectories.parent(), prefix + "*")) {
      assertThat(left).isEmpty();
    }
  }

  @Test
  @Tag("full")
  void backendThatNeedsAnObjectStoreGetsTheEmbeddedServer() {
    Run run = runBenchmarks("linearizableRead -p backend=s3 -p variant=grpc" + SHORT);

    assertThat(run.status).as(run.out).isZero();
    assertThat(run.out).contains("The S3 server runs locally", "max-puts-per-second = 0");
  }

  @Test
  void allBackendsAreWarmedUpBeforeTheFirstIsMeasured() {
    Run run =
        runBenchmarks("writeLatency -p backend=raft,vsr -p variant=memory -w 5ms -i 1 -r 5ms");

    assertThat(run.out).containsSubsequence("Warm-up  1", "Warm-up  2", "Result  1", "Result  2");
    assertThat(run.out).containsPattern("\n +raft +vsr\\R");
  }

  @Test
  void roundsAlternateAndAllAreSaved(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("results.json");
    Run run =
        runBenchmarks(
            "writeLatency -p backend=raft,vsr -p variant=memory -w 5ms -r 5ms -rff",
            file.toString());

    assertThat(
            run.out
                .lines()
                .filter(line -> line.startsWith("Result"))
                .map(line -> line.replaceAll(".*backend=(\\w+).*", "$1")))
        .containsExactly("raft", "vsr", "vsr", "raft", "raft", "vsr");
    assertThat(run.out)
        .contains("Mean of 3 separately")
        .containsPattern("\\(us/op\\) +[0-9,.]+ [±(]");
    assertThat(new ObjectMapper().readTree(file.toFile()).at("/1/primaryMetric/rawData"))
        .hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"-f 0", "-f 0 -foe false", "-foe false -v SILENT"})
  void failedSetupFailsTheRun(String options) {
    Run run =
        runBenchmarks(
            "Runtime -p backend=acme -p outstanding=1 -p callbacks=wrong " + options + SHORT);

    assertThat(run.status).isEqualTo(1);
    assertThat(run.err).contains("failed: submit backend=acme callbacks=wrong");
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "false"})
  @Tag("full")
  void crashedForkFailsTheRun(String failOnError) {
    Run run =
        runBenchmarks(
            "writeLatency -p backend=raft -p variant=memory -jvmArgs -XX:+NoSuchFlag -foe "
                + failOnError
                + SHORT);

    assertThat(run.status).isEqualTo(1);
    assertThat(run.out).contains("NoSuchFlag");
    assertThat(run.err).contains("failed: writeLatency backend=raft variant=memory");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -p backend=x           | unknown backend 'x'. Use one of acme, paxos, raft, s3, vsr
          CoreRound -p backend=x | unknown backend 'x'
          -p variant=disk        | unknown variant 'disk'; use one of memory, grpc, pigeon
          Slab -p variant=pigeon | the selected benchmarks use no transport
          -p callers=0           | the 'callers' parameter must be a positive number, was 0
          -p caller=4            | unknown parameter 'caller'; use one of backend, batch
          noSuchBenchmark        | no benchmark matches
          (                      | is not a regular expression
          --all Slab             | either --all or a filter
          -f many                | many
          """)
  void wrongArgumentsGiveOneError(String arguments, String error) {
    Run run = runBenchmarks(arguments);

    assertThat(run.status).isEqualTo(2);
    assertThat(run.err).hasLineCount(1).contains(error);
    assertThat(run.out).isEmpty();
  }

  @Test
  void listShowsAllBenchmarksAndBackends() {
    assertThat(runBenchmarks("-l").out)
        .contains(componentMethods())
        .contains("SharedBenchmark.writeLatency");
    assertThat(runBenchmarks("-lp Shared").out).contains("{acme, paxos, raft, s3, vsr}");
  }

  static Run runBenchmarks(String words, String... more) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int status =
        Benchmarks.run(
            Stream.concat(Stream.of(words.split(" ")), Stream.of(more)).toArray(String[]::new),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8));
    return new Run(
        status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  private static List<String> componentMethods() {
    return COMPONENTS.stream()
        .flatMap(type ->
            Arrays.stream(type.getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(Benchmark.class))
                .map(method -> type.getName() + "." + method.getName()))
        .toList();
  }
}
