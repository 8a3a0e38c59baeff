// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.api.NodeId;
import io.quorate.cli.CommandResult;
import io.quorate.cli.kv.FileSource.ParseOptions;
import io.quorate.node.QuorateNode;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvCommand.LoadLine;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the client commands against a real Raft group over gRPC on loopback. */
@Tag("full")
class GroupCommandsTest {
  @AutoClose private static LocalCluster group;

  @TempDir private static Path shared;
  @TempDir private Path tempDir;

  @BeforeAll
  static void start() throws IOException {
    group = new LocalCluster(shared, "raft", 3, KvStateMachine::new).startAll();
    group.awaitLeader();
  }

  /**
   * Waits until all replicas agree on the leader. The tests share one group, and the previous test
   * may have restarted a replica or changed the leader.
   */
  @BeforeEach
  void awaitStableGroup() {
    Await.until(
        "all replicas agree on the leader",
        () -> {
          NodeId leader = NodeId.of(group.awaitLeader());
          return group.nodes().stream()
              .map(QuorateNode::status)
              .allMatch(report -> report.isServed() && leader.equals(report.protocol().leader()));
        });
  }

  private static CommandResult run(String line, Object... more) {
    return CommandResult.on(group, line, more);
  }

  /** Returns a revision that precedes all later changes. */
  private static long mark() {
    return run("kv put mark 1 --json").json().get("revision").longValue();
  }

  @Test
  void storesValuesLiterally() throws IOException {
    Path file = Files.writeString(tempDir.resolve("bob"), "one");
    Path options =
        Files.writeString(
            tempDir.resolve("options"), "--timeout 60s --config \"" + group.config() + '"');

    for (String value : List.of("@" + file, "@@bob", "@", "${HOME}", "\"quoted\"")) {
      assertThat(run("kv put handle", value).code()).isZero();
      assertThat(run("kv get handle").out()).isEqualTo(value + "\n");
      assertThat(CommandResult.of("kv", "put", "handle", value, "@" + options).err()).isEmpty();
      assertThat(run("kv get handle").out()).isEqualTo(value + "\n");
    }
  }

  @Test
  void expandsArgumentFileBeforeParameters() throws IOException {
    String options =
        "@"
            + Files.writeString(
                tempDir.resolve("options"), "--timeout 60s --config \"" + group.config() + '"');

    assertThat(CommandResult.of("kv", "put", options, "city", "Oslo").err()).isEmpty();
    assertThat(CommandResult.of("kv", "get", options, "city").out()).isEqualTo("Oslo\n");
    assertThat(CommandResult.of("kv", "scan", options, "city").out()).contains("Oslo");
  }

  @Test
  void putsGetsAndDeletes() {
    CommandResult put = run("kv put greeting", "hello world");

    assertThat(put.out()).startsWith("ok, revision ");
    assertThat(run("kv get greeting")).isEqualTo(new CommandResult(0, "hello world\n", ""));
    JsonNode item = run("kv get greeting --json").json();
    assertThat(item.get("value").textValue()).isEqualTo("hello world");
    assertThat(put.out()).contains(item.get("revision").asText());
    assertThat(run("kv delete greeting").out()).startsWith("deleted");
    assertThat(run("kv delete greeting").out()).isEqualTo("key not found\n");
    assertThat(run("kv get greeting").err()).isEqualTo("quorate: key not found: greeting\n");
    assertThat(run("kv get greeting").code()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"linearizable", "bounded:60000", "local"})
  void servesAllConsistencyLevels(String consistency) {
    CommandResult run = run("kv get absent --consistency", consistency);

    assertThat(run.err()).isEqualTo("quorate: key not found: absent\n");
  }

  @Test
  void leaseReadsAreRefusedWhileLeasesAreOff() {
    run("kv get absent --consistency lease")
        .assertFails(1)
        .startsWith("quorate: ")
        .contains("lease");
  }

  @Test
  void failedCasReportsCurrentValue() {
    assertThat(run("kv cas lock me --absent").code()).isZero();
    CommandResult second = run("kv cas lock you --absent");
    CommandResult third = run("kv cas lock you --expect me");

    second.assertFails(1).isEqualTo("quorate: lock has the value me\n");
    assertThat(third.code()).isZero();
  }

  @Test
  void incrementsAccumulate() {
    assertThat(run("kv incr hits").out()).isEqualTo("1\n");
    assertThat(run("kv incr hits --by 41").out()).isEqualTo("42\n");
    run("kv put word x");
    assertThat(run("kv incr word").err())
        .isEqualTo("quorate: the value of word is not a whole number\n");
  }

  @Test
  void rejectsConfigurationOfAnotherGroup() throws IOException {
    Path other = tempDir.resolve("other-group.conf");
    String own = Files.readString(group.configFile());
    Files.writeString(other, own.replace("group = orders", "group = invoices"));
    for (String command : List.of("kv put astray 1", "status", "admin snapshot")) {
      CommandResult.run(command + " --timeout 10m --config", other)
          .assertFails(2)
          .hasLineCount(1)
          .startsWith("quorate: the configuration is for group invoices, but node n")
          .contains(" belongs to group orders")
          .endsWith(". Correct quorate.group or the addresses in quorate.members\n");
    }
    assertThat(run("kv get astray").code()).isEqualTo(1);
  }

  @Test
  void loadedKeysAppearInScanAndWatch() throws IOException {
    long before = mark();
    Path file = writeNdjson("scan-", 1500);

    CommandResult load = run("kv load", file, "--json");

    assertThat(load.json().get("keys").longValue()).isEqualTo(1500);
    assertThat(load.json().get("resumed_after").longValue()).isZero();
    assertThat(run("kv scan scan-").out()).hasLineCount(1500);
    assertThat(run("kv scan scan- --limit 0").out()).hasLineCount(1500);
    assertThat(run("kv scan scan- --limit 7").out()).hasLineCount(7);
    CommandResult watch = run("kv watch scan- --since", before, "--count", "1500");
    assertThat(watch.out()).hasLineCount(1500).contains("put\tscan-0\tvalue 0\n");
  }

  @Test
  void watchStreamsChanges() throws IOException {
    long before = mark();

    CompletableFuture<CommandResult> watch =
        CompletableFuture.supplyAsync(
            () -> run("kv watch live- --count 3 --poll-interval 10m --since", before),
            Thread.ofPlatform().daemon()::start);
    run("kv put live-a 1");
    run("kv put other 1");
    run("kv incr live-a");
    run("kv delete live-a");
    assertThat(watch.join().out().replaceAll("(?m)^\\d+", "N"))
        .isEqualTo("N\tput\tlive-a\t1\nN\tput\tlive-a\t2\nN\tdelete\tlive-a\n");
  }

  @Test
  void watchReportsWhereToResumeAfterAnOutage() {
    String stopped;
    try (var other = new LocalCluster(tempDir, "raft", 1, KvStateMachine::new)) {
      stopped = other.config();
    }

    CommandResult.of("kv", "watch", "--since", "7", "--config", stopped, "--timeout", "1s")
        .assertFails(1)
        .startsWith("quorate: the watch has stopped: ")
        .contains("Resume it with --since 7")
        .doesNotContain("applied");
  }

  @Test
  void rejectsOversizedValueBeforeLoading() throws IOException {
    Path file =
        Files.writeString(
            tempDir.resolve("large.csv"),
            "key,value\nsmall,1\nlarge," + "x".repeat(2 << 20) + "\n");

    run("kv load", file)
        .assertFails(2)
        .startsWith("quorate: " + file + ", line 3: a command of ")
        .contains(" exceeds the limit of 1048576 bytes (limits.command)");
    assertThat(run("kv get small").code()).isEqualTo(1);
  }

  @Test
  void resumesLoadWithoutDuplicates() throws IOException {
    Path file = writeNdjson("resumed-", 400);
    FileSource source =
        FileSource.check(file, new ParseOptions(file.toString(), StandardCharsets.UTF_8, Set.of()));
    long before = mark();
    String leader = group.awaitLeader();
    try (KvClient store = KvClient.open(group.node(leader).log()).join()) {
      for (int i = 0; i < 150; i++) {
        store.loadLine(new LoadLine(source.id(), i + 1, "resumed-" + i, "value " + i)).join();
      }
    }

    CommandResult load = run("kv load", file, "--json");

    assertThat(load.err()).contains("resuming after the first 150 keys");
    assertThat(load.json().get("resumed_after").longValue()).isEqualTo(150);
    assertThat(load.json().get("repeated").longValue()).isZero();
    CommandResult changes = run("kv watch resumed- --since", before, "--count", "400");
    assertThat(changes.out().lines().map(line -> line.split("\t")[2])).doesNotHaveDuplicates();
  }

  @Test
  void loadSurvivesLeaderFailure() throws IOException {
    Path file = writeNdjson("killed-", 3000);
    long before = mark();
    CompletableFuture<CommandResult> load =
        CompletableFuture.supplyAsync(
            () -> run("kv load", file, "--outstanding", "64", "--json"),
            Thread.ofPlatform().daemon()::start);
    String victim = group.awaitLeader();
    while (!load.isDone() && run("kv get killed-200").code() != 0) {
      Thread.onSpinWait();
    }

    group.kill(victim);
    CommandResult done = load.join();
    group.start(victim);

    assertThat(done.err()).isEmpty();
    assertThat(done.code()).isZero();
    assertThat(done.json().get("keys").longValue()).isEqualTo(3000);
    CommandResult changes = run("kv watch killed- --since", before, "--count", "3000");
    assertThat(changes.out().lines().map(line -> line.split("\t")[2])).doesNotHaveDuplicates();
  }

  @Test
  void statusShowsAllReplicas() {
    String leader = group.awaitLeader();

    CommandResult table = run("status");
    JsonNode json = run("status --json").json();

    assertThat(table.code()).isZero();
    assertThat(table.out()).contains("NODE", "n1", "n2", "n3");
    assertThat(table.out().lines().takeWhile(line -> !line.isEmpty())).hasSize(4);
    assertThat(table.out().lines()).allMatch(line -> line.length() <= 120);
    assertThat(table.out())
        .contains("n1  health: ", "n2  health: ", "n3  log: ", "n3  backend: raft");
    assertThat(table.out()).contains("n3  group id: ", "n3  timing: ");
    assertThat(json.get("leader").textValue()).isEqualTo(leader);
    assertThat(json.get("replicas")).hasSize(3);
    assertThat(json.get("replicas").get(0).get("counters").has("commands_applied")).isTrue();
  }

  @Test
  void statusShowsUnreachableReplica() {
    String victim =
        group.names().stream()
            .filter(node -> !node.equals(group.awaitLeader()))
            .findFirst()
            .orElseThrow();
    group.kill(victim);

    CommandResult table = run("status");
    group.start(victim);

    assertThat(table.out().lines().filter(line -> line.startsWith(victim)).toList())
        .satisfiesExactly(
            row -> assertThat(row).endsWith("unreachable"),
            detail -> assertThat(detail).contains("unreachable: "));
    assertThat(table.out().lines()).allMatch(line -> line.length() <= 120);
    assertThat(table.code()).isZero();
  }

  @Test
  void discoversGroupFromOneAddress() {
    String one = group.node("n1").address().toString();

    CommandResult run = CommandResult.of("status", "--connect", one, "--timeout", "60s");

    assertThat(run.out()).contains("n1  health: ", "n2  health: ", "n3  health: ");
  }

  @Test
  void transfersLeadership() {
    String leader = group.awaitLeader();
    String target =
        group.names().stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();

    CommandResult run = run("admin transfer --to", target);
    assertThat(group.node(target).status().leader()).contains(NodeId.of(target));
    CommandResult unknown = run("admin transfer --to n9");

    assertThat(run.out() + run.err())
        .isEqualTo(leader + " transferred leadership to " + target + "\n");
    unknown
        .assertFails(2)
        .isEqualTo("quorate: n9 is not a member of the group. Members: n1, n2, n3\n");
  }

  @Test
  void snapshotsAreTakenOnDemand() {
    run("kv put snapshot due");

    CommandResult run = run("admin snapshot");

    assertThat(run.err()).isEmpty();
    assertThat(run.out()).isEqualTo("n1 took a snapshot\nn2 took a snapshot\nn3 took a snapshot\n");
  }

  private Path writeNdjson(String prefix, int lines) throws IOException {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < lines; i++) {
      text.append("{\"key\":\"").append(prefix).append(i);
      text.append("\",\"value\":\"value ").append(i).append("\"}\n");
    }
    return Files.writeString(tempDir.resolve(prefix + "load.json"), text);
  }
}
