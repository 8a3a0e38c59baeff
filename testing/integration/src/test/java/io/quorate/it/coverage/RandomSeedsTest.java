// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.coverage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Main;
import io.quorate.sim.local.TestProcess;
import io.quorate.sim.mutant.SourceTree;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.jacoco.agent.rt.RT;
import org.jacoco.core.data.ExecutionDataStore;
import org.jacoco.core.tools.ExecFileLoader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code quorate sim} under JaCoCo, to show what random seeds reach without any scenario. */
final class RandomSeedsTest {
  private static final Path MODULE = SourceTree.root().resolve("testing/integration");
  private static final long FIRST_SEED = Long.getLong("quorate.seed", 1);
  private static final int SEEDS = Integer.getInteger("quorate.seeds", 150);

  /** Each backend also runs alone, because {@code all} has only the faults that they share. */
  private static final List<String> SWEEPS =
      List.of(
          "--backend raft",
          "--backend vsr",
          "--backend paxos",
          "--backend s3",
          "--backend raft --switch",
          "--backend raft --operator",
          "--backend s3 --switch --faults switch-skipped --time 15s");

  @Test
  void listedDecisionsExist() throws IOException {
    var methods = ProductCoverage.of(new ExecutionDataStore()).methods();

    assertThat(decisions()).filteredOn(name -> !methods.containsKey(name)).isEmpty();
  }

  @Test
  @Tag("slow")
  @Timeout(3_600)
  void seedsPassAndReachTheListedDecisions(@TempDir Path directory) throws Exception {
    var softly = new SoftAssertions();
    long first = FIRST_SEED;
    for (String sweep : SWEEPS) {
      String command = "sim " + sweep + " --seed " + first + ".." + (first + SEEDS - 1);
      try (TestProcess process = start(command, directory)) {
        int status = process.awaitExit();
        List<String> report =
            (process.out() + process.err())
                .lines()
                .filter(line -> !line.contains(": ok, "))
                .toList();
        System.out.println("./quorate " + command + "\n" + String.join("\n", report));
        softly.assertThat(status).as("exit status of " + command).isZero();
      }
      first += SEEDS;
    }

    var recorded = new ExecFileLoader();
    recorded.load(directory.resolve("jacoco.exec").toFile());
    var coverage = ProductCoverage.of(recorded.getExecutionDataStore());
    List<String> unreached =
        coverage.methods().entrySet().stream()
            .filter(method -> !method.getValue())
            .map(Map.Entry::getKey)
            .toList();
    System.out.print(coverage.branchTable());
    recorded.save(MODULE.resolve("target/jacoco.exec").toFile(), false);
    Files.write(MODULE.resolve("target/unreached.txt"), unreached);
    softly.assertThat(decisions()).filteredOn(unreached::contains).as("never reached").isEmpty();
    softly.assertAll();
  }

  private static TestProcess start(String command, Path directory) throws URISyntaxException {
    Path agent = Path.of(RT.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    String includes = String.join(".*:", ProductCoverage.PACKAGES) + ".*";
    return TestProcess.jdkTool(
            "java", "-cp", System.getProperty("java.class.path"), Main.class.getName())
        .jvmOptions("-XX:+UseParallelGC", "-Xmx2g", "-javaagent:" + agent + "=includes=" + includes)
        .name("quorate")
        .arguments(command.split(" "))
        .arguments("--keep-going", "--minimise", "none")
        .directory(directory)
        .timeout(Duration.ofMinutes(30))
        .start();
  }

  private static List<String> decisions() throws IOException {
    return Files.readAllLines(MODULE.resolve("src/test/decisions.txt")).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .toList();
  }
}
