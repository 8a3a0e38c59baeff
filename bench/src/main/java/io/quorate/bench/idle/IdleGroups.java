// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.idle;

import static io.quorate.bench.WorkerJvm.JSON;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Measures idle groups on three processes, each with a heap of 2 GiB. It writes to every group and
 * measures the idle processes. It then kills one with SIGKILL, writes to every group again,
 * restarts the process, and checks that every replica has both writes.
 *
 * <p>The result is one line of JSON. The system property {@code quorate.idle.seconds} sets the
 * length of the measurement and of the wait before it. The data and the logs stay in the directory.
 */
public final class IdleGroups {
  private static final int IDLE_SECONDS = Integer.getInteger("quorate.idle.seconds", 60);

  private final ObjectNode result = JSON.createObjectNode();

  private IdleGroups() {}

  /** Runs the benchmark. Exits with status 1 if a write fails or is lost. */
  public static void main(String[] arguments) {
    List<String> overrides = Stream.of(arguments).skip(3).toList();
    if (arguments.length < 3
        || !arguments[2].matches("[1-9][0-9]{0,6}")
        || !overrides.stream().allMatch(each -> each.contains("="))) {
      System.err.println("usage: IdleGroups DIRECTORY BACKEND GROUPS [KEY=VALUE...]");
      System.exit(2);
    }
    Path directory = Path.of(arguments[0]);
    if (Files.exists(directory.resolve("data"))) {
      System.err.println(directory + " already contains data. Pass an empty directory");
      System.exit(2);
    }
    try (IdleHosts hosts = new IdleHosts(directory, arguments[1], overrides)) {
      Files.createDirectories(directory);
      System.out.println(new IdleGroups().run(hosts, arguments[1], Integer.parseInt(arguments[2])));
    } catch (IOException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  private ObjectNode run(IdleHosts hosts, String backend, int groups) throws IOException {
    result.put("backend", backend).put("groups", groups);
    long fromNanos = System.nanoTime();
    for (int node = 1; node <= 3; node++) {
      hosts.launch(node);
    }
    report("startCpuMillis", hosts.ask(node -> "start " + groups, 1, 2, 3));
    report("firstWrites", hosts.ask(node -> "write 1 " + (node - 1) + " 3", 1, 2, 3));
    report("startMillis", millisSince(fromNanos));
    report("idle", hosts.ask(node -> "measure " + IDLE_SECONDS, 1, 2, 3));

    fromNanos = System.nanoTime();
    hosts.kill(1);
    report("writesAfterKill", hosts.ask(node -> "write 2 " + (node - 2) + " 2", 2, 3));
    report("recoverMillis", millisSince(fromNanos));

    fromNanos = System.nanoTime();
    hosts.launch(1);
    report("restartCpuMillis", hosts.ask(node -> "start " + groups, 1));
    ArrayNode verified = hosts.ask(node -> "verify 2", 1);
    report("restartMillis", millisSince(fromNanos));
    report("verifiedGroups", verified.addAll(hosts.ask(node -> "verify 2", 2, 3)));
    return result;
  }

  private void report(String name, Object value) {
    result.set(name, JSON.valueToTree(value));
    System.err.println(name + ": " + value);
  }

  private static long millisSince(long fromNanos) {
    return (System.nanoTime() - fromNanos) / 1_000_000;
  }
}
