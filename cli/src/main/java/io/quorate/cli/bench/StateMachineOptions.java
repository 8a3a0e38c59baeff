// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.bench;

import io.quorate.bench.compare.CustomWorkloadSpec;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code compare} that select a user's state machine. */
final class StateMachineOptions {
  @Option(
      names = "--machine",
      defaultValue = "",
      paramLabel = "CLASS",
      description =
          "Class name of a custom state machine to benchmark. Requires --commands. Its"
              + " constructor may take a Path: a new directory for each replica.")
  private String machine;

  @Option(
      names = "--commands",
      defaultValue = "",
      paramLabel = "CLASS",
      description = "Command generator for --machine: a Function<RandomGenerator, byte[]>.")
  private String commands;

  @Option(
      names = "--queries",
      defaultValue = "",
      paramLabel = "CLASS",
      description = "Query generator for --reads: a Function<RandomGenerator, byte[]>.")
  private String queries;

  @Option(
      names = "--setup",
      defaultValue = "",
      paramLabel = "CLASS",
      description = "Unmeasured commands that create the initial state: an Iterable<byte[]>.")
  private String setup;

  @Option(
      names = "--jars",
      defaultValue = "",
      paramLabel = "PATH",
      description = "Jars or directories that contain the state machine and generator classes.")
  private String jars;

  /** Returns the user's state machine, or null for the built-in one. */
  @Nullable CustomWorkloadSpec resolve() {
    if (Stream.of(machine, commands, queries, setup, jars).allMatch(String::isEmpty)) {
      return null;
    }
    if (machine.isEmpty() || commands.isEmpty()) {
      throw new IllegalArgumentException(
          "a custom state machine needs both --machine CLASS and --commands CLASS");
    }
    return new CustomWorkloadSpec(machine, commands, queries, setup, jars);
  }
}
