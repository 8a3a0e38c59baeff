// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.sim;

import static io.quorate.cli.CommandResult.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.CommandResult;
import io.quorate.cli.support.CommandLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
class SimCommandTest {
  /** An S3-only scenario that is tested separately. */
  private static final String LATE_PUT = "s3-late-put.txt";

  @TempDir private Path tempDir;

  @Test
  void theSameSeedGivesTheSameRun() throws IOException {
    CommandResult one = run("sim --seed 3 --time 2s --json");
    CommandResult two = run("sim --seed 3 --time 2s --json");

    assertThat(one.code()).isZero();
    assertThat(two.out()).isEqualTo(one.out());
    assertThat(one.json().get("passed").booleanValue()).isTrue();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "overlapping removals leave a majority of intact disks, vsr, 32606324",
    "late DNS hides the survivor from an empty majority, vsr --switch, 33213143",
    "a second group has logged a member of the same name, paxos, 33203973",
    "frequent elections meet many replicas that never joined, raft, 34108744",
    "the only S3 replica shuts down during a snapshot, vsr --switch, 33208881"
  })
  @Tag("full")
  void seedAtALimitOfTheFaultModelPasses(String limit, String backend, String seed) {
    String command = "sim --time 60s --faults swarm --minimise none --seed %s --backend %s";

    CommandResult run = run(command.formatted(seed, backend));

    assertThat(run.out()).as(limit).contains("seed " + seed + ": ok");
  }

  @Test
  void jsonListsFeatures() throws IOException {
    CommandResult run = run("sim --time 1s --features watch --json");

    assertThat(run.json().get("features").toString()).isEqualTo("[\"watch\"]");
  }

  @Test
  void seedRangeIsReportedInOrder() {
    CommandResult run = run("sim --seed 1..3 --time 1s --faults none");

    assertThat(run.out().lines())
        .hasSize(4)
        .satisfies(lines -> assertThat(lines.get(0)).startsWith("seed 1: ok"))
        .satisfies(lines -> assertThat(lines.get(2)).startsWith("seed 3: ok"))
        .satisfies(
            lines -> assertThat(lines.get(3)).startsWith("3 simulations of 1 s passed, 0 failed"));
  }

  @Test
  void allBackendsGetTheSameWorkloadAndFaults() throws IOException {
    Path trace = tempDir.resolve("together.txt");

    CommandResult run = run("sim --backend all --seed 3 --time 3s --trace", trace);

    assertThat(run.code()).isZero();
    assertThat(run.out().lines().toList())
        .satisfies(lines -> assertThat(lines.get(0)).startsWith("paxos seed 3: ok"))
        .satisfies(lines -> assertThat(lines.get(1)).startsWith("raft  seed 3: ok"))
        .satisfies(lines -> assertThat(lines.get(2)).startsWith("s3    seed 3: ok"))
        .satisfies(lines -> assertThat(lines.get(3)).startsWith("vsr   seed 3: ok"));
    assertThat(run.out().lines().filter(line -> line.contains("seed 3")))
        .extracting(line -> line.replaceAll(".* ([0-9]+ faults).*", "$1"))
        .containsOnly("4 faults");
    assertThat(Files.readString(trace)).contains("requests to the object store").contains("FAULT");
  }

  @Test
  void sampleScenariosPassOnEveryBackend() throws IOException {
    Path root = Path.of(System.getProperty("quorate.root"));
    try (Stream<Path> files = Files.list(root.resolve("samples/scenarios"))) {
      for (Path file : files.filter(each -> !each.endsWith(LATE_PUT)).sorted().toList()) {
        Path trace = tempDir.resolve(file.getFileName());
        run("sim --backend all --scenario", file, "--trace", trace).assertSucceeds();
        assertThat(Files.readString(trace))
            .containsPattern("longest time without a commit( +\\d+ ms){4}");
      }
    }
  }

  /** Checks the late PUT example in {@code docs/protocol/s3.md}. */
  @Test
  void fenceMarkerBlocksLatePut() throws IOException {
    Path trace = tempDir.resolve("late.txt");
    Path scenario = Path.of(System.getProperty("quorate.root"), "samples", "scenarios", LATE_PUT);

    run("sim --backend s3 --scenario", scenario, "--trace", trace).assertSucceeds();
    List<String> lines = Files.readAllLines(trace);
    String late =
        lines.stream()
            .filter(line -> line.startsWith("   15.0") && line.contains("(data"))
            .filter(line -> line.endsWith("-> 412, response to n1 lost"))
            .findFirst()
            .orElseThrow();
    String key = late.replaceFirst(".* create (log/1/[0-9a-f]+) .*", "$1 ");
    List<String> slot = lines.stream().filter(line -> line.contains(key)).toList();
    assertThat(slot.get(0))
        .startsWith("    3.0")
        .contains("n1")
        .contains("create " + key + "(data");
    assertThat(slot).anyMatch(line -> line.contains("(seal") && line.endsWith("200"));
    assertThat(slot).noneMatch(line -> line.contains("delete"));
  }

  @Test
  void warnsAboutScenarioWithOnlyComments() throws IOException {
    Path scenario = Files.writeString(tempDir.resolve("a.txt"), "# at 1s crash n1\n");

    CommandResult run = run("sim --time 1s --scenario", scenario);

    assertThat(run.err()).contains("no faults are injected");
  }

  @Test
  void aScenarioIsTraced() throws IOException {
    Path scenario =
        Files.writeString(tempDir.resolve("a.txt"), "# a crash\n\nat 1s crash n1 for 500ms\n");
    Path trace = tempDir.resolve("trace.txt");

    CommandResult run = run("sim --time 2s --scenario", scenario, "--trace", trace);

    assertThat(run.out()).contains("1 faults");
    assertThat(Files.readString(trace)).contains("crash");
  }

  @Test
  void optionsOverrideScenarioSeedAndTime() throws IOException {
    Path scenario =
        Files.writeString(
            tempDir.resolve("b.txt"),
            "seed 5\ntime 1s\nbase swarm\nnodes 3\nclients 2\nat 500ms isolate n1 for 100ms\n");

    CommandResult whole = run("sim --scenario", scenario);
    CommandResult other = run("sim --scenario", scenario, "--seed", "6", "--time", "2s");

    assertThat(whole.out()).startsWith("seed 5: ok").contains("1 faults");
    assertThat(other.out()).startsWith("seed 6: ok").contains("1 faults");
  }

  /** Runs the command end to end against a protocol with an injected bug. */
  @Test
  void minimizedFailureIsReproducible() throws IOException {
    Path kept = tempDir.resolve("kept run.txt");

    runBrokenBackend("--seed 4..9 --time 5s --minimise 20s --trace", kept)
        .assertExits(1)
        .contains(": FAILED at ")
        .contains("is not durable on a quorum of ")
        .contains("  ./quorate sim --backend hasty --seed 4 --time 5s --faults swarm\n")
        .contains("  minimized: ")
        .contains("faults 0 (was ")
        .contains("  ./quorate sim --backend hasty --scenario '" + kept + "'\n")
        .contains("the annotated trace was written to " + kept);
    String text = Files.readString(kept);
    assertThat(text)
        .startsWith("# failed: ")
        .contains("\nseed 4\ntime ")
        .contains("\nbase swarm\n")
        .contains("VIOLATION")
        .doesNotContain("\nat ");

    CommandResult again = runBrokenBackend("--scenario", kept, "--minimise", "none");

    again.assertExits(1).contains(text.lines().findFirst().orElseThrow().substring(10));
    assertThat(again.out()).doesNotContain("  minimized: ");
  }

  @Test
  void jsonIncludesMinimizedRun() throws IOException {
    Path kept = tempDir.resolve("kept.txt");

    CommandResult run = runBrokenBackend("--seed 2 --minimise 100ms --json --trace", kept);

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.json().get("verdict").textValue()).isEqualTo("failed");
    assertThat(run.json().get("smaller_reproduce").textValue())
        .isEqualTo("./quorate sim --backend hasty --scenario " + kept);
    assertThat(kept).exists();
  }

  @Test
  void writesMinimizedRunToCurrentDirectory() throws IOException {
    Path kept = Path.of("quorate-sim-hasty-seed-2.txt");
    try {
      CommandResult run = runBrokenBackend("--seed 2 --minimise 100ms");

      assertThat(run.out()).contains("the annotated trace was written to " + kept);
      assertThat(Files.readString(kept)).startsWith("# failed: ");
    } finally {
      Files.deleteIfExists(kept);
    }
  }

  @Test
  void withoutMinimisingEveryEventIsTraced() throws IOException {
    Path kept = tempDir.resolve("kept.txt");

    runBrokenBackend("--seed 2 --minimise none --trace", kept).assertFails(1);
    assertThat(Files.readString(kept))
        .startsWith("    0.0")
        .contains("life  starts\n")
        .contains("VIOLATION");
  }

  @Test
  void stopsAtFirstFailureUnlessKeepGoing() {
    CommandResult ended = runBrokenBackend("--seed 4..6 --time 2s --minimise none");
    CommandResult continued =
        runBrokenBackend("--seed 4..6 --time 2s --minimise none --keep-going");

    assertThat(ended.out()).contains("seed 4: FAILED").doesNotContain("seed 5: ", "seed 6: ");
    assertThat(ended.out()).contains("0 simulations of 2 s passed, 1 failed");
    assertThat(continued.out()).contains("seed 4: FAILED", "seed 5: ", "seed 6: ");
    assertThat(continued.code()).isEqualTo(1);
  }

  @Test
  void switchStepFaultsRequireTheSwitchOption() {
    CommandResult with = run("sim --switch --time 2s --faults switch-step");
    CommandResult without = run("sim --time 2s --faults switch-step");

    assertThat(with.code()).isZero();
    without.assertFails(2).contains("\"switch-step\" requires --switch");
  }

  @Test
  void operatorRunIsReproducible() {
    run("sim --operator --time 10s")
        .assertSucceeds()
        .startsWith("seed 1: ok")
        .isEqualTo(run("sim --operator --time 10s").out());
  }

  @Test
  void auditDoesNotChangeRun() {
    CommandResult plain = run("sim --seed 3 --time 2s");
    run("sim --seed 3 --time 2s --audit").assertSucceeds().isEqualTo(plain.out());
  }

  @Test
  void warnsIfARangeOfSeedsWritesNoTrace(@TempDir Path directory) {
    String file = directory.resolve("trace.txt").toString();

    CommandResult run = run("sim --seed 1..2 --time 1s --trace", file);

    assertThat(run.code()).isZero();
    assertThat(run.err()).contains("was not written, because no run failed");
  }

  private static CommandResult runBrokenBackend(String options, Object... more) {
    var command =
        CommandLines.create(new SimCommand(Map.of("hasty", EarlyAckRaftBackend.simulated())));
    return CommandResult.execute(
        command, err -> {}, "--backend", "hasty", options.split(" "), more);
  }

  @Test
  void rejectsUnsupportedFault() throws IOException {
    Path scenario = Files.writeString(tempDir.resolve("a.txt"), "at 1s store-outage for 1s\n");

    run("sim --backend RAFT --scenario", scenario)
        .assertFails(2)
        .isEqualTo(
            "quorate: "
                + scenario
                + ", \"at 1s store-outage for 1s\" requires a backend that uses an object store,"
                + " such as s3\n");
  }

  @Test
  void reportsInvalidScenarioLine() throws IOException {
    Path scenario = Files.writeString(tempDir.resolve("a.txt"), "\nat noon rain\n");

    run("sim --scenario", scenario)
        .assertFails(2)
        .startsWith("quorate: " + scenario + ", line 2: ");
  }
}
