// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.ycsb;

import io.quorate.bench.compare.ShutdownGuard;
import io.quorate.bench.jmh.NetworkBenchmarkCluster;
import io.quorate.s3.endpoint.LatencyModel;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.jvm.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import site.ycsb.Client;

/**
 * Runs YCSB's own client against a new group. Each phase needs a new JVM, because the client keeps
 * its measurements in static fields and exits when it is done.
 *
 * @param directory where YCSB's output is saved
 */
public record YcsbRunner(int records, int operations, int threads, Path directory) {

  /** Validates the sizes. YCSB never stops a thread whose share of the operations is zero. */
  public YcsbRunner {
    if (threads < 1 || threads > 1024) {
      throw new IllegalArgumentException("--threads must be between 1 and 1024, was " + threads);
    }
    int least = Math.max(2, threads);
    if (records < least || operations < least) {
      throw new IllegalArgumentException(
          "--records and --operations must be at least %s with --threads %s"
              .formatted(least, threads));
    }
  }

  /** Loads the records and runs the workloads. {@code progress} receives the name of each phase. */
  public Map<YcsbWorkload, YcsbResult> run(
      String backend, Set<YcsbWorkload> workloads, Consumer<String> progress)
      throws IOException, InterruptedException {
    Map<YcsbWorkload, YcsbResult> results = new EnumMap<>(YcsbWorkload.class);
    try (NetworkBenchmarkCluster group =
        new NetworkBenchmarkCluster(
            backend, Map.of(), LatencyModel.STANDARD, KvStateMachine::new)) {
      Path config = Files.writeString(directory.resolve(backend + ".conf"), group.configuration());
      Set<String> loaded = new HashSet<>();
      for (YcsbWorkload workload : new TreeSet<>(workloads)) {
        String name = backend + "-" + workload.name().toLowerCase(Locale.ROOT);
        progress.accept(backend + ", workload " + workload.label());
        if (loaded.add(workload.table())) {
          var _ = execute(arguments("-load", config, workload), name + "-load", records);
        }
        results.put(workload, execute(arguments("-t", config, workload), name, operations));
      }
    }
    return results;
  }

  private List<String> arguments(String phase, Path config, YcsbWorkload workload) {
    List<String> arguments = new ArrayList<>(List.of(phase));
    Map<String, Object> properties = new TreeMap<>(workload.properties());
    properties.put("db", QuorateDb.class.getName());
    properties.put("workload", VerifyingWorkload.class.getName());
    properties.put("dataintegrity", true);
    properties.put("table", workload.table());
    properties.put("recordcount", records);
    properties.put("operationcount", operations);
    properties.put("threadcount", threads);
    properties.put(QuorateDb.CONFIG, config.toAbsolutePath());
    properties.forEach((key, value) -> arguments.addAll(List.of("-p", key + "=" + value)));
    return arguments;
  }

  private YcsbResult execute(List<String> arguments, String name, int expected)
      throws IOException, InterruptedException {
    Path log = directory.resolve(name + ".txt");
    ProcessBuilder builder =
        ChildJvm.of(List.of("-Dquorate.log=WARN"), Client.class, arguments)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    try (ShutdownGuard guard = new ShutdownGuard()) {
      Process client = builder.start();
      guard.setCleanup(client::destroyForcibly);
      client.waitFor();
    }
    return YcsbResult.read(log, expected);
  }
}
