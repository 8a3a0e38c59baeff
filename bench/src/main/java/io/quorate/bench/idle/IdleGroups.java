// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.idle;

import static io.quorate.bench.WorkerJvm.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.bench.WorkerJvm;
import io.quorate.bench.compare.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Measures idle groups on three processes, each with a heap of 2 GiB. It writes to every group and
 * measures the idle processes. It then kills one with SIGKILL, writes to every group again,
 * restarts the process, and checks that every replica has both writes.
 *
 * <p>The result is one line of JSON. The system property {@code quorate.idle.seconds} sets the
 * length of the measurement and of the wait before it. The data and the logs stay in the directory.
 */
public final class IdleGroups implements AutoCloseable {
  private static final int IDLE_SECONDS = Integer.getInteger("quorate.idle.seconds", 60);

  private final Path directory;
  private final List<String> settings = new ArrayList<>();
  private final Map<Integer, WorkerJvm> hosts = new TreeMap<>();
  private final ObjectNode result = JSON.createObjectNode();

  private IdleGroups(Path directory, String backend, List<String> overrides) {
    this.directory = directory;
    settings.addAll(List.of("backend=" + backend, "data-dir=" + directory.resolve("data")));
    if (backend.equals("s3")
        && overrides.stream().noneMatch(each -> each.startsWith("s3.bucket="))) {
      settings.addAll(List.of("s3.store=folder", "s3.folder=" + directory.resolve("bucket")));
    }
    List<Integer> ports = FreePorts.find(3);
    for (int node = 1; node <= 3; node++) {
      settings.add("members.n" + node + "=127.0.0.1:" + ports.get(node - 1));
    }
    settings.addAll(overrides);
    result.put("backend", backend);
  }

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
    try (IdleGroups benchmark = new IdleGroups(directory, arguments[1], overrides)) {
      System.out.println(benchmark.run(Integer.parseInt(arguments[2])));
    } catch (IOException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  private ObjectNode run(int groups) throws IOException {
    Files.createDirectories(directory);
    result.put("groups", groups);
    long fromNanos = System.nanoTime();
    for (int node = 1; node <= 3; node++) {
      launch(node);
    }
    report("startCpuMillis", ask(node -> "start " + groups, 1, 2, 3));
    report("firstWrites", ask(node -> "write 1 " + (node - 1) + " 3", 1, 2, 3));
    report("startMillis", millisSince(fromNanos));
    report("idle", ask(node -> "measure " + IDLE_SECONDS, 1, 2, 3));

    fromNanos = System.nanoTime();
    kill(host(1));
    report("writesAfterKill", ask(node -> "write 2 " + (node - 2) + " 2", 2, 3));
    report("recoverMillis", millisSince(fromNanos));

    fromNanos = System.nanoTime();
    launch(1);
    report("restartCpuMillis", ask(node -> "start " + groups, 1));
    ArrayNode verified = ask(node -> "verify 2", 1);
    report("restartMillis", millisSince(fromNanos));
    report("verifiedGroups", verified.addAll(ask(node -> "verify 2", 2, 3)));
    return result;
  }

  private void report(String name, Object value) {
    result.set(name, JSON.valueToTree(value));
    System.err.println(name + ": " + value);
  }

  private static long millisSince(long fromNanos) {
    return (System.nanoTime() - fromNanos) / 1_000_000;
  }

  private void launch(int node) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("n" + node));
    arguments.addAll(settings);
    Path log = directory.resolve("n" + node + ".log");
    hosts.put(node, new WorkerJvm(List.of("-Xmx2g"), IdleHost.class, arguments, log));
  }

  /** Sends a request to each of the processes, and then waits for all responses. */
  private ArrayNode ask(IntFunction<String> request, int... nodes) throws IOException {
    Map<Integer, CompletableFuture<JsonNode>> calls = new TreeMap<>();
    for (int node : nodes) {
      calls.put(node, host(node).call(request.apply(node), JsonNode.class));
    }
    ArrayNode responses = JSON.createArrayNode();
    for (var call : calls.entrySet()) {
      try {
        responses.add(call.getValue().join());
      } catch (CompletionException e) {
        throw new IOException("n" + call.getKey() + " has failed: " + e.getCause(), e);
      }
    }
    return responses;
  }

  private WorkerJvm host(int node) {
    return Objects.requireNonNull(hosts.get(node));
  }

  private static void kill(WorkerJvm host) {
    host.process().destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    hosts.values().forEach(IdleGroups::kill);
  }
}
