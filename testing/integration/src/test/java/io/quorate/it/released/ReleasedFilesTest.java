// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.cli.Main;
import io.quorate.it.process.CliResult;
import io.quorate.node.QuorateConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Checks that the documented files and command lines of the latest release still work. */
@Timeout(180)
@Tag("essential")
class ReleasedFilesTest {
  private static final Path RELEASE = ReleaseArtifacts.directory(ReleaseArtifacts.LATEST);
  private static final NodeId N1 = NodeId.of("n1");

  @TempDir private Path tempDir;

  static Stream<Path> printedConfigurations() throws IOException {
    return list("conf").filter(file -> file.getFileName().toString().startsWith("printed-"));
  }

  static Stream<Path> scenarios() throws IOException {
    return list("scenarios");
  }

  /** The output of {@code --print-config} names every key, with the release's default. */
  @ParameterizedTest
  @MethodSource("printedConfigurations")
  void configurationsAreRead(Path printed) throws IOException {
    String name = printed.getFileName().toString().replace("printed-", "");

    QuorateConfig sample = QuorateConfig.load(printed.resolveSibling(name), N1);
    // The changelog tells users to remove this key.
    String upgraded = Files.readString(printed).replaceAll("(?m)^ *max-feature-level .*$", "");

    assertThat(QuorateConfig.parse(upgraded, N1).agreement()).isEqualTo(sample.agreement());
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  @Tag("full")
  void scenariosAreRun(Path scenario) {
    CliResult.run("sim", "--backend", "s3", "--time", "2s", "--scenario", scenario)
        .assertSucceeds();
  }

  @Tag("full")
  @Test
  void resultsCanBeCompared() {
    Path results = RELEASE.resolve("results.json");

    String options =
        "--backends raft --replicas 1 --fault none --warmup 0s --duration 200ms --clients 4";
    CliResult result =
        CliResult.run("compare", options.split(" "), "--against", results, "--report", tempDir);
    assertThat(result.code())
        .as("%s", result)
        .isIn(0, 1); // status 1 reports a performance regression
    assertThat(tempDir.resolve("report.html")).content().contains("id=\"against\"");
  }

  /**
   * Every released command, option and parameter must exist with the same arity, and no new one may
   * be required.
   */
  @Test
  void commandLinesAreUnderstood() throws IOException {
    Set<String> released = new TreeSet<>(Files.readAllLines(RELEASE.resolve("commands.txt")));
    released.remove("sim --level 1"); // The changelog lists its removal.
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

  private static Stream<Path> list(String directory) throws IOException {
    try (Stream<Path> files = Files.list(RELEASE.resolve(directory))) {
      return files.sorted().toList().stream();
    }
  }
}
