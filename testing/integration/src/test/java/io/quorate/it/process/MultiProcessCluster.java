// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.ClientSettings;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A group of key-value replicas in child processes. They share a configuration like those in {@code
 * samples/conf}, but with free ports and a temporary directory.
 */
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

  private final Path directory;
  private final List<String> nodes;
  private final String backend;
  private final UnaryOperator<TestProcess.Builder> machine;
  private final Path config;
  private final SortedMap<String, Integer> ports = new TreeMap<>();
  private final SortedMap<String, TestProcess> processes = new TreeMap<>();

  private MultiProcessCluster(
      Path directory,
      List<String> nodes,
      String backend,
      UnaryOperator<TestProcess.Builder> machine)
      throws IOException {
    this.directory = directory;
    this.nodes = new ArrayList<>(nodes);
    this.backend = backend;
    this.machine = machine;
    List<Integer> free = FreePorts.nextPorts(nodes.size());
    for (int i = 0; i < nodes.size(); i++) {
      ports.put(nodes.get(i), free.get(i));
    }
    config = write("quorate.conf", nodes);
  }

  /** Starts three replicas of the Raft backend and waits until each is ready. */
  static MultiProcessCluster start(Path directory) throws IOException {
    return start(directory, "backend = raft");
  }

  /** Starts three replicas with the given backend configuration, and waits until each is ready. */
  static MultiProcessCluster start(Path directory, String backend) throws IOException {
    return start(directory, List.of("n1", "n2", "n3"), backend);
  }

  /**
   * Starts all replicas and waits until each is ready.
   *
   * @param backend the backend's configuration, in HOCON
   */
  static MultiProcessCluster start(Path directory, List<String> nodes, String backend)
      throws IOException {
    return start(directory, nodes, backend, UnaryOperator.identity());
  }

  /** Starts all replicas with command lines that {@code machine} has changed. */
  static MultiProcessCluster start(
      Path directory,
      List<String> nodes,
      String backend,
      UnaryOperator<TestProcess.Builder> machine)
      throws IOException {
    MultiProcessCluster group = new MultiProcessCluster(directory, nodes, backend, machine);
    try {
      group.startMissing();
      return group;
    } catch (AssertionError e) {
      group.close();
      throw e;
    }
  }

  private Path write(String name, List<String> members) throws IOException {
    StringBuilder list = new StringBuilder();
    for (String node : members) {
      list.append("    ").append(node).append(" = \"").append(address(node)).append("\"\n");
    }
    return Files.writeString(
        directory.resolve(name),
        """
        quorate {
          group = orders
          limits { command = %d B }
          %s
          members {
        %s  }
          data-dir = "%s"
        }
        """
            .formatted(COMMAND_BYTES_MAX, backend, list, data()));
  }

  private Path data() {
    return directory.resolve("data");
  }

  /** Returns the data directory of the replica. */
  Path data(String node) {
    return data().resolve("orders").resolve(node);
  }

  /** Returns the path of the configuration file. */
  String config() {
    return config.toString();
  }

  /** Returns the command that writes the keys of {@link KvTestUtils#key}. */
  String[] loadCommand(String prefix, int keys) {
    return new String[] {
      "kv",
      "load",
      "--config=" + config,
      "--generate=" + keys,
      "--key-prefix=" + prefix,
      "--timeout=90s",
      "--json"
    };
  }

  List<String> nodes() {
    return List.copyOf(nodes);
  }

  /**
   * Starts a replica with {@code --join} and returns its address, without waiting until it is
   * ready.
   */
  String startToJoin(String node) throws IOException {
    Path members = write(node + ".conf", nodes); // It asks these for the group id.
    ports.put(node, FreePorts.nextPort());
    nodes.add(node);
    processes.put(
        node, machine.apply(QuorateJvm.serve(members, node, "--join", address(node))).start());
    return address(node);
  }

  /** Stops tracking a replica that was removed from the group. */
  void forget(String node) {
    nodes.remove(node);
  }

  /** Writes a configuration file that lists the current members. */
  Path currentConfig() throws IOException {
    return write("current.conf", nodes);
  }

  /** Returns the listen address of a replica. */
  String address(String node) {
    return "127.0.0.1:" + ports.get(node);
  }

  /** Starts the replicas that are not running, and waits until they are ready. */
  void startMissing() {
    List<String> started = new ArrayList<>();
    for (String node : nodes) {
      TestProcess process = processes.get(node);
      if (process == null || !process.isAlive()) {
        startOnly(node);
        started.add(node);
      }
    }
    for (String node : started) {
      var _ = process(node).awaitLine(node + QuorateJvm.READY);
    }
  }

  /** Starts a replica without waiting until it is ready. */
  TestProcess startOnly(String node) {
    TestProcess process = machine.apply(QuorateJvm.serve(config, node)).start();
    processes.put(node, process);
    return process;
  }

  TestProcess process(String node) {
    TestProcess process = processes.get(node);
    if (process == null) {
      throw new IllegalStateException(node + " was never started");
    }
    return process;
  }

  /** Returns a client with a long timeout. The caller must close it. */
  QuorateClient connect() {
    return QuorateClient.connect(GroupConfig.load(config, Map.of()), LONG_TIMEOUT);
  }

  /**
   * Returns a client configured with only one replica, for local reads. The caller must close it.
   */
  QuorateClient connectOnly(String node) throws IOException {
    Path file = write("only-" + node + ".conf", List.of(node));
    return QuorateClient.connect(GroupConfig.load(file, Map.of()), LONG_TIMEOUT);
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

  /** Waits until one of the running replicas is the leader, and returns it. */
  String awaitLeader(QuorateClient client) {
    return awaitLeader(client, node -> process(node).isAlive(), this::output);
  }

  /** Waits until exactly one of the candidates reports that it is the leader, and returns it. */
  static String awaitLeader(
      QuorateClient client, Predicate<String> candidates, Supplier<String> output) {
    List<String> leaders = new ArrayList<>();
    Await.until(
        () -> {
          leaders.clear();
          reports(client)
              .forEach((node, report) -> {
                if (report.role() == Role.LEADER && candidates.test(node)) {
                  leaders.add(node);
                }
              });
          return leaders.size() == 1;
        },
        () -> "expected one leader, found " + leaders + output.get());
    return leaders.getFirst();
  }

  /**
   * Waits until {@code quorate status} finds a leader and its output passes the assertions. On a
   * busy machine, an election can start or a status request can time out at any time.
   */
  void awaitStatus(Consumer<String> assertions) {
    Await.untilAsserted(() -> {
      CliResult status = CliResult.run("status", "--config", config());
      assertThat(status.code()).as("%s", status).isZero();
      assertions.accept(status.out());
    });
  }

  /** Waits until all replicas report the same applied index and commit slot. */
  void awaitCaughtUp(QuorateClient client) {
    Await.until(
        () -> {
          SortedMap<String, ReplicaReport> reports = reports(client);
          return reports.size() == nodes.size()
              && reports.values().stream().mapToLong(ReplicaReport::appliedIndex).distinct().count()
                  == 1
              && reports.values().stream()
                      .mapToLong(report -> report.protocol().commitSlot())
                      .distinct()
                      .count()
                  == 1;
        },
        () -> "the replicas did not catch up: " + reports(client) + output());
  }

  /** Returns the output of all replicas, for failure messages. */
  String output() {
    StringBuilder text = new StringBuilder();
    processes.values().forEach(process -> text.append(process.output()));
    return text.toString();
  }

  @Override
  public void close() {
    processes.values().forEach(TestProcess::kill);
    processes.values().forEach(TestProcess::close);
  }
}
