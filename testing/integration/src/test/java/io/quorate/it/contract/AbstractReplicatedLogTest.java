// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.contract;

import io.quorate.api.ReplicatedLog;
import io.quorate.api.Role;
import io.quorate.node.QuorateClient;
import io.quorate.sim.contract.ContractTestStateMachine;
import io.quorate.sim.contract.ReplicatedLogContract;
import io.quorate.sim.contract.ReplicatedLogHarness;
import io.quorate.sim.local.LocalCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.io.TempDir;

/** Runs the replicated log contract on a {@link LocalCluster}, with remote clients. */
abstract class AbstractReplicatedLogTest extends ReplicatedLogContract {
  @TempDir private Path tempDir;

  ReplicatedLogHarness start(String backend, String settings) {
    LocalCluster cluster = new LocalCluster(tempDir, backend, 3, ContractTestStateMachine::new);
    cluster.withDefaultTimeouts().configure(settings).startAll();
    return new ReplicatedLogHarness() {
      private final List<QuorateClient> clients = new ArrayList<>();
      private CompletableFuture<Void> faults = CompletableFuture.completedFuture(null);

      @Override
      public ReplicatedLog client() {
        clients.add(cluster.connect());
        return clients.getLast().log();
      }

      @Override
      public synchronized void injectFault() {
        faults =
            faults.thenRunAsync(() -> restartLeader(cluster), Thread.ofPlatform().daemon()::start);
      }

      @Override
      public synchronized void close() {
        try (cluster) {
          faults.join();
          clients.forEach(QuorateClient::close);
        }
      }
    };
  }

  private static void restartLeader(LocalCluster cluster) {
    for (String name : cluster.names()) {
      if (cluster.node(name).status().role() == Role.LEADER) {
        cluster.kill(name);
        cluster.start(name);
        return;
      }
    }
  }
}
