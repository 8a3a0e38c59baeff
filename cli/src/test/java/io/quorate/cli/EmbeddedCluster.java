// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.config.Endpoint;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Three in-process replicas of the key-value store, with real network and storage. */
public final class EmbeddedCluster implements AutoCloseable {
  private final Path config;
  private final SortedMap<NodeId, QuorateNode> nodes = new TreeMap<>();

  public EmbeddedCluster(Path directory) throws IOException {
    this(directory, "raft { election-timeout = 1 s .. 2 s, heartbeat-interval = 100 ms }");
  }

  /** Starts a group from a backend's configuration section, such as {@code vsr {}}. */
  public EmbeddedCluster(Path directory, String settings) throws IOException {
    config =
        Files.writeString(
            directory.resolve("quorate.conf"),
            """
            quorate {
              group = orders
              backend = %s
              members { n1 = "127.0.0.1:%d", n2 = "127.0.0.1:%d", n3 = "127.0.0.1:%d" }
              data-dir = "%s"
              %s
            }
            """
                .formatted(
                    settings.substring(0, settings.indexOf(' ')),
                    FreePorts.nextPort(),
                    FreePorts.nextPort(),
                    FreePorts.nextPort(),
                    directory.resolve("data"),
                    settings));
    for (String name : List.of("n1", "n2", "n3")) {
      start(NodeId.of(name));
    }
  }

  public String config() {
    return config.toString();
  }

  public void start(NodeId node) {
    nodes.put(node, QuorateNode.start(QuorateConfig.load(config, node), new KvStateMachine()));
  }

  /** Starts a joining replica and returns its {@code name=address} for {@code admin add}. */
  public String join(String name) throws IOException {
    String address = FreePorts.address();
    NodeId node = NodeId.of(name);
    nodes.put(
        node,
        QuorateNode.start(
            QuorateConfig.joining(config, node, Optional.of(Endpoint.parse(address)), Map.of()),
            new KvStateMachine()));
    return name + "=" + address;
  }

  public Map<NodeId, QuorateNode> nodes() {
    return nodes;
  }

  /** Waits until a leader is elected and returns it. */
  public NodeId awaitLeader() {
    Await.until("a leader is elected", () -> currentLeader() != null);
    NodeId leader = currentLeader();
    return leader == null ? awaitLeader() : leader;
  }

  private @Nullable NodeId currentLeader() {
    for (Map.Entry<NodeId, QuorateNode> entry : nodes.entrySet()) {
      if (entry.getValue().status().protocol().role() == Role.LEADER) {
        return entry.getKey();
      }
    }
    return null;
  }

  /** Stops a replica abruptly to simulate a crash. */
  public void kill(NodeId node) {
    QuorateNode victim = nodes.remove(node);
    if (victim != null) {
      victim.abort();
    }
  }

  @Override
  public void close() {
    nodes.values().forEach(QuorateNode::abort);
  }
}
