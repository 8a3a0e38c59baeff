// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.port.ReplicaReport;
import io.quorate.it.released.ReleaseArtifacts;
import io.quorate.node.ClientSettings;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A key-value group that runs on an archive of {@code released/groups.sh}. */
final class StoredGroup implements AutoCloseable {
  private final Path directory;
  private final Path config;
  private final GroupConfig group;

  /**
   * Whether the group has switched to or from S3. A switch stores the relative path of the bucket,
   * so the replicas need a process with its own working directory.
   */
  private final boolean needsProcesses;

  /** The actions that kill the running replicas, by name. */
  private final Map<String, Runnable> running = new TreeMap<>();

  /** Extracts an archive, without starting any replica. */
  StoredGroup(Path archive, Path directory) throws IOException {
    ReleaseArtifacts.unpack(archive, directory);
    this.directory = directory;
    config = directory.resolve("quorate.conf");
    group = GroupConfig.load(config, Map.of());
    Path bucket = directory.resolve("objects");
    needsProcesses = Files.exists(bucket) && Files.exists(data("n1").resolve("backend"));
    if (!needsProcesses) {
      String paths = "quorate { data-dir = \"%s/data\", s3.folder = \"%s\" }";
      Files.writeString(config, paths.formatted(directory, bucket), StandardOpenOption.APPEND);
    }
  }

  List<String> members() {
    return group.members().keySet().stream().map(NodeId::value).toList();
  }

  List<QuorateConfig> configs() {
    return group.members().keySet().stream().map(node -> QuorateConfig.load(config, node)).toList();
  }

  Path data(String node) {
    return directory.resolve("data").resolve(group.group().value()).resolve(node);
  }

  void startAll() {
    members().forEach(this::start);
  }

  void start(String node) {
    if (needsProcesses) {
      running.put(node, QuorateJvm.serve(config, node).start()::close);
    } else {
      QuorateConfig own = QuorateConfig.load(config, NodeId.of(node));
      running.put(node, QuorateNode.start(own, new KvStateMachine())::abort);
    }
  }

  void kill(String node) {
    running.remove(node).run();
  }

  /** Runs a command that must succeed, and returns its output. */
  String run(String... command) {
    CliResult result = CliResult.run(command, "--config", config);
    result.assertSucceeds();
    return result.out();
  }

  /** Returns every key with its value and revision, as JSON. */
  List<String> scan() {
    return run("kv", "scan", "--json", "--limit", "0").lines().toList();
  }

  /** Writes a key, and waits until all running replicas take part and have applied it. */
  void writeToAll(String key) {
    try (QuorateClient client = connect();
        KvClient store = Await.value(KvClient.open(client.log()))) {
      long index = Await.value(store.put(key, "")).revision();
      Await.untilAsserted(() ->
          assertThat(MultiProcessCluster.reports(client).values())
              .hasSameSizeAs(running.keySet())
              .allMatch(ReplicaReport::healthy)
              .noneMatch(report -> report.role() == Role.RECOVERING)
              .allMatch(report -> report.appliedIndex() >= index));
    }
  }

  /** Returns a client with a long timeout. The caller must close it. */
  QuorateClient connect() {
    return QuorateClient.connect(group, ClientSettings.DEFAULT.withTimeout(Await.TIMEOUT));
  }

  @Override
  public void close() {
    running.values().forEach(Runnable::run);
    running.clear();
  }
}
