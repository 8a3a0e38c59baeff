// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.idle;

import static io.quorate.bench.WorkerJvm.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.quorate.bench.WorkerJvm;
import io.quorate.bench.compare.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;

/** The three processes of {@link IdleGroups}, each an {@link IdleHost}. */
final class IdleHosts implements AutoCloseable {
  private final Path directory;
  private final List<String> settings = new ArrayList<>();
  private final Map<Integer, WorkerJvm> hosts = new TreeMap<>();

  IdleHosts(Path directory, String backend, List<String> overrides) {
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
  }

  void launch(int node) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("n" + node));
    arguments.addAll(settings);
    Path log = directory.resolve("n" + node + ".log");
    hosts.put(node, new WorkerJvm(List.of("-Xmx2g"), IdleHost.class, arguments, log));
  }

  /** Sends a request to each of the processes, and then waits for all responses. */
  ArrayNode ask(IntFunction<String> request, int... nodes) throws IOException {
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

  /** Kills a process with SIGKILL. */
  void kill(int node) {
    host(node).process().destroyForcibly().onExit().join();
  }

  private WorkerJvm host(int node) {
    return Objects.requireNonNull(hosts.get(node));
  }

  @Override
  public void close() {
    hosts.keySet().forEach(this::kill);
  }
}
