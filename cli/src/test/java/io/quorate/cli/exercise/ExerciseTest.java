// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.CommandResult;
import io.quorate.cli.Main;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimPlugin;
import io.quorate.sim.jvm.ChildJvm;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Grades right and wrong solutions. {@code -Dquorate.exercise.seeds=N} tries more seeds. */
final class ExerciseTest {
  private static final int SEEDS = Integer.getInteger("quorate.exercise.seeds", 2);
  private static final String REQUEST_VOTE = "boolean available =";

  @TempDir Path directory;

  @BeforeEach
  void createExercise() {
    CommandResult.of("exercise", "new", directory).assertSucceeds();
  }

  private Path rules() {
    return directory.resolve(ExerciseTemplate.RULES);
  }

  private void solveWith(String text, String replacement) throws IOException {
    String solution = Files.readString(ExerciseTemplate.sample().resolve(ExerciseTemplate.RULES));
    assertThat(solution).contains(text);
    Files.writeString(rules(), solution.replace(text, replacement));
  }

  private CommandResult grade(String... options) {
    return CommandResult.of("exercise", "grade", directory, options);
  }

  @Test
  void theEmptyExerciseFailsTheFirstStage() {
    grade()
        .assertExits(1)
        .startsWith("election: FAILED")
        .contains(
            "no leader was elected",
            "n3        FOLLOWER, term 0, leader null, committed 0, log []");
    assertThat(rules()).content().doesNotContain("host.send(", "return", "private void");
  }

  @Test
  @Tag("slow")
  void theSamplePassesAllStages() throws IOException {
    solveWith("", "");
    CommandResult result = grade();
    assertThat(result.out().lines())
        .containsExactly(
            "election: passed", "replication: passed", "recovery: passed", "figure8: passed");
    assertThat(result.code()).isZero();
  }

  @Test
  @Tag("slow")
  void aServerMayIgnoreCandidatesWhileItKnowsALeader() throws IOException {
    solveWith("RequestVote request) {", "RequestVote request) { if (leader != null) return;");
    grade("--seed", "1.." + SEEDS).assertSucceeds();

    Files.writeString(rules(), Files.readString(rules()).replace("&& upToDate", ""));
    assertThat(grade("--test", "short-log").out()).contains("Leader Completeness");
  }

  @Test
  void theVerdictOfASimulationQuotesWhyAReplicaHalted() throws IOException {
    solveWith("", "");
    Path server = directory.resolve("src/main/java/example/host/Server.java");
    Files.writeString(
        server, Files.readString(server).replace("throw new StorageFault(", "out.halt("));
    try (Submission submission = compile()) {
      Simulation simulation = Simulation.of(((SimPlugin) submission.backend(false)).backend());
      assertThat(
              simulation.run(SimScript.parse("time 2s\nat 1s lose-tail n3 by 2 for 1ms")).failure())
          .contains("no recovery", "n3 halted: ", "the disk lost synced writes");
    }
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          && available; ''; election; ELECTION_SAFETY
          && upToDate; ''; replication; LEADER_COMPLETENESS
          && log.termAt(index) != entry.epoch(); ''; replication; DURABILITY
          votedFor = savedVote; votedFor = null; recovery; PERSISTENCE
          && log.termAt(n) == currentTerm; ''; figure8; LEADER_COMPLETENESS
          """)
  void aClassicMistakeFailsItsOwnStage(
      String text, String replacement, String stage, Property property) throws IOException {
    solveWith(text, replacement);
    CommandResult result = grade("--seed", "1.." + SEEDS);
    result.assertExits(1).contains(stage + ": FAILED", property.toString());
    assertThat(result.out().lines()).hasSizeLessThan(45);
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({
    "1, true",
    "2, true",
    "3, true",
    "4, true",
    "1, false",
    "2, false",
    "3, false",
    "4, false"
  })
  void anotherSolutionPassesExactlyTheStagesWhoseRulesItHas(int stages, boolean eager)
      throws IOException {
    try (InputStream in = getClass().getResourceAsStream("other-solution.txt")) {
      Files.writeString(
          rules(),
          new String(in.readAllBytes(), StandardCharsets.UTF_8)
              .replace("EAGER = true", "EAGER = " + eager)
              .replaceAll("(?m)^.* // [" + (stages + 1) + "-9]$", ""));
    }
    CommandResult result = grade("--seed", "1.." + SEEDS);
    assertThat(result.out().lines().filter(line -> line.endsWith(": passed")))
        .as("%s", result)
        .hasSize(stages);
  }

  @Test
  @Tag("slow")
  void thePrintedCommandReplaysAMinimizedFailure() throws IOException {
    solveWith("&& log.termAt(index) != entry.epoch()", "");
    String first = grade("--test", "random-network").out();
    assertThat(first).contains("replication: FAILED");
    assertThat(grade(first.substring(first.indexOf("--test")).strip().split(" ")).out())
        .isEqualTo(first);
    assertThat(directory.resolve("target/trace.txt")).content().contains("VIOLATION");
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          boolean available = | log.termAt(7); | n\\d halted: .*no index 7 .*Raft.java:\\d+
          boolean available = | onRequestVote(from, request); | StackOverflowError.*Raft.java:\\d+
          boolean available = | assert false : "message storm"; | No Exceptions
          currentTerm = savedTerm | savedVote.value(); | NullPointerException.*Raft.java:\\d+
          boolean available = | while (from != null) host.send(from, request); | Bounded Traffic
          long before = | sendHeartbeats(); | Bounded Traffic
          """)
  void faultyCodeGetsAVerdict(String before, String statement, String expected) throws IOException {
    solveWith(before, statement + before);
    grade().assertExits(1).startsWith("election: FAILED").containsPattern(expected);
  }

  @Test
  void anEndlessLoopIsLocated() throws Exception {
    solveWith(REQUEST_VOTE, "while (!Thread.currentThread().isInterrupted()) {}" + REQUEST_VOTE);
    try (Submission submission = compile()) {
      assertThat(Figure2Test.run(submission, "one-vote", 1, Duration.ofSeconds(1)).message())
          .containsPattern("does not return, at \\w+.java:\\d+");
    }
  }

  @Test
  void aCompileErrorShowsItsLine() throws IOException {
    solveWith(REQUEST_VOTE, "int available =");
    grade().assertFails(1).containsPattern("Raft.java:\\d+").contains("does not compile");
  }

  @Test
  void aSingleFileIsGradedWithoutTheStudentsOtherFiles() throws IOException {
    solveWith("&& available", "");
    Files.writeString(rules().resolveSibling("Log.java"), "tampered");
    Path file = Files.copy(rules(), directory.resolve("ann's.java"));
    for (Path each : List.of(rules(), file)) {
      CommandResult result = CommandResult.of("exercise", "grade", each, "--test", "one-vote");
      assertThat(result.out()).contains("Election Safety", "Trace ");
      Files.delete(Path.of(result.out().replaceFirst("(?s).*\nTrace +(\\S+).*", "$1")));
    }
    assertThat(directory.resolve("target")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({"UTF-8, true", "UTF-16LE, true", "UTF-16BE, true", "windows-1252, false"})
  void aFileFromAnotherEditorIsRead(Charset charset, boolean byteOrderMark) throws IOException {
    String code = (byteOrderMark ? "\uFEFF" : "") + Files.readString(ExerciseTemplate.solution());
    Path file = Files.writeString(directory.resolve("Raft.java"), code, charset);
    CommandResult result = CommandResult.of("exercise", "grade", file, "--test", "only-voter");
    assertThat(result.err()).isEmpty();
    assertThat(result.code()).isZero();
  }

  @Test
  @Tag("full")
  void aLeaderMaySendItsFirstHeartbeatFromItsTimer() throws IOException {
    solveWith("      }\n      sendHeartbeats();", "      }\n      host.setTimer(0);");
    assertThat(grade("--test", "first-heartbeat").code()).isZero();
  }

  @Test
  @Tag("full")
  void exitingIsNotAPass() throws Exception {
    solveWith(REQUEST_VOTE, "System.exit(0);" + REQUEST_VOTE);
    List<String> arguments = List.of("exercise", "grade", directory.toString());
    Process grader = ChildJvm.of(List.of(), Main.class, arguments).start();
    assertThat(grader.getErrorStream())
        .asString(Charset.defaultCharset())
        .contains("System.exit at Raft.java:");
    assertThat(grader.waitFor()).isEqualTo(1);
  }

  @Test
  @Tag("full")
  void jsonHasEveryTestAfterAFailure() throws IOException {
    solveWith("request.term() == currentTerm && available", "available");
    CommandResult result = grade("--json", "--stage", "election", "--seed", "1");
    assertThat(result.code()).isEqualTo(1);
    JsonNode report = result.json();
    assertThat(report.get("passed").asBoolean()).isFalse();
    assertThat(report.get("tests"))
        .hasSameSizeAs(Stage.ALL.getFirst().tests())
        .filteredOn(test -> !test.get("result").asText().equals("passed"))
        .singleElement()
        .asString()
        .contains("\"test\":\"old-candidate\"", "\"seed\":1", "Monotonic Terms");
  }

  @Test
  void jsonReportsACompileError() throws IOException {
    solveWith(REQUEST_VOTE, "int available =");
    CommandResult result = grade("--json");
    assertThat(result.code()).isEqualTo(1);
    JsonNode report = result.json();
    assertThat(report.get("compiled").asBoolean()).isFalse();
    assertThat(report.findValuesAsText("result")).isNotEmpty().containsOnly("skipped");
  }

  @Test
  void existingWorkIsNeverOverwritten() throws IOException {
    Files.writeString(rules(), "my work");
    for (Path target : List.of(directory, rules())) {
      CommandResult.of("exercise", "new", target).assertFails(2).contains("already exists");
    }
    assertThat(rules()).hasContent("my work");
  }

  @Test
  void badArgumentsNameTheFix() throws IOException {
    assertThat(grade("--stage", "5").err()).contains("election, replication, recovery, figure8");
    assertThat(grade("--test", "x").err()).contains("one-vote");
    assertThat(grade("--test", "one-vote", "--stage", "election").code()).isEqualTo(2);
    assertThat(CommandResult.of("exercise", "grade", directory + "/pom.xml").err())
        .contains("not a Java file");
    Files.delete(rules());
    assertThat(grade().err()).contains("quorate exercise new");
  }

  private Submission compile() throws IOException {
    return Submission.compile(directory, new PrintWriter(System.err, true, StandardCharsets.UTF_8));
  }
}
