// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import io.quorate.cli.admin.AdminCommands;
import io.quorate.cli.bench.BenchCommand;
import io.quorate.cli.bench.CompareCommand;
import io.quorate.cli.bench.FaultsCommand;
import io.quorate.cli.bench.ReportCommand;
import io.quorate.cli.bench.YcsbCommand;
import io.quorate.cli.exercise.ExerciseCommands;
import io.quorate.cli.kv.KvCommands;
import io.quorate.cli.lock.LockCommand;
import io.quorate.cli.lock.LocksCommands;
import io.quorate.cli.recovery.RecoverCommand;
import io.quorate.cli.s3.S3Commands;
import io.quorate.cli.serve.InitCommand;
import io.quorate.cli.serve.NonBlockingOutputStream;
import io.quorate.cli.serve.ReplayCommand;
import io.quorate.cli.serve.ServeCommand;
import io.quorate.cli.sim.LabCommand;
import io.quorate.cli.sim.SimCommand;
import io.quorate.cli.status.StatusCommand;
import io.quorate.cli.support.CommandGroup;
import io.quorate.cli.support.CommandLines;
import io.quorate.cli.support.StandardStream;
import java.util.Objects;
import java.util.logging.LogManager;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code quorate} command. */
@Command(
    name = "quorate",
    description = "Runs and manages replicated state machines on Raft, VSR, Paxos or S3.",
    footer = {
      "",
      "The --config <file> option can be placed before or after the command name.",
      "Exit status: 0 success, 1 failure, 2 usage or configuration error, 3 the output could not be"
          + " written.",
      "Try: quorate serve --config samples/conf/raft-1.conf --node n1"
    },
    preprocessor = ConfigOptionRewriter.class,
    subcommands = {
      InitCommand.class,
      ServeCommand.class,
      StatusCommand.class,
      KvCommands.class,
      LockCommand.class,
      LocksCommands.class,
      AdminCommands.class,
      RecoverCommand.class,
      ReplayCommand.class,
      CompareCommand.class,
      ReportCommand.class,
      FaultsCommand.class,
      BenchCommand.class,
      YcsbCommand.class,
      SimCommand.class,
      LabCommand.class,
      ExerciseCommands.class,
      S3Commands.class,
      HelpCommand.class,
      VersionCommand.class,
      GenerateCompletion.class
    })
public final class Main extends CommandGroup {

  /** Runs one command and exits with its status. */
  public static void main(String[] args) {
    System.setProperty("quorate.log.default", "OFF"); // See logback.xml.
    DnsCacheSettings.shortenTtls();
    LogManager.getLogManager()
        .reset(); // Stop libraries that use java.util.logging from writing to the console.
    CommandLine command = StandardStream.attach(commandLine());
    int code;
    try {
      code = command.execute(args);
    } catch (OutOfMemoryError e) { // Picocli passes only exceptions to its handler.
      command
          .getErr()
          .println("quorate: out of memory: " + e.getMessage() + ". Raise -Xmx in QUORATE_OPTS");
      code = 1;
    }
    NonBlockingOutputStream.drain();
    System.exit(code);
  }

  /** Creates the picocli command line with all subcommands registered. */
  public static CommandLine commandLine() {
    CommandLine root = CommandLines.create(new Main());
    // Otherwise "kv put key -hello" would print the help for -h, and succeed without a write.
    Objects.requireNonNull(root.getSubcommands().get("kv"))
        .setPosixClusteredShortOptionsAllowed(false);
    return root;
  }
}
