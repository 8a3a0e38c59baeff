// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.cli.Main;
import io.quorate.node.QuorateConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Checks that files and command lines written for earlier releases still work. */
@Timeout(180)
@Tag("essential")
class ReleasedFilesTest {
  private static final NodeId N1 = NodeId.of("n1");

  @TempDir private Path tempDir;

  static List<Path> agreements() throws IOException {
    return ReleaseArtifacts.files("agreements.tsv");
  }

  /** Returns each scenario once, even if several releases have it with different comments. */
  static List<Path> scenarios() throws IOException {
    Map<String, Path> byContent = new LinkedHashMap<>();
    for (Path file : ReleaseArtifacts.files(".txt")) {
      if (file.getParent().endsWith("scenarios")) {
        byContent.putIfAbsent(Files.readString(file).replaceAll("(?m)^#.*\\R", ""), file);
      }
    }
    return List.copyOf(byContent.values());
  }

  static List<Path> commands() throws IOException {
    return ReleaseArtifacts.files("commands.txt");
  }

  static List<Path> results() throws IOException {
    return ReleaseArtifacts.files("results.json");
  }

  /**
   * The settings that replicas compare must be unchanged, or old and new replicas would reject each
   * other.
   */
  @ParameterizedTest
  @MethodSource("agreements")
  void configurationsAreRead(Path agreements) throws IOException {
    for (String line : Files.readAllLines(agreements)) {
      String[] parts = line.split("\t", 2);
      QuorateConfig config = QuorateConfig.load(agreements.resolveSibling(parts[0]), N1);
      assertThat(config.agreement()).as(line).isEqualTo(parts[1]);
      QuorateConfig whole =
          QuorateConfig.load(agreements.resolveSibling("printed-" + parts[0]), N1);
      assertThat(whole.agreement()).as("fully expanded configuration: " + line).isEqualTo(parts[1]);
    }
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  @Tag("full")
  void scenariosAreRun(Path scenario) {
    StringWriter out = new StringWriter();

    int code =
        run(out, "sim", "--backend", "s3", "--time", "2s", "--scenario", scenario.toString());

    assertThat(code).as(out.toString()).isZero();
  }

  @Tag("full")
  @ParameterizedTest
  @MethodSource("results")
  void oldResultsCanBeCompared(Path results) throws IOException {
    StringWriter out = new StringWriter();
    String options =
        "--backends raft --replicas 1 --fault none --warmup 0s --duration 200ms --clients 4";
    List<String> arguments = new ArrayList<>(List.of("compare"));
    arguments.addAll(List.of(options.split(" ")));
    arguments.addAll(List.of("--against", results.toString(), "--report", tempDir.toString()));

    int code = run(out, arguments.toArray(String[]::new));

    assertThat(code).as(out.toString()).isIn(0, 1); // status 1 reports a performance regression
    assertThat(tempDir.resolve("report.html")).content().contains("id=\"against\"");
  }

  /**
   * Every released command, option and parameter must exist with the same arity, and no new one may
   * be required.
   */
  @ParameterizedTest
  @MethodSource("commands")
  void commandLinesAreUnderstood(Path commands) throws IOException {
    Set<String> released = new TreeSet<>(Files.readAllLines(commands));
    Set<String> current = new TreeSet<>();
    Set<String> required = new TreeSet<>();

    describe("", Main.commandLine(), current, required);

    assertThat(current).containsAll(released);
    required.removeIf(each -> !released.contains(each.substring(0, each.indexOf('|'))));
    assertThat(required).allSatisfy(each -> assertThat(released).contains(each.replace("|", " ")));
  }

  private static void describe(
      String name, CommandLine command, Set<String> all, Set<String> required) {
    if (!name.isEmpty()) {
      all.add(name);
    }
    for (ArgSpec each : command.getCommandSpec().args()) {
      String[] names =
          each instanceof OptionSpec option
              ? option.names()
              : new String[] {"<" + ((PositionalParamSpec) each).index() + ">"};
      for (String spelling : names) {
        all.add((name + " " + spelling + " " + each.arity()).strip());
      }
      if (each.required()) {
        required.add(name + "|" + names[0] + " " + each.arity());
      }
    }
    command
        .getSubcommands()
        .forEach((key, value) -> describe((name + " " + key).strip(), value, all, required));
  }

  private static int run(StringWriter out, String... arguments) {
    PrintWriter writer = new PrintWriter(out, true);
    return Main.commandLine().setOut(writer).setErr(writer).execute(arguments);
  }
}
