// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import com.typesafe.config.ConfigFactory;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.bench.TempDirectories;
import io.quorate.bench.compare.FreePorts;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.s3.endpoint.LatencyModel;
import io.quorate.s3.endpoint.S3Endpoint;
import io.quorate.samples.counter.Counter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Three nodes and a remote client in this JVM, started through the public API. They use gRPC on
 * loopback and fsync. A backend that needs an object store gets the embedded S3 server.
 */
public final class GrpcBenchmarkCluster implements BenchmarkCluster {
  /** The actions that close the started resources. They run in reverse order of creation. */
  private final Deque<Runnable> cleanup = new ArrayDeque<>();

  private final Thread shutdownHook = new Thread(this::release, "bench-cleanup");
  private final Map<String, String> settings;
  private final ReplicatedLog client;

  GrpcBenchmarkCluster(String backend) throws IOException {
    this(backend, BenchmarkBackends.settings(backend), Counter::new, LatencyModel.NONE);
  }

  private GrpcBenchmarkCluster(
      String backend,
      Map<String, String> settings,
      Supplier<StateMachine> machines,
      LatencyModel latency)
      throws IOException {
    this.settings = settings;
    // The shutdown hook waits for this lock, so that Ctrl-C during startup leaves no files behind.
    synchronized (cleanup) {
      Runtime.getRuntime().addShutdownHook(shutdownHook);
      try {
        client = start(backend, machines, latency);
      } catch (IOException | RuntimeException e) {
        close();
        throw e;
      }
    }
  }

  /** Starts a group with default settings, and with the modelled latency of S3 Standard. */
  public static GrpcBenchmarkCluster withDefaults(String backend, Supplier<StateMachine> machines)
      throws IOException {
    return new GrpcBenchmarkCluster(
        backend, new TreeMap<>(BenchmarkBackends.STORE), machines, LatencyModel.STANDARD);
  }

  /** Returns the text of a configuration file for other clients of this group. */
  public String configuration() {
    return ConfigFactory.parseMap(settings).root().render();
  }

  private ReplicatedLog start(String backend, Supplier<StateMachine> machines, LatencyModel latency)
      throws IOException {
    Path directory = TempDirectories.create();
    cleanup.push(() -> TempDirectories.delete(directory));

    settings.put("quorate.group", BenchmarkBackends.GROUP.value());
    settings.put("quorate.backend", backend);
    settings.put("quorate.data-dir", directory.toString());
    List<Integer> ports = FreePorts.find(BenchmarkBackends.MEMBERS.size());
    for (int i = 0; i < ports.size(); i++) {
      settings.put(
          "quorate.members." + BenchmarkBackends.MEMBERS.get(i).value(),
          "127.0.0.1:" + ports.get(i));
    }
    if (BenchmarkBackends.named(backend).needs().objects()) {
      S3Endpoint server =
          S3Endpoint.start(
              S3Endpoint.Options.DEFAULT
                  .withFolder(directory.resolve("objects"))
                  .withBucket(BenchmarkBackends.BUCKET)
                  .withLatency(latency));
      cleanup.push(server::close);
      settings.put("quorate.s3.endpoint", server.uri().toString());
    }
    List<QuorateConfig> configs =
        BenchmarkBackends.MEMBERS.stream()
            .map(node -> QuorateConfig.parse("", node, settings))
            .toList();
    for (QuorateConfig config : configs) {
      // Abort the node instead of closing it. close() would wait for a leadership transfer, which
      // is unnecessary when all nodes are stopping.
      cleanup.push(QuorateNode.start(config, machines.get())::abort);
    }
    QuorateClient remote = QuorateClient.connect(configs.get(0).groupConfig());
    cleanup.push(remote::close);
    return remote.log();
  }

  @Override
  public ReplicatedLog client() {
    return client;
  }

  @Override
  public void close() {
    release();
    try {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException e) {
      // The JVM is already shutting down. The hook will run but has nothing left to clean up.
    }
  }

  private void release() {
    synchronized (cleanup) {
      while (!cleanup.isEmpty()) {
        cleanup.pop().run();
      }
    }
  }
}
