// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimResult;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimPlugin;
import io.quorate.sim.contract.SwarmContract;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the three teaching backends in the simulator, and checks the page that describes them. */
final class TeachingBackendsTest {
  private static final Path SAMPLE = ExerciseTemplate.sample().resolveSibling("teaching");
  private static final Map<String, String> PLUGINS =
      Map.of(
          "Raft", "example.raft.TeachingBackend",
          "Paxos", "example.paxos.PaxosBackend",
          "S3Log", "example.s3.S3LogBackend");

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"Raft", "Paxos", "S3Log"})
  @Tag("full")
  @Tag("essential")
  void survivesRandomFaults(String protocol) throws Exception {
    assertPasses(protocol, 1, 4);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Raft", "Paxos", "S3Log"})
  @Tag("slow")
  void survivesManyNewSeeds(String protocol) throws Exception {
    assertPasses(protocol, Long.getLong("quorate.seed", 0) + 100, 200);
  }

  @Test
  @Tag("full")
  void reportingAPaxosLeaderBeforeItsWriteViolatesLeaderCompleteness() throws Exception {
    PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    List<Path> sources = sources();
    try (Submission original = Submission.compile(sources, err);
        Submission mutant =
            Figure2Test.compileMutant(sources, "Server.java", "!isWriting()", "true", directory)) {
      assertThat(violationsOfALateCommit(original)).isEmpty();
      assertThat(violationsOfALateCommit(mutant)).containsOnly(Property.LEADER_COMPLETENESS);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  @Tag("full")
  void theWorksheetHasTheRightAnswer(int number) throws Exception {
    MatchResult command = find("--seed (\\d+)\\.\\.(\\d+) --time (\\d+)s");
    MatchResult change = find("(?m)^\\| " + number + " \\| `(\\w+)` \\| `(.+)` \\| `(.+)` \\|$");
    String file = change.group(1) + ".java";
    String answer = find("(?m)^" + number + "\\. \\*\\*(.+?)\\.\\*\\*").group(1);
    var scenario =
        SimScript.parse(Files.readString(SAMPLE.resolve("worksheet/" + number + ".txt")));
    PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    try (Submission original = Submission.compile(sources(), err);
        Submission changed =
            Figure2Test.compileMutant(
                sources(), file, change.group(2), change.group(3), directory)) {
      assertThat(simulationOf(original, change.group(1)).run(scenario).failure()).isNull();
      Simulation simulation = simulationOf(changed, change.group(1));
      assertThat(outcomeOf(Stream.of(simulation.run(scenario)))).isEqualTo(answer);

      Simulation random = simulation.time(Duration.ofSeconds(Long.parseLong(command.group(3))));
      Stream<SimResult> results =
          IntStream.rangeClosed(
                  Integer.parseInt(command.group(1)), Integer.parseInt(command.group(2)))
              .mapToObj(seed -> random.seed(seed).run());
      assertThat(outcomeOf(results)).isEqualTo(answer);
    }
  }

  private static String outcomeOf(Stream<SimResult> results) {
    return results
        .filter(result -> result.failure() != null)
        .map(result -> Property.violatedIn(result.trace()) == Property.LIVENESS)
        .map(stuck -> stuck ? "No progress" : "Safety violation")
        .findFirst()
        .orElse("No problem");
  }

  @Test
  void theFilesHaveTheSameSectionsAndTheMethodsThatThePageNames() throws IOException {
    List<String> protocols = List.of("Raft", "Paxos", "S3Log");
    for (int column = 0; column < protocols.size(); column++) {
      String file = protocols.get(column) + ".java";
      String code =
          Files.readString(sources().stream().filter(each -> each.endsWith(file)).findAny().get());
      assertThat(matches("// ---- (.+) ----", code))
          .containsExactly("State", "Start and timer", "Leader change", "Replication", "Commit");
      String cell = "(?m)^\\| [a-z][\\w ]+ \\|(?:[^|]+\\|){" + column + "}([^|]+)";
      String steps = page().substring(0, page().indexOf("## What production adds"));
      assertThat(matches("`([a-z]\\w+)`", String.join(" ", matches(cell, steps))))
          .hasSizeGreaterThan(3)
          .allSatisfy(method -> assertThat(code).contains(" " + method + "("));
    }
  }

  private static void assertPasses(String protocol, long firstSeed, int seeds) throws Exception {
    PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    try (Submission classes = Submission.compile(sources(), err)) {
      Simulation simulation = simulationOf(classes, protocol).time(Duration.ofSeconds(10));
      assertThat(SwarmContract.staysRight(simulation, firstSeed, seeds))
          .containsKey("leader.elected");
    }
  }

  /**
   * Lets n1 commit an entry that n3 has adopted but cannot write. The elections are random, so only
   * about half of the seeds get there.
   */
  private static List<Property> violationsOfALateCommit(Submission classes)
      throws ReflectiveOperationException {
    String script =
        """
        time 4s
        nodes 3
        clients 0
        at 50ms crash n2+n3 for 1s
        at 2s cut n1 n3 for 1s
        at 2s clog n2 n1 for 500ms
        at 2010ms write-to n1 by 7
        when n3 sends Prepare after 2s stall-disk n3 for 1s
        """;
    Simulation simulation = simulationOf(classes, "Paxos");
    return IntStream.rangeClosed(1, 20)
        .mapToObj(seed -> simulation.run(SimScript.parse("seed " + seed + "\n" + script)))
        .filter(result -> result.failure() != null)
        .map(result -> Property.violatedIn(result.trace()))
        .toList();
  }

  private static Simulation simulationOf(Submission classes, String protocol)
      throws ReflectiveOperationException {
    Object plugin = classes.loadClass(PLUGINS.get(protocol)).getConstructor().newInstance();
    return Simulation.of(((SimPlugin) plugin).backend());
  }

  private static List<Path> sources() throws IOException {
    List<Path> sources = new ArrayList<>(Submission.sourcesOf(ExerciseTemplate.sample()));
    sources.addAll(Submission.sourcesOf(SAMPLE));
    return sources;
  }

  private static String page() throws IOException {
    return Files.readString(SAMPLE.resolve("README.md"));
  }

  private static MatchResult find(String pattern) throws IOException {
    return Pattern.compile(pattern).matcher(page()).results().findFirst().orElseThrow();
  }

  private static List<String> matches(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(each -> each.group(1)).toList();
  }
}
