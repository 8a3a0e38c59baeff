// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.api.Session;
import io.quorate.node.ConfigBuilder;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.QuorateStorage;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.ContractTestStateMachine;
import io.quorate.sim.contract.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests leader placement with groups that share three gRPC ports. */
@Tag("full")
class LeaderPlacementTest {
  @TempDir private Path tempDir;
  private final Map<String, String> addresses =
      Map.of("n1", FreePorts.address(), "n2", FreePorts.address(), "n3", FreePorts.address());
  private final Map<String, QuorateNode> nodes = new TreeMap<>();

  @AfterEach
  void stop() {
    nodes.values().forEach(QuorateNode::abort);
  }

  @Test
  void leadersMoveToAMemberThatStartsLate() {
    // Hash-based leader placement prefers n3 for the first group and n1 for the second.
    ConfigBuilder spread = config("customer-0");
    ConfigBuilder preferred = config("customer-1").set("leader.preferred", "n3");
    for (ConfigBuilder config : List.of(spread, preferred)) {
      config.set("group-id", "4000000000000001"); // Lets a majority create the group.
      addresses.keySet().forEach(name -> QuorateStorage.initialize(config.node(name)));
    }
    start(spread, "n1");
    start(preferred, "n1");
    Session idle = Await.value(start(spread, "n2").log().openSession());
    Session busy = Await.value(start(preferred, "n2").log().openSession());
    AtomicInteger sum = new AtomicInteger();

    for (QuorateNode late : List.of(start(preferred, "n3"), start(spread, "n3"))) {
      Await.until(
          "n3 leads " + late.config().group(),
          () -> {
            assertThat(increment(busy)).isEqualTo(sum.incrementAndGet());
            return late.status().role() == Role.LEADER;
          });
    }

    assertThat(increment(idle)).isEqualTo(1);
  }

  private static int increment(Session session) {
    byte[] result = Await.value(session.submit("add x 1".getBytes(UTF_8))).result();
    return Integer.parseInt(new String(result, UTF_8));
  }

  private ConfigBuilder config(String group) {
    ConfigBuilder config =
        QuorateConfig.builder()
            .set("group", group)
            .set("backend", "raft")
            .set("data-dir", tempDir)
            .set("raft.election-timeout", "500 ms .. 1 s")
            .set("raft.idle-heartbeat-delay", "2 s")
            .set("leader.transfer-delay", "1 s");
    addresses.forEach(config::member);
    return config;
  }

  private QuorateNode start(ConfigBuilder config, String name) {
    QuorateNode node = QuorateNode.start(config.node(name), new ContractTestStateMachine());
    nodes.put(node.config().group() + "/" + name, node);
    return node;
  }
}
