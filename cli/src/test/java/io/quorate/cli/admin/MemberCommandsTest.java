// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.cli.CommandResult;
import io.quorate.cli.EmbeddedCluster;
import io.quorate.cli.support.Json;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.QuorateNode.Belonging;
import io.quorate.node.plugin.StartException;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the membership commands and {@code recover --force-members}. */
@Timeout(120)
class MemberCommandsTest {
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");
  private static final NodeId N3 = NodeId.of("n3");

  @TempDir private Path tempDir;

  private static QuorateClient connect(EmbeddedCluster group) {
    return QuorateClient.connect(GroupConfig.load(Path.of(group.config()), Map.of()));
  }

  private static CommandResult admin(EmbeddedCluster group, String... args) {
    String[] all = new String[args.length + 3];
    all[0] = "admin";
    System.arraycopy(args, 0, all, 1, args.length);
    all[args.length + 1] = "--config";
    all[args.length + 2] = group.config();
    return CommandResult.of(all);
  }

  private static QuorateNode node(EmbeddedCluster group, NodeId name) {
    QuorateNode node = group.nodes().get(name);
    assertThat(node).isNotNull();
    return node;
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft {}", "vsr {}", "paxos {}"})
  void replacesAndRemovesMembersUnderLoad(String backend) throws IOException {
    try (EmbeddedCluster group = new EmbeddedCluster(tempDir, backend);
        QuorateClient client = connect(group);
        KvClient store = KvClient.open(client.log()).join()) {
      AtomicBoolean stop = new AtomicBoolean();
      CompletableFuture<Long> written =
          CompletableFuture.supplyAsync(
              () -> {
                long sum = 0;
                while (!stop.get()) {
                  sum++;
                  assertThat(store.increment("sum", 1).join()).isEqualTo(sum);
                }
                return sum;
              },
              Thread.ofPlatform().daemon()::start);

      group.kill(N3);
      CommandResult replaced = admin(group, "replace", "n3", group.join("n4"));
      assertThat(replaced.err()).doesNotContain("quorate: ");
      assertThat(replaced.out()).contains("the members are now n1, n2, n4");

      CommandResult removed = admin(group, "remove", "n1");
      assertThat(removed.out())
          .as(removed.err())
          .contains("the members are now n2, n4; n1 will shut down");
      Await.until(
          "n1 learns that it was removed", () -> node(group, N1).belonging() == Belonging.REMOVED);

      stop.set(true);
      long sum = written.join();
      assertThat(KvClient.reading(client.log()).get("sum", ReadConsistency.LINEARIZABLE).join())
          .hasValueSatisfying(item -> assertThat(item.value()).isEqualTo(Long.toString(sum)));
      assertThat(admin(group, "members").out())
          .contains(
              "n2 ",
              "n4 ",
              "membership last changed at log entry",
              "the group cannot currently tolerate the failure of a voter")
          .doesNotContain("n1 ");
      assertThat(admin(group, "add", "n2=127.0.0.1:1").err()).contains("n2 is already a member");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft {}", "vsr {}", "paxos {}"})
  void forcedSurvivorIgnoresFormerMembers(String backend) throws IOException {
    try (EmbeddedCluster group = new EmbeddedCluster(tempDir, backend)) {
      try (KvClient store = KvClient.open(node(group, N1).log()).join()) {
        store.put("key", "old").join();
        Await.until(
            "n1 has applied the write",
            () ->
                KvClient.reading(node(group, N1).log())
                    .get("key", ReadConsistency.local(0))
                    .join()
                    .isPresent());
      }
      group.kill(N1);
      String[] recover = {"recover", "--force-members", "n1", "--config", group.config(), "--yes"};
      assertThat(CommandResult.of(recover).err()).contains("is running", "stop n");

      group.kill(N2);
      group.kill(N3);
      CommandResult tried =
          CommandResult.of(
              "recover",
              "--force-members",
              "n1",
              "--config",
              group.config(),
              "--dry-run",
              "--json");
      assertThat(tried.out()).contains("\"dry_run\":true", "\"instead_of\":\"n1, n2, n3\"");
      assertThat(tried.err()).contains("nothing was changed");
      CommandResult recovered = CommandResult.of(recover);
      assertThat(recovered.code()).as(recovered.err()).isZero();
      assertThat(recovered.out())
          .contains("current members: n1, n2, n3", "would be permanently lost");

      List.of(N1, N2, N3).forEach(group::start);
      try (KvClient store = KvClient.open(node(group, N1).log()).join()) {
        long floor = Json.parse(tried.out()).path("indices_above").asLong();
        assertThat(store.put("key", "new").join().revision()).isGreaterThan(floor);
        assertThat(node(group, N1).status().protocol().epoch()).isGreaterThan(floor);
        assertThat(floor).isGreaterThan(1_700_000_000_000_000L);
      }
      String n1 = String.valueOf(node(group, N1).config().members().get(N1));
      CommandResult watch = CommandResult.of("kv", "watch", "--since", "1000", "--connect", n1);
      assertThat(watch.err()).contains("a disaster recovery truncated the history");
      assertThat(watch.code()).isEqualTo(1);
      Await.until(
          "the former members elect their own leader",
          () -> node(group, N2).status().protocol().leader() != null);
      assertThat(
              KvClient.reading(node(group, N1).log())
                  .get("key", ReadConsistency.LINEARIZABLE)
                  .join())
          .hasValueSatisfying(item -> assertThat(item.value()).isEqualTo("new"));
      group.kill(N2);
      group.kill(N3);
      CommandResult members = admin(group, "members");
      assertThat(members.out()).as(members.err()).contains("n1 ").doesNotContain("n2 ");
    }
  }

  /**
   * Regression test: two conflicting Raft groups with the same name could each elect a leader and
   * acknowledge writes.
   */
  @Test
  void refusesToStartBesideConflictingGroup() throws IOException {
    Path file = tempDir.resolve("quorate.conf");
    String text =
        "quorate { group = orders, backend = raft, data-dir = \"%s\", members { n1 = \"%s\" } }"
            .formatted(tempDir.resolve("data"), FreePorts.address());
    Files.writeString(file, text);
    try (QuorateNode alone = start(file, N1);
        KvClient store = KvClient.open(alone.log()).join()) {
      store.put("key", "old").join();
    }
    String more = "quorate.members { n2 = \"%s\", n3 = \"%s\" }";
    Files.writeString(file, text + "\n" + more.formatted(FreePorts.address(), FreePorts.address()));
    try (QuorateNode n2 = start(file, N2);
        QuorateNode n3 = start(file, N3);
        KvClient store = KvClient.open(n2.log()).join()) {
      store.put("key", "new").join();
      assertThatThrownBy(() -> start(file, N1))
          .isInstanceOf(StartException.class)
          .hasMessageContaining(
              "n1 belongs to group orders with members n1, but n2 belongs to another group")
          .hasMessageContaining("move " + tempDir.resolve("data/orders/n1") + " aside");
      assertThat(n3.belonging()).isEqualTo(Belonging.MEMBER);
    }
    try (QuorateNode back = start(file, N1)) {
      assertThat(KvClient.reading(back.log()).get("key", ReadConsistency.LINEARIZABLE).join())
          .hasValueSatisfying(item -> assertThat(item.value()).isEqualTo("old"));
    }
  }

  private static QuorateNode start(Path config, NodeId name) {
    return QuorateNode.start(QuorateConfig.load(config, name), new KvStateMachine());
  }
}
