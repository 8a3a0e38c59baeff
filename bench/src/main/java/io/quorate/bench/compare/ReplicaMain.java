// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Locale;

/**
 * The entry point of a replica process. It reads one request per line from the parent process, and
 * exits when the parent exits. For example, {@code 7 status} gets the response {@code answer 7
 * {…}}. Responses are written to standard error, because the JVM may log to standard output at any
 * time. All other output goes to standard output.
 */
public final class ReplicaMain {
  static final String RESPONSE_PREFIX = "answer ";
  static final String STATUS = "status";
  static final String CLIENT_STATS = "client-stats";
  static final String COMPILE_TIME = "compile-time";
  static final String STALL_DISK = "stall-disk";
  static final String RESUME_DISK = "free-disk";
  static final String WAIT = "wait";
  static final String PROCEED = "proceed";
  private static final String DONE = "done";
  static final ObjectMapper JSON = new ObjectMapper();

  private ReplicaMain() {}

  /**
   * Runs the replica until standard input is closed.
   *
   * @param arguments a file with the {@link ClusterUnderTestConfig} as JSON, and the member's
   *     number, from 1
   */
  public static void main(String[] arguments) {
    PrintStream responses = System.err;
    System.setErr(System.out);
    int status = 1;
    try {
      ClusterUnderTestConfig setup =
          JSON.readValue(Path.of(arguments[0]).toFile(), ClusterUnderTestConfig.class);
      int node = Integer.parseInt(arguments[1]);
      System.err.printf(
          Locale.ROOT,
          "replica n%d of %s, process %d%n",
          node,
          setup.contender(),
          ProcessHandle.current().pid());
      Contender contender = ContenderRegistry.named(setup.contender(), setup.mode());
      serve(contender, contender.start(setup, node), responses);
      status = 0;
    } catch (IOException | RuntimeException e) {
      e.printStackTrace(System.err);
      // Print the error message last, because the user sees only the end of the output.
      System.err.println("fatal error: " + e.getMessage());
    } finally {
      // Halt the JVM immediately, without notifying peers or waiting for library threads.
      Runtime.getRuntime().halt(status);
    }
  }

  private static void serve(Contender contender, Replica replica, PrintStream responses)
      throws IOException {
    BufferedReader requests =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = requests.readLine(); line != null; line = requests.readLine()) {
      int blank = line.indexOf(' ');
      String answer = handleRequest(contender, replica, line.substring(blank + 1));
      responses.println(RESPONSE_PREFIX + line.substring(0, blank) + " " + answer);
      responses.flush();
    }
  }

  private static String handleRequest(Contender contender, Replica replica, String request)
      throws IOException {
    replica.check();
    return switch (request) {
      case CLIENT_STATS -> Base64.getEncoder().encodeToString(replica.clientStats());
      case COMPILE_TIME -> Long.toString(JvmUtils.compileMillis());
      case WAIT, PROCEED -> String.valueOf(contender.setWaiting(request.equals(WAIT)));
      case STALL_DISK -> {
        replica.stallDisk();
        yield DONE;
      }
      case RESUME_DISK -> {
        replica.resumeDisk();
        yield DONE;
      }
      default -> JSON.writeValueAsString(replica.status());
    };
  }
}
