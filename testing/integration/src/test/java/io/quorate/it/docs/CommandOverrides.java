// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.docs;

import io.quorate.sim.contract.Await;
import java.util.regex.Pattern;

/**
 * Adds options to a documented command so that it finishes quickly and contacts only this machine.
 */
final class CommandOverrides {
  private static final String TEACHING = "samples/teaching/run.sh";
  private static final String ONE_COMBINATION =
      " -p batch=1 -p sessions=1 -p keys=1000 -p clients=16 -p outstanding=1";

  private CommandOverrides() {}

  static String apply(String command) {
    if (command.startsWith(TEACHING)) {
      return apply(command.replace(TEACHING, "./quorate")).replace("./quorate", TEACHING);
    }
    if (command.startsWith("./quorate faults") && !command.contains("--seed")) {
      return set(command, "--seed", "1");
    }
    if (command.startsWith("./quorate compare")) {
      // Run only the first value of a sweep, and only one backend unless the command lists several.
      String line = command.replaceAll("(--sweep \\w+=[^, ]+)\\S*", "$1");
      if (line.contains("--overload")) {
        line = set(set(set(line, "--burst", "200ms"), "--backends", "raft"), "--clients", "16");
      }
      if (line.contains("--sweep") && !line.contains("--backends")) {
        line += " --backends raft";
      }
      return set(set(set(line, "--warmup", "0s"), "--duration", "1s"), "--repeat", "1");
    }
    if (command.startsWith("./quorate bench") && !command.matches(".* (-l|-h|--help)\\b.*")) {
      String line = set(set(set(command, "-wi", "0"), "-i", "1"), "-r", "10ms");
      // Disable forking, because JMH would start a JVM for each combination of parameters. Other
      // documented commands test forked runs.
      if (line.contains("--all") || line.contains("|")) {
        return line + " -f 0" + ONE_COMBINATION;
      }
      return line.contains("CoreRound") && !line.contains("batch=") ? line + " -p batch=1" : line;
    }
    if (command.startsWith("./quorate ycsb")) {
      return set(
          set(set(command, "--backends", "raft"), "--workloads", "f"), "--operations", "100");
    }
    if (command.startsWith("./quorate sim") && !command.contains("--without list")) {
      String line = command.replaceAll("--seed (\\d+)\\.\\.\\d+", "--seed $1..$1");
      if (line.contains("--operator")) {
        return line; // These runs are never minimized.
      }
      return set(line.contains("--seed") ? set(line, "--time", "5s") : line, "--minimise", "none");
    }
    if (command.startsWith("./quorate lab")) {
      return command + " --no-open";
    }
    if (command.startsWith("mvn -Pfast,lab ")) {
      return command.replace(",lab", ""); // Skip the lab, which CI has already compiled.
    }
    if (command.startsWith("./quorate s3 serve")) {
      return command.contains("--port") ? command : command + " --port 9001";
    }
    if (command.startsWith("./quorate s3 probe")) {
      return set(command, "--endpoint", "http://127.0.0.1:9000") + " --quick";
    }
    if (command.contains("--force-members")) {
      return command + " --yes";
    }
    if (command.matches("\\./quorate (kv|status|admin (?!rebuild|restore|verify)).*")) {
      // A replica that was just started can need more than the default timeout on a busy machine.
      String line = set(command, "--timeout", Await.TIMEOUT.toSeconds() + "s");
      return line.contains("admin switch-backend") ? line + " --yes" : line;
    }
    if (command.startsWith("samples/")) {
      return set(command, "--seconds", "1");
    }
    return command;
  }

  private static String set(String command, String option, String value) {
    return command.replaceAll(" " + Pattern.quote(option) + " \\S+", "")
        + " "
        + option
        + " "
        + value;
  }
}
