// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Role;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.ClientSettings;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import io.quorate.samples.kv.KvResult.Item;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs the replicas of a {@link LocalCluster} in child processes, with {@code quorate serve}. */
final class MultiProcessCluster implements AutoCloseable {
  /** The JUnit resource lock of tests that run several JVMs, which would starve each other. */
  static final String CPU = "cpu";

  /** The command size limit, which is small so that tests can exceed it. */
  static final int COMMAND_BYTES_MAX = 64 << 10;

  static final ClientSettings LONG_TIMEOUT =
      ClientSettings.DEFAULT
          .withTimeout(Await.TIMEOUT)
          .withAttemptTimeout(Duration.ofSeconds(1))
          .withRetries(Duration.ofMillis(2), Duration.ofMillis(100));

  private final LocalCluster layout;
  private final SortedMap<String, String> addresses = new TreeMap<>();
  private final SortedMap<String, TestProcess> replicas = new TreeMap<>();
  private final List<TestProcess> started = new ArrayList<>();
  private Function<String, TestProcess.Builder> launcher = this::serve;
  private @Nullable QuorateClient client;

  /** Uses the configuration and the directories of a cluster, without starting any replica. */
  MultiProcessCluster(LocalCluster layout) {
    this.layout = layout;
    layout.initialMembers().forEach(node -> addresses.put(node, layout.address(node)));
  }

  /** Configures a group with the product's timeouts, and with further settings in HOCON. */
  static MultiProcessCluster of(Path directory, String backend, int size, String settings) {
    return new MultiProcessCluster(
        new LocalCluster(directory, backend, size)
            .withDefaultTimeouts()
            .configure("limits { command = %d B }".formatted(COMMAND_BYTES_MAX))
            .configure(settings));
  }

  /** Sets the function that returns the command line of a replica. */
  MultiProcessCluster withLauncher(Function<String, TestProcess.Builder> launcher) {
    this.launcher = launcher;
    return this;
  }

  TestProcess.Builder serve(String node, String... options) {
    return QuorateJvm.serve(layout.configFile(), node, options);
  }

  /** Returns the command of a replica whose state machine is a class of these tests. */
  TestProcess.Builder serve(String node, Class<?> machine) {
    URI classes =
        URI.create(machine.getProtectionDomain().getCodeSource().getLocation().toString());
    return serve(node, "--machine", machine.getName(), "--jars", Path.of(classes).toString());
  }

  LocalCluster layout() {
    return layout;
  }

  List<String> nodes() {
    return List.copyOf(addresses.keySet());
  }

  /** Returns the addresses of the members. Changes reach the file with {@link #writeMembers}. */
  SortedMap<String, String> addresses() {
    return addresses;
  }

  void writeMembers() {
    layout.configure(onlyMembers(nodes()));
  }

  /** Runs a command in this process, with the group's configuration file. */
  CliResult run(Object... words) {
    return CliResult.on(layout, words);
  }

  /** Returns the command that writes the keys of {@link KvTestUtils#key}. */
  String[] loadCommand(String prefix, int keys) {
    return new String[] {
      "kv",
      "load",
      "--config=" + layout.config(),
      "--generate=" + keys,
      "--key-prefix=" + prefix,
      "--timeout=90s",
      "--json"
    };
  }

  /**
   * Starts the replicas that are not running, and waits until they are ready. Kills all if one
   * fails.
   */
  MultiProcessCluster startAll() {
    try {
      nodes().stream()
          .filter(node -> !isRunning(node))
          .map(this::start)
          .toList()
          .forEach(process -> process.awaitLine(QuorateJvm.READY));
      return this;
    } catch (AssertionError e) {
      killAll();
      throw e;
    }
  }

  /** Starts a replica without waiting until it is ready. */
  TestProcess start(String node) {
    return start(node, launcher.apply(node));
  }

  TestProcess start(String node, TestProcess.Builder command) {
    replicas.put(node, startOther(command));
    return process(node);
  }

  /** Starts a process that is no replica, but ends with the cluster. */
  TestProcess startOther(TestProcess.Builder command) {
    started.add(command.start());
    return started.getLast();
  }

  /** Starts a replica at a new address with {@code --join}, without waiting until it is ready. */
  TestProcess join(String node) {
    addresses.put(node, FreePorts.address());
    return start(node, serve(node, "--join", addresses.get(node)));
  }

  /** Shuts a replica down gracefully, and asserts that it exits with status 0. */
  void stop(String node) {
    detach(node).terminate().awaitSuccess();
  }

  void stopAll() {
    List.copyOf(replicas.keySet()).forEach(this::stop);
  }

  /** Stops tracking a replica, and returns its process. */
  TestProcess detach(String node) {
    return Objects.requireNonNull(replicas.remove(node), node + " is not running");
  }

  private String onlyMembers(List<String> names) {
    return names.stream()
        .map(name -> "members.%s = \"%s\"\n".formatted(name, addresses.get(name)))
        .reduce("members = null\n", String::concat);
  }

  /** Returns the latest process of a replica. */
  TestProcess process(String node) {
    return Objects.requireNonNull(replicas.get(node), node + " was never started");
  }

  List<TestProcess> processes() {
    return List.copyOf(replicas.values());
  }

  boolean isRunning(String node) {
    return replicas.containsKey(node) && process(node).isAlive();
  }

  /** Returns a client with a long timeout, which is closed with the cluster. */
  QuorateClient client() {
    if (client == null) {
      client = QuorateClient.connect(GroupConfig.load(layout.configFile(), Map.of()), LONG_TIMEOUT);
    }
    return client;
  }

  /**
   * Returns a client configured with only one replica, for local reads. The caller must close it.
   */
  QuorateClient connectOnly(String node) throws IOException {
    Path file = layout.configFile().resolveSibling("only-" + node + ".conf");
    Files.writeString(
        file,
        Files.readString(layout.configFile()) + "quorate {" + onlyMembers(List.of(node)) + "}");
    return QuorateClient.connect(GroupConfig.load(file, Map.of()), LONG_TIMEOUT);
  }

  /** Returns the keys with a prefix, as one replica has applied them. */
  List<Item> localItems(String node, String prefix) throws IOException {
    try (QuorateClient direct = connectOnly(node)) {
      return KvTestUtils.scanAll(direct, prefix, ReadConsistency.local(0));
    }
  }

  /** Closes the client. The next one reads the configuration file again. */
  void closeClient() {
    if (client != null) {
      client.close();
      client = null;
    }
  }

  SortedMap<String, ReplicaReport> reports() {
    return reports(client());
  }

  /** Returns the status reports of all reachable replicas. */
  static SortedMap<String, ReplicaReport> reports(QuorateClient client) {
    SortedMap<String, ReplicaReport> reports = new TreeMap<>();
    for (NodeId node : client.members().keySet()) {
      try {
        reports.put(node.value(), client.report(node, Duration.ofSeconds(2)).join());
      } catch (CompletionException e) {
        // Skip unreachable replicas. Callers poll until the ones they need respond.
      }
    }
    return reports;
  }

  /** Waits until exactly one running replica reports that it is the leader, and returns it. */
  String awaitLeader() {
    List<String> leaders = new ArrayList<>();
    Await.until(
        () -> {
          leaders.clear();
          reports()
              .forEach((node, report) -> {
                if (report.role() == Role.LEADER && isRunning(node)) {
                  leaders.add(node);
                }
              });
          return leaders.size() == 1;
        },
        () -> "expected one leader, found " + leaders + output());
    return leaders.getFirst();
  }

  /**
   * Waits until {@code quorate status} finds a leader and its output passes the assertions. On a
   * busy machine, an election can start or a status request can time out at any time.
   */
  void awaitStatus(Consumer<String> assertions) {
    Await.untilAsserted(() -> run("status").assertSucceeds().satisfies(assertions));
  }

  /** Waits until all replicas report the same applied index and commit slot. */
  void awaitCaughtUp() {
    Await.until(
        () -> {
          SortedMap<String, ReplicaReport> reports = reports();
          return reports.size() == addresses.size()
              && reports.values().stream().mapToLong(ReplicaReport::appliedIndex).distinct().count()
                  == 1
              && reports.values().stream()
                      .mapToLong(report -> report.protocol().commitSlot())
                      .distinct()
                      .count()
                  == 1;
        },
        () -> "the replicas did not catch up: " + reports() + output());
  }

  /** Returns the output of all replicas, for failure messages. */
  String output() {
    return replicas.values().stream().map(TestProcess::output).collect(Collectors.joining());
  }

  /** Kills all processes at the same time. */
  void killAll() {
    started.forEach(TestProcess::kill);
    started.forEach(TestProcess::close);
  }

  @Override
  public void close() {
    closeClient();
    killAll();
  }
}
