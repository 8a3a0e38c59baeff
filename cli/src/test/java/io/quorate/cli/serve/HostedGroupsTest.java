// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import static io.quorate.cli.GroupFixture.increment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.inject.Guice;
import io.quorate.api.HostedGroup;
import io.quorate.api.NodeId;
import io.quorate.cli.CommandResult;
import io.quorate.cli.Main;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateHost;
import io.quorate.node.QuorateNode;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.StartException;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link QuorateHost} and the commands for several groups, with real files and ports. */
final class HostedGroupsTest {
  private static final NodeId N1 = NodeId.of("n1");

  @TempDir private Path directory;
  @AutoClose private final QuorateHost host = new QuorateHost();
  private final String address = FreePorts.address();

  private Path file(String group, String settings) throws IOException {
    Path draft =
        Files.writeString(
            directory.resolve("draft"),
            """
            quorate {
              group = %s, data-dir = "%s", members.n1 = "%s"
              s3 { store = folder, folder = "%s" }
              %s
            }
            """
                .formatted(
                    group,
                    directory.resolve("data"),
                    address,
                    directory.resolve("bucket"),
                    settings));
    return Files.move(draft, directory.resolve(group + ".conf"), StandardCopyOption.ATOMIC_MOVE);
  }

  private QuorateConfig config(String group, String settings) throws IOException {
    return QuorateConfig.load(file(group, settings), N1);
  }

  private CommandResult status(String... options) {
    return CommandResult.of("status", "--all-groups", "--connect", address, options);
  }

  private CommandResult put(String group) {
    return CommandResult.of("kv", "put", "k", "v", "--config", directory.resolve(group + ".conf"));
  }

  @Test
  void guiceProvidesOneHost() {
    var injector = Guice.createInjector();
    assertThat(injector.getInstance(QuorateHost.class))
        .isSameAs(injector.getInstance(QuorateHost.class));
  }

  @Test
  void backendsShareAPortAndKeepTheirDataWhenStopped() throws IOException {
    for (String backend : List.of("paxos", "raft", "s3", "vsr")) {
      QuorateConfig config = config(backend, "backend = " + backend);
      assertThat(increment(host.start(config, new KvStateMachine()))).isEqualTo(1);
      assertThatThrownBy(() -> host.start(config, new KvStateMachine()))
          .hasMessageContaining("already running");
      assertThatThrownBy(() -> host.delete(config)).hasMessageContaining("has not been removed");
      assertThat(host.stop(config.group())).isTrue();
      assertThatThrownBy(() -> host.delete(config)).hasMessageContaining("has not been removed");
      assertThat(increment(host.start(config, new KvStateMachine()))).isEqualTo(2);
    }
    assertThat(host.groups())
        .extracting(HostedGroup::backend)
        .containsExactlyInAnyOrder("paxos", "raft", "s3", "vsr");
    assertThat(put("vsr").code()).isZero();
    assertThat(CommandResult.of("kv", "get", "k", "--connect", address).err())
        .contains("several groups share this port", "--group");
    assertThat(CommandResult.of("kv", "get", "k", "--connect", address, "--group", "vsr").out())
        .startsWith("v");

    host.close();
    assertThat(host.groups()).isEmpty();
    assertThatThrownBy(() -> host.start(config("late", "backend = raft"), new KvStateMachine()))
        .hasMessageContaining("closed");
  }

  @Test
  void removedReplicaCanBeDeletedAfterItHasStopped() throws IOException {
    Path file =
        file(
            "a",
            "backend = raft, leader.preferred = [n1], members.n2 = \""
                + FreePorts.address()
                + "\"");
    QuorateConfig second = QuorateConfig.load(file, NodeId.of("n2"));
    try (QuorateNode first = QuorateNode.start(QuorateConfig.load(file, N1), new KvStateMachine());
        QuorateClient client = QuorateClient.connect(second.groupConfig())) {
      QuorateNode leaving = host.start(second, new KvStateMachine());
      assertThat(increment(first)).isEqualTo(1);
      Await.until(
          "n2 is removed",
          () -> {
            NodeId leader = first.status().leader().orElse(N1);
            client
                .admin()
                .forced()
                .remove(leader, second.node())
                .exceptionally(failure -> null)
                .join();
            return leaving.belonging() == QuorateNode.Belonging.REMOVED;
          });
      host.stop(second.group());
      host.delete(second);
      host.delete(second);
      assertThat(second.dataDirectory()).doesNotExist();
      assertThat(increment(first)).isEqualTo(2);
    }
  }

  @Test
  void forcedDeletionSparesWhatItDoesNotOwnAndResumesAfterACrash() throws IOException {
    QuorateConfig config = config("a", "backend = raft");
    Path data = config.dataDirectory();
    try (QuorateNode outside = QuorateNode.start(config, new KvStateMachine())) {
      assertThatThrownBy(() -> host.forceDelete(config)).hasMessageContaining("in use");
      assertThat(increment(outside)).isEqualTo(1);
    }
    Files.createSymbolicLink(directory.resolve("data/b"), directory.resolve("data/a"));
    assertThatThrownBy(() -> host.forceDelete(config("b", "backend = raft")))
        .hasMessageContaining("belongs to node n1 of group a");

    Path notes = Files.writeString(data.resolve("notes"), "mine");
    Files.move(data.resolve("identity"), data.resolve("deleting"));
    assertThatThrownBy(() -> host.start(config, new KvStateMachine()))
        .hasMessageContaining("was interrupted");
    host.forceDelete(config);
    assertThat(data.toFile().listFiles()).containsExactly(notes.toFile());
    assertThat(increment(host.start(config, new KvStateMachine()))).isEqualTo(1);
  }

  @Test
  void statusListsReadableGroupsWithTheUnhealthyFirst() throws IOException {
    Path token = Files.writeString(directory.resolve("token"), "abc");
    String restricted =
        "backend = raft, access { read = [ann], tokens.ann ="
            + " \"ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad\" }";
    host.start(config("alpha", restricted), new KvStateMachine());
    assertThat(status().out()).contains("you may not read any");
    host.start(config("beta", "backend = raft"), new KvStateMachine());
    QuorateConfig broken = config("gamma", restricted);
    Files.createDirectories(broken.dataDirectory().resolve("log"));
    assertThatThrownBy(() -> host.start(broken, new KvStateMachine()))
        .isInstanceOf(StartException.class);
    Await.untilAsserted(() ->
        assertThat(host.groups())
            .extracting(HostedGroup::healthy)
            .containsExactly(false, true, true));

    assertThat(status().out()).contains("beta").doesNotContain("alpha", "gamma");
    CommandResult all = status("--json", "--token-file", token.toString());
    assertThat(all.out()).containsSubsequence("gamma", "cannot start", "alpha", "beta");
    assertThat(all.code()).isEqualTo(1);
    host.stop(broken.group());
    assertThat(status("--token-file", token.toString()).code()).isZero();
  }

  @Test
  @Tag("full")
  void groupThatFailsAfterARestartKeepsTheHostUnready() throws IOException {
    String http = FreePorts.address();
    String settings = "backend = raft, http = \"" + http + "\"";
    file("alpha", settings);
    QuorateConfig beta = config("beta", settings);
    assertThat(increment(host.start(beta, new KvStateMachine()))).isEqualTo(1);
    host.close();
    Files.writeString(beta.dataDirectory().resolve("identity"), "damaged");
    Files.copy(directory.resolve("alpha.conf"), directory.resolve("old-copy.conf"));

    try (TestProcess serve = serve("--ignore-failed-groups")) {
      serve.awaitLine("group alpha");
      Await.untilAsserted(
          () -> assertThat(get(http, "/ready")).startsWith("200").contains("\"failed_groups\":2"));
      assertThat(serve.terminate().awaitExit()).isZero();
    }
    try (TestProcess serve = serve()) {
      serve.awaitLine("group alpha");
      Await.untilAsserted(() ->
          assertThat(get(http, "/ready")).startsWith("503").contains("start: beta.conf. Fix"));
      assertThat(get(http, "/health")).startsWith("200");

      Files.delete(directory.resolve("beta.conf"));
      Await.untilAsserted(() -> assertThat(get(http, "/ready")).startsWith("200"));
    }
  }

  private TestProcess serve(String... options) {
    return TestProcess.java(Main.class, "serve", "--node=n1", "--config", directory.toString())
        .arguments(options)
        .start();
  }

  private static String get(String address, String path) {
    HttpResponse<String> response = MonitoringServerTest.get(Endpoint.parse(address), path);
    return response.statusCode() + " " + response.body();
  }

  @Test
  @Tag("full")
  void serveOutlivesAHaltedGroupAndFollowsItsDirectory() throws IOException {
    file("alpha", "backend = raft");
    Path beta = file("beta", "backend = s3");
    file("typo", "backend = rift");
    try (TestProcess serve = serve()) {
      serve.awaitLine("group alpha");
      serve.awaitLine("group beta");
      assertThat(put("beta").code()).isZero();

      Files.move(directory.resolve("bucket"), directory.resolve("lost"));
      Files.createDirectory(directory.resolve("bucket"));
      Await.untilAsserted(() -> {
        var _ = CommandResult.of("kv", "get", "k", "--timeout=1s", "--config", beta);
        assertThat(serve.err()).contains("beta.conf: halted");
      });
      assertThat(status().out()).containsSubsequence("beta/n1", "halted", "alpha");
      assertThat(put("alpha").code()).isZero();

      Files.move(directory.resolve("bucket"), directory.resolve("empty"));
      Files.move(directory.resolve("lost"), directory.resolve("bucket"));
      file("beta", "backend = s3");
      file("typo", "backend = vsr");
      Files.delete(directory.resolve("alpha.conf"));
      Await.untilAsserted(() ->
          assertThat(status().out()).contains("beta", "typo").doesNotContain("alpha", "unhealthy"));
      assertThat(directory.resolve("data/alpha/n1/identity")).exists();
      assertThat(serve.terminate().awaitExit()).isZero();
    }
  }
}
