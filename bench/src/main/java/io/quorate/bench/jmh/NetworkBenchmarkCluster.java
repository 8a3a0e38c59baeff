// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.api.ReplicatedLog;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.bench.TempDirectories;
import io.quorate.bench.compare.ClusterResources;
import io.quorate.bench.compare.CompareOptions;
import io.quorate.bench.compare.ShutdownGuard;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.s3.endpoint.LatencyModel;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Three nodes and a remote client in this JVM, started through the public API. They use fsync, and
 * gRPC on loopback unless the settings select another transport. A backend that needs an object
 * store gets the embedded S3 server.
 */
public final class NetworkBenchmarkCluster implements BenchmarkCluster {
  /** Created first, so that Ctrl-C during startup leaves no files behind. */
  private final ShutdownGuard guard = new ShutdownGuard();

  private final QuorateConfig config;
  private final QuorateClient client;

  /** Starts a group whose settings differ from the defaults as given. */
  public NetworkBenchmarkCluster(
      String backend,
      Map<String, String> settings,
      LatencyModel latency,
      Supplier<StateMachine> machines)
      throws IOException {
    Deque<Runnable> cleanup = new ArrayDeque<>();
    try {
      var options = new CompareOptions.Builder(backend);
      options.settings.putAll(settings);
      options.store = CompareOptions.ObjectStoreOptions.embedded(latency);
      options.dataDirectory = TempDirectories.create();
      cleanup.push(() -> TempDirectories.delete(options.dataDirectory));
      ClusterResources resources = new ClusterResources(options.build());
      cleanup.push(resources::close);
      var setup =
          resources.allocate(backend, 0, BenchmarkBackends.named(backend).needs().objects());
      for (int node = 1; node <= options.replicas; node++) {
        // close() would wait for a leadership transfer, which is unnecessary when all nodes stop.
        cleanup.push(
            QuorateNode.start(setup.replicaConfig(node, setup.ports()), machines.get())::abort);
      }
      config = setup.replicaConfig(1, setup.ports());
      client = QuorateClient.connect(config.groupConfig());
      cleanup.push(client::close);
    } catch (IOException | RuntimeException e) {
      cleanup.forEach(Runnable::run);
      guard.close();
      throw e;
    }
    guard.setCleanup(() -> cleanup.forEach(Runnable::run));
  }

  /** Returns the text of a configuration file for other clients of this group. */
  public String configuration() {
    return config.effective();
  }

  @Override
  public ReplicatedLog client() {
    return client.log();
  }

  @Override
  public void close() {
    guard.close();
  }
}
