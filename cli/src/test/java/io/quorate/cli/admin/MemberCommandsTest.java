// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.cli.CommandResult;
import io.quorate.cli.GroupFixture;
import io.quorate.cli.Main;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateNode;
import io.quorate.node.QuorateNode.Belonging;
import io.quorate.node.config.Endpoint;
import io.quorate.samples.kv.KvClient;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.EchoStateMachine;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the membership commands and {@code recover --force-members}. */
@Timeout(120)
@Tag("full")
class MemberCommandsTest extends GroupFixture {

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3 -> vsr"})
  void replacesAndRemovesMembersUnderLoad(String backend) throws IOException {
    create(backend, 3).startAll();
    try (QuorateClient client = group.connect();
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
      CommandResult replaced = run("admin replace n3", "n4=" + n4);
      assertThat(replaced.err()).doesNotContain("quorate: ");
      assertThat(replaced.out()).contains("the members are now n1, n2, n4");

      CommandResult removed = run("admin remove n1");
      assertThat(removed.out())
          .as(removed.err())
          .contains("the members are now n2, n4; n1 will shut down");
      Await.until(
          "n1 learns that it was removed", () -> group.node("n1").belonging() == Belonging.REMOVED);

      stop.set(true);
      long sum = written.join();
      assertThat(get(group.node("n2"), "sum")).isEqualTo(Long.toString(sum));
      assertThat(run("admin members").out())
          .contains(
              "n2 ",
              "n4 ",
              "membership last changed at log entry",
              "the group cannot currently tolerate the failure of a voter")
          .doesNotContain("n1 ");
      assertThat(run("admin add n2=127.0.0.1:1").err()).contains("n2 is already a member");

      // The configuration file does not list n4, so it cannot start without its address.
      group.killAll();
      CommandResult forced = run("recover --force-members n4 --yes");
      assertThat(forced.out()).as(forced.err()).contains("--node n4 --join " + n4);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3 -> paxos"})
  void forcedSurvivorIgnoresFormerMembers(String backend) throws IOException {
    create(backend, 3).startAll();
    long index = put(group.node("n1"), "key", "old");
    group.awaitEach(node -> node.status().appliedIndex() >= index);
    group.kill("n1");
    String recover = "recover --force-members n1 --yes";
    assertThat(run(recover).err()).contains("is running", "stop n");

    group.kill("n2");
    group.kill("n3");
    CommandResult tried = run("recover --force-members n1 --dry-run --json");
    assertThat(tried.out()).contains("\"dry_run\":true", "\"instead_of\":\"n1, n2, n3\"");
    int generation = backend.contains("->") ? 1 : 0;
    assertThat(tried.out())
        .contains("\"generation\":" + generation, "\"log_epoch\":", "\"commit_slot\":");
    assertThat(tried.err())
        .contains("log position: generation " + generation + ", last ", "nothing was changed");
    assertThat(tried.err()).containsPattern("epochs of the entries: \\d+ from slot \\d+");
    assertThat(tried.json().path("entry_epochs")).isNotEmpty();
    run(recover)
        .assertSucceeds()
        .contains("current members: n1, n2, n3", "would be permanently lost");

    group.startAll();
    long floor = tried.json().path("indices_above").asLong();
    assertThat(put(group.node("n1"), "key", "new")).isGreaterThan(floor);
    assertThat(group.node("n1").status().protocol().epoch()).isGreaterThan(floor);
    assertThat(floor).isGreaterThan(1_700_000_000_000_000L);
    String n1 = group.node("n1").address().toString();
    CommandResult.of("kv", "watch", "--since", "1000", "--connect", n1)
        .assertFails(1)
        .contains("a disaster recovery truncated the history");
    for (String old : List.of("n2", "n3")) {
      Await.untilAsserted(() ->
          assertThat(group.node(old).status().health())
              .contains("has replaced this replica's history"));
    }
    assertThat(get(group.node("n1"), "key")).isEqualTo("new");
    group.kill("n2");
    group.kill("n3");
    CommandResult members = run("admin members");
    assertThat(members.out()).as(members.err()).contains("n1 ").doesNotContain("n2 ");

    // The recovery was a mistake, so the operator returns to the old history.
    group.kill("n1");
    assertThat(run("recover --readmit --yes --node", "n1").err()).contains("n1 is not excluded");
    for (String old : List.of("n2", "n3")) {
      assertThat(run("recover --readmit --dry-run --node", old).out())
          .contains("nothing was changed");
      assertThat(run("recover --readmit --yes --node", old).out())
          .contains("start the replica with");
      group.start(old);
    }
    group.awaitLeader();
    assertThat(get(group.node("n2"), "key")).isEqualTo("old");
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
    group = new LocalCluster(directory, "raft", 1, () -> machine).startAll();
    try (QuorateClient client = group.connect()) {
      try {
        var _ = client.log().submitIdempotent(new byte[1]);
        Await.value(blocked);
        Endpoint address = Endpoint.parse(FreePorts.address());
        Await.value(client.admin().addLearner(NodeId.of("n1"), NodeId.of("n2"), address));

        runAndReact("has not accepted the request yet", () -> released.complete(null), "remove n2")
            .assertSucceeds();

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
    group = new LocalCluster(directory, "raft", 3).set("raft.retain-slots", 1).startAll();
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i < 10; i++) {
        Await.value(group.node("n1").log().submitIdempotent(new byte[1]));
      }
      group.nodes().forEach(node -> Await.value(node.takeSnapshot()));
    }
    String address = group.withStarter(config -> QuorateNode.start(config, tooSmall)).join("n4");
    CommandResult result =
        runAndReact(
            "n4 is joining, and is restoring a snapshot",
            () -> reported.complete(null),
            "replace n3 --timeout 4s n4=" + address);
    reported.complete(null);

    result.assertFails(1).contains("restoring", "The voters are unchanged", "admin remove n4");
    assertThat(group.node("n4").failure()).isPresent();
    group.stop("n4");
    assertThat(run("admin remove n4").out()).contains("the members are now n1, n2, n3");
  }

  @Test
  void reportsAnAdditionThatWasCancelled() {
    group = new LocalCluster(directory, "raft", 3).startAll();
    runAndReact("--join'", () -> run("admin remove n4"), "add n4=" + FreePorts.address())
        .assertFails(1)
        .contains("the change was cancelled");
  }

  @Test
  void warnsAboutALearnerThatNeverAnswers() {
    group = new LocalCluster(directory, "raft", 1).startAll();
    String address = FreePorts.address();

    CommandResult added = run("admin add", "n2=" + address, "--learner", "--timeout", "2s");

    assertThat(added.out()).as(added.err()).contains("the members are now");
    assertThat(added.err()).contains("warning: n2 does not answer the leader", address);
  }

  /** The commands detect a stale view of the members by the reported last slot. */
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void reportAfterRejectionIncludesThePreviousChange(String backend) {
    NodeId leader = NodeId.of("n1");
    group = new LocalCluster(directory, backend, 1, EchoStateMachine::new).startAll();
    try (QuorateClient client = group.connect()) {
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
    put(create("raft", 1).start("n1"), "key", "old");
    group.stop("n1");
    group.set("members.n2", FreePorts.address()).set("members.n3", FreePorts.address());
    try (QuorateNode n2 = group.start("n2");
        QuorateNode n3 = group.start("n3");
        QuorateNode back = group.start("n1")) {
      for (QuorateNode added : List.of(n2, n3)) {
        Await.untilAsserted(
            () -> assertThat(added.status().health()).contains("restart it with --join"));
      }
      assertThat(get(back, "key")).isEqualTo("old");
    }
  }

  /** Runs an admin command, and an action as soon as the command has reported the given text. */
  private CommandResult runAndReact(String text, Runnable action, String line) {
    AtomicBoolean done = new AtomicBoolean();
    Consumer<String> observer =
        err -> {
          if (err.contains(text) && !done.getAndSet(true)) {
            action.run();
          }
        };
    return CommandResult.execute(
        Main.commandLine(), observer, "admin", line.split(" "), "--config", group.config());
  }
}
