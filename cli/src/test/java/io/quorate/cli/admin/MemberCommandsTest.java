// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.cli.CommandResult;
import io.quorate.cli.Main;
import io.quorate.cli.support.Json;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.QuorateNode.Belonging;
import io.quorate.node.config.Endpoint;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.EchoStateMachine;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the membership commands and {@code recover --force-members}. */
@Timeout(120)
@Tag("full")
class MemberCommandsTest {

  @TempDir private Path tempDir;

  private static CommandResult admin(LocalCluster group, String... args) {
    return CommandResult.on(group, "admin", args);
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3 -> vsr"})
  void replacesAndRemovesMembersUnderLoad(String backend) throws IOException {
    try (LocalCluster group =
            new LocalCluster(tempDir, backend, 3, KvStateMachine::new).startAll();
        QuorateClient client = group.connect();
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

      group.kill("n3");
      String n4 = group.join("n4");
      CommandResult replaced = admin(group, "replace", "n3", "n4=" + n4);
      assertThat(replaced.err()).doesNotContain("quorate: ");
      assertThat(replaced.out()).contains("the members are now n1, n2, n4");

      CommandResult removed = admin(group, "remove", "n1");
      assertThat(removed.out())
          .as(removed.err())
          .contains("the members are now n2, n4; n1 will shut down");
      Await.until(
          "n1 learns that it was removed", () -> group.node("n1").belonging() == Belonging.REMOVED);

      stop.set(true);
      long sum = written.join();
      assertThat(valueOfKey(client.log(), "sum")).isEqualTo(Long.toString(sum));
      assertThat(admin(group, "members").out())
          .contains(
              "n2 ",
              "n4 ",
              "membership last changed at log entry",
              "the group cannot currently tolerate the failure of a voter")
          .doesNotContain("n1 ");
      assertThat(admin(group, "add", "n2=127.0.0.1:1").err()).contains("n2 is already a member");

      // The configuration file does not list n4, so it cannot start without its address.
      group.killAll();
      CommandResult forced = CommandResult.on(group, "recover", "--force-members", "n4", "--yes");
      assertThat(forced.out()).as(forced.err()).contains("--node n4 --join " + n4);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3 -> paxos"})
  void forcedSurvivorIgnoresFormerMembers(String backend) throws IOException {
    try (LocalCluster group =
        new LocalCluster(tempDir, backend, 3, KvStateMachine::new).startAll()) {
      try (KvClient store = KvClient.open(group.node("n1").log()).join()) {
        store.put("key", "old").join();
        for (QuorateNode node : group.nodes()) {
          Await.until(
              "every replica has applied the write",
              () ->
                  KvClient.reading(node.log())
                      .get("key", ReadConsistency.local(0))
                      .join()
                      .isPresent());
        }
      }
      group.kill("n1");
      String[] recover = {"recover", "--force-members", "n1", "--config", group.config(), "--yes"};
      assertThat(CommandResult.of(recover).err()).contains("is running", "stop n");

      group.kill("n2");
      group.kill("n3");
      CommandResult tried =
          CommandResult.on(group, "recover", "--force-members", "n1", "--dry-run", "--json");
      assertThat(tried.out()).contains("\"dry_run\":true", "\"instead_of\":\"n1, n2, n3\"");
      int generation = backend.contains("->") ? 1 : 0;
      assertThat(tried.out())
          .contains("\"generation\":" + generation, "\"log_epoch\":", "\"commit_slot\":");
      assertThat(tried.err())
          .contains("log position: generation " + generation + ", last ", "nothing was changed");
      assertThat(tried.err()).containsPattern("epochs of the entries: \\d+ from slot \\d+");
      assertThat(Json.parse(tried.out()).path("entry_epochs")).isNotEmpty();
      CommandResult.of(recover)
          .assertSucceeds()
          .contains("current members: n1, n2, n3", "would be permanently lost");

      group.startAll();
      try (KvClient store = KvClient.open(group.node("n1").log()).join()) {
        long floor = Json.parse(tried.out()).path("indices_above").asLong();
        assertThat(store.put("key", "new").join().revision()).isGreaterThan(floor);
        assertThat(group.node("n1").status().protocol().epoch()).isGreaterThan(floor);
        assertThat(floor).isGreaterThan(1_700_000_000_000_000L);
      }
      String n1 = group.node("n1").address().toString();
      CommandResult.of("kv", "watch", "--since", "1000", "--connect", n1)
          .assertFails(1)
          .contains("a disaster recovery truncated the history");
      for (String old : List.of("n2", "n3")) {
        Await.untilAsserted(() ->
            assertThat(group.node(old).status().health())
                .contains("has replaced this replica's history"));
      }
      assertThat(valueOfKey(group.node("n1").log(), "key")).isEqualTo("new");
      group.kill("n2");
      group.kill("n3");
      CommandResult members = admin(group, "members");
      assertThat(members.out()).as(members.err()).contains("n1 ").doesNotContain("n2 ");

      // The recovery was a mistake, so the operator returns to the old history.
      group.kill("n1");
      assertThat(readmit(group, "n1", "--yes").err()).contains("n1 is not excluded");
      for (String old : List.of("n2", "n3")) {
        assertThat(readmit(group, old, "--dry-run").out()).contains("nothing was changed");
        assertThat(readmit(group, old, "--yes").out()).contains("start the replica with");
        group.start(old);
      }
      group.awaitLeader();
      assertThat(valueOfKey(group.node("n2").log(), "key")).isEqualTo("old");
    }
  }

  private static CommandResult readmit(LocalCluster group, String node, String option) {
    return CommandResult.on(group, "recover", "--readmit", "--node", node, option);
  }

  /** A new leader is briefly in the same state, because it applies the last change late. */
  @Test
  void changeSucceedsIfLeaderHasNotAppliedThePreviousOne() {
    CompletableFuture<Void> blocked = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    StateMachine machine =
        new EchoStateMachine() {
          @Override
          public byte[] apply(byte[] command, ApplyContext context) {
            blocked.complete(null);
            released.join();
            return command;
          }
        };
    StringWriter err =
        new StringWriter() {
          @Override
          public void flush() {
            if (toString().contains("has not accepted the request yet")) {
              released.complete(null);
            }
          }
        };
    try (LocalCluster group = new LocalCluster(tempDir, "raft", 1, () -> machine).startAll();
        QuorateClient client = group.connect()) {
      try {
        var _ = client.log().submitIdempotent(new byte[1]);
        Await.value(blocked);
        Endpoint address = Endpoint.parse(FreePorts.address());
        Await.value(client.admin().addLearner(NodeId.of("n1"), NodeId.of("n2"), address));

        int code =
            Main.commandLine()
                .setOut(new PrintWriter(new StringWriter()))
                .setErr(new PrintWriter(err, true))
                .execute("admin", "remove", "n2", "--config", group.config(), "--timeout", "90s");

        assertThat(code).as("%s", err).isZero();
        assertThat(released).isDone();
      } finally {
        released.complete(null);
      }
    }
  }

  @Test
  void replacementKeepsTheOldVoterIfTheNewOneCannotRestore() {
    CompletableFuture<Void> reported = new CompletableFuture<>();
    StateMachine tooSmall =
        new EchoStateMachine() {
          @Override
          public void restore(InputStream in, int version) {
            reported.join();
            throw new OutOfMemoryError("Java heap space");
          }
        };
    StringWriter err =
        new StringWriter() {
          @Override
          public void flush() {
            if (toString().contains("n4 is joining, and is restoring a snapshot")) {
              reported.complete(null);
            }
          }
        };
    try (LocalCluster group =
        new LocalCluster(tempDir, "raft", 3).set("raft.retain-slots", 1).startAll()) {
      for (int round = 0; round < 2; round++) {
        for (int i = 0; i < 10; i++) {
          Await.value(group.node("n1").log().submitIdempotent(new byte[1]));
        }
        group.nodes().forEach(node -> Await.value(node.takeSnapshot()));
      }
      String address = FreePorts.address();
      QuorateConfig config =
          QuorateConfig.joining(
              group.configFile(), NodeId.of("n4"), Optional.of(Endpoint.parse(address)), Map.of());
      try (QuorateNode joiner = QuorateNode.start(config, tooSmall)) {
        int code =
            Main.commandLine()
                .setErr(new PrintWriter(err, true))
                .execute(
                    "admin",
                    "replace",
                    "n3",
                    "n4=" + address,
                    "--config",
                    group.config(),
                    "--timeout",
                    "4s");
        reported.complete(null);

        assertThat(code).as("%s", err).isEqualTo(1);
        assertThat(err.toString())
            .contains("restoring", "The voters are unchanged", "admin remove n4");
        assertThat(joiner.failure()).isPresent();
      }
      assertThat(admin(group, "remove", "n4").out()).contains("the members are now n1, n2, n3");
    }
  }

  @Test
  void reportsAnAdditionThatWasCancelled() {
    try (LocalCluster group = new LocalCluster(tempDir, "raft", 3).startAll()) {
      StringWriter err =
          new StringWriter() {
            @Override
            public void flush() {
              if (toString().endsWith("--join'" + System.lineSeparator())) {
                var _ = admin(group, "remove", "n4");
              }
            }
          };
      String member = "n4=" + FreePorts.address();

      int code =
          Main.commandLine()
              .setErr(new PrintWriter(err, true))
              .execute("admin", "add", member, "--config", group.config(), "--timeout", "90s");

      assertThat(code).isEqualTo(1);
      assertThat(err.toString()).contains("the change was cancelled");
    }
  }

  @Test
  void warnsAboutALearnerThatNeverAnswers() {
    try (LocalCluster group = new LocalCluster(tempDir, "raft", 1).startAll()) {
      String address = FreePorts.address();

      CommandResult added = admin(group, "add", "n2=" + address, "--learner", "--timeout", "2s");

      assertThat(added.out()).as(added.err()).contains("the members are now");
      assertThat(added.err()).contains("warning: n2 does not answer the leader", address);
    }
  }

  /** The commands detect a stale view of the members by the reported last slot. */
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void reportAfterRejectionIncludesThePreviousChange(String backend) {
    NodeId leader = NodeId.of("n1");
    try (LocalCluster group =
            new LocalCluster(tempDir, backend, 1, EchoStateMachine::new).startAll();
        QuorateClient client = group.connect()) {
      Await.value(client.log().submitIdempotent(new byte[1]));
      for (int i = 2; i <= 6; i++) {
        NodeId learner = NodeId.of("n" + i);
        Await.value(
            client.admin().addLearner(leader, learner, Endpoint.parse(FreePorts.address())));
        assertThatThrownBy(() -> client.admin().remove(leader, NodeId.of("unknown")).join())
            .hasMessageContaining("unknown");

        long lastSlot = Await.value(client.report(leader, Await.TIMEOUT)).protocol().lastSlot();
        Await.until(
            "the leader has applied the change",
            () -> client.group(leader).join().configuration().has(learner));
        assertThat(lastSlot).isGreaterThanOrEqualTo(Await.value(client.group(leader)).slot());
      }
    }
  }

  /**
   * Regression test: two conflicting Raft groups with the same name could each elect a leader and
   * acknowledge writes.
   */
  @Test
  void membersThatWereOnlyAddedToTheFileCreateNoSecondGroup() throws IOException {
    LocalCluster group = new LocalCluster(tempDir, "raft", 1, KvStateMachine::new);
    try (QuorateNode alone = group.start("n1");
        KvClient store = KvClient.open(alone.log()).join()) {
      store.put("key", "old").join();
    }
    group.set("members.n2", FreePorts.address()).set("members.n3", FreePorts.address());
    try (QuorateNode n2 = group.start("n2");
        QuorateNode n3 = group.start("n3");
        QuorateNode back = group.start("n1")) {
      for (QuorateNode added : List.of(n2, n3)) {
        Await.untilAsserted(
            () -> assertThat(added.status().health()).contains("restart it with --join"));
      }
      assertThat(valueOfKey(back.log(), "key")).isEqualTo("old");
    }
  }

  private static String valueOfKey(ReplicatedLog log, String key) {
    return KvClient.reading(log)
        .get(key, ReadConsistency.LINEARIZABLE)
        .join()
        .orElseThrow()
        .value();
  }
}
