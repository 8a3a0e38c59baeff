// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.contract;

import io.quorate.api.NodeId;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Role;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.ContractTestStateMachine;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.contract.ReplicatedLogHarness;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A group of three nodes in this JVM that uses real sockets and disks. Clients connect over the
 * network.
 */
final class EmbeddedNodeCluster implements ReplicatedLogHarness {
  private final Map<NodeId, QuorateConfig> configs = new TreeMap<>();
  private final Map<NodeId, QuorateNode> nodes = new TreeMap<>();
  private final List<QuorateClient> clients = new ArrayList<>();
  private final List<CompletableFuture<Void>> pendingFaults = new CopyOnWriteArrayList<>();

  /**
   * Starts the nodes.
   *
   * @param backend the backend's configuration, in HOCON
   * @param directory an empty directory for the data of all nodes
   */
  EmbeddedNodeCluster(String backend, Path directory) {
    List<Integer> ports = FreePorts.nextPorts(3);
    StringBuilder members = new StringBuilder();
    for (int i = 0; i < 3; i++) {
      members.append("n%d = \"127.0.0.1:%d\"\n".formatted(i + 1, ports.get(i)));
    }
    String hocon =
        "quorate { group = contract, data-dir = \"%s\"\n members {\n%s}\n%s\n}"
            .formatted(directory, members, backend);
    for (int i = 1; i <= 3; i++) {
      NodeId id = NodeId.of("n" + i);
      configs.put(id, QuorateConfig.parse(hocon, id));
    }

    configs.forEach(
        (id, config) -> nodes.put(id, QuorateNode.start(config, new ContractTestStateMachine())));
  }

  @Override
  public ReplicatedLog client() {
    QuorateClient client = QuorateClient.connect(configs.values().iterator().next().groupConfig());
    clients.add(client);
    return client.log();
  }

  /** Crashes and restarts the leader. */
  @Override
  public void injectFault() {
    pendingFaults.add(
        CompletableFuture.runAsync(this::crashLeader, Thread.ofPlatform().daemon()::start));
  }

  private synchronized void crashLeader() {
    for (Map.Entry<NodeId, QuorateNode> each : nodes.entrySet()) {
      if (each.getValue().status().protocol().role() == Role.LEADER) {
        each.getValue().abort();
        QuorateConfig config = configs.get(each.getKey());
        each.setValue(QuorateNode.start(config, new ContractTestStateMachine()));
        return;
      }
    }
  }

  @Override
  public void close() {
    CompletableFuture.allOf(pendingFaults.toArray(CompletableFuture[]::new)).join();
    clients.forEach(QuorateClient::close);
    nodes.values().forEach(QuorateNode::abort);
  }
}
