// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

import io.quorate.api.NodeId;
import io.quorate.cli.Main;
import io.quorate.node.QuorateConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Records the configuration files, scenarios and command lines of a release. {@code keep.sh} runs
 * it as {@code java -cp <release jars> Describe.java SAMPLES DIRECTORY}.
 *
 * <p>Each sample configuration is saved in its original form and with all defaults expanded, as
 * {@code serve --print-config} prints it. {@code commands.txt} lists every command and its options.
 */
final class Describe {
  private Describe() {}

  public static void main(String[] args) throws IOException {
    Path samples = Path.of(args[0]);
    Path out = Path.of(args[1]);
    configurations(samples.resolve("conf"), Files.createDirectories(out.resolve("conf")));
    Path scenarios = Files.createDirectories(out.resolve("scenarios"));
    for (Path each : files(samples.resolve("scenarios"))) {
      Files.write(scenarios.resolve(each.getFileName().toString()), Files.readAllBytes(each));
    }
    List<String> lines = new ArrayList<>();
    describe("", Main.commandLine().getCommandSpec(), lines);
    Files.write(out.resolve("commands.txt"), lines);
  }

  private static void configurations(Path from, Path to) throws IOException {
    for (Path each : files(from)) {
      String name = each.getFileName().toString();
      if (!name.contains("tls")) { // The TLS sample requires certificate files.
        Files.write(to.resolve(name), Files.readAllBytes(each));
        QuorateConfig config = QuorateConfig.load(each, NodeId.of("n1"), Map.of());
        Files.writeString(to.resolve("printed-" + name), config.effective());
      }
    }
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  /** Adds one line for each command, option and parameter, such as {@code kv put --timeout 1}. */
  private static void describe(String name, CommandSpec spec, List<String> lines) {
    if (!name.isEmpty()) {
      lines.add(name);
    }
    for (ArgSpec each : spec.args()) {
      if (each instanceof OptionSpec option) {
        for (String spelling : option.names()) {
          lines.add((name + " " + spelling + " " + option.arity()).strip());
          if (spelling.startsWith("--")) {
            break; // Further long names are former names, which are not kept.
          }
        }
      } else if (each instanceof PositionalParamSpec parameter) {
        lines.add((name + " <" + parameter.index() + "> " + parameter.arity()).strip());
      }
    }
    for (Map.Entry<String, CommandLine> each : new TreeMap<>(spec.subcommands()).entrySet()) {
      describe((name + " " + each.getKey()).strip(), each.getValue().getCommandSpec(), lines);
    }
  }
}
