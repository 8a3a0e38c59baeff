// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.sim;

import io.quorate.bench.ClassLoaders;
import io.quorate.cli.support.ArgumentUtils;
import io.quorate.sim.rule.Rule;
import java.io.PrintWriter;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Implements {@code sim --without}. It reloads all Quorate classes, replacing the protocols with
 * instrumented versions in which rules can be disabled. These versions are stored as resources of
 * this module, so no other class loader loads them.
 */
final class DisabledRules {
  private static final String NAME = "rules-left-out";
  private static final String PACKAGE_PREFIX = "io.quorate.";
  private static final String COPIES = "rules-left-out/";

  private DisabledRules() {}

  /** Returns true if this code is already running among the reloaded classes. */
  static boolean isActive() {
    return NAME.equals(DisabledRules.class.getClassLoader().getName());
  }

  /**
   * Prints the available protocol rules, or reruns the command among the reloaded classes with the
   * given rule disabled. Returns the exit status.
   */
  static int run(String rule, CommandSpec command) {
    if (rule.equals("list")) {
      PrintWriter out = command.commandLine().getOut();
      out.print(describeRules());
      out.flush();
      return 0;
    }
    var _ = ArgumentUtils.parse("--without: ", () -> Rule.named(rule));
    CommandLine root = command.root().commandLine();
    return execute(root, root.getParseResult().originalArgs().toArray(new String[0]));
  }

  private static String describeRules() {
    StringBuilder text = new StringBuilder();
    for (Rule rule : Rule.values()) {
      text.append(rule.word())
          .append(" (")
          .append(String.join(", ", rule.protocols()))
          .append("): ")
          .append(rule.heading())
          .append("\n  without it ")
          .append(rule.instead())
          .append("\n  ")
          .append(exampleCommand(rule))
          .append('\n');
    }
    return text.toString();
  }

  /** Explains how disabling the rule caused a failure. */
  static String explainFailure(Rule rule, String failure) {
    return rule.whyItBroke() + " Result: " + Rule.plain(failure);
  }

  /** Returns the message for runs that passed although the rule was disabled. */
  static String noFailureMessage(Rule rule) {
    return "This run found no violation without the rule \"%s\". Try: %s"
        .formatted(rule.heading(), exampleCommand(rule));
  }

  /** Returns a command that demonstrates the rule, using its sample scenario if available. */
  private static String exampleCommand(Rule rule) {
    String scenario = "samples/rules/" + rule.word() + ".txt";
    boolean exists = Files.exists(Path.of(System.getProperty("quorate.root", "."), scenario));
    return "./quorate sim --without "
        + rule.word()
        + (exists ? " --scenario " + scenario : " --seed 1..200");
  }

  private static int execute(CommandLine root, String[] args) {
    List<URL> path = new ArrayList<>(ClassLoaders.urlsOf(System.getProperty("java.class.path")));
    path.addFirst(Objects.requireNonNull(DisabledRules.class.getResource("/" + COPIES), COPIES));
    ClassLoader loader =
        ClassLoaders.isolated(NAME, path, type -> !type.startsWith(PACKAGE_PREFIX));
    try {
      Class<?> main = loader.loadClass(root.getCommand().getClass().getName());
      return ClassLoaders.withContext(
          loader,
          () -> {
            var command = (CommandLine) main.getMethod("commandLine").invoke(null);
            return command.setOut(root.getOut()).setErr(root.getErr()).execute(args);
          });
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot load the protocol classes for --without", e);
    }
  }
}
