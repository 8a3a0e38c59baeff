// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.run;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;

/** The replica processes of a sample, and a client connected to them. */
public final class Replicas implements AutoCloseable {
  private final Run run;
  private final Class<?> main;
  private final String[] arguments;
  private final List<String> properties = new ArrayList<>();
  private final Map<NodeId, Child> processes = new TreeMap<>();
  private final QuorateClient client;

  private Replicas(Run run, Class<?> main, String[] arguments) throws IOException {
    this.run = run;
    this.main = main;
    this.arguments = arguments;
    // Override the sample's configuration with free ports and temporary directories.
    Map<String, String> settings = new TreeMap<>();
    settings.put("data-dir", run.files().resolve("data").toString());
    if (run.options().backend().equals("s3")) {
      settings.put("s3.folder", run.files().resolve("bucket").toString());
    }
    for (NodeId node : GroupConfig.load(run.options().config(), Map.of()).members().keySet()) {
      settings.put("members." + node, "127.0.0.1:" + run.freePort());
    }
    settings.forEach((key, value) -> properties.add("-Dquorate." + key + "=" + value));
    client = QuorateClient.connect(GroupConfig.load(run.options().config(), settings));
  }

  /** Starts replicas of a state machine and waits for a leader. */
  public static Replicas of(Run run, Class<? extends StateMachine> machine) throws IOException {
    return start(run, ReplicaMain.class, machine.getName());
  }

  /**
   * Starts replicas that have their own main class, and waits for a leader.
   *
   * @param main the main class, which receives the configuration file, the node ID and {@code
   *     arguments}
   */
  public static Replicas start(Run run, Class<?> main, String... arguments) throws IOException {
    Replicas replicas = new Replicas(run, main, arguments);
    replicas.startMissing();
    NodeId leader = replicas.awaitLeader();
    run.begin();
    run.report(
        "started replicas %s (%s); the leader is %s"
            .formatted(replicas.processes.keySet(), run.options().backend(), leader));
    return replicas;
  }

  /** Returns the client of the group. */
  public QuorateClient client() {
    return client;
  }

  /** Starts the replicas that are not running, and waits until they are ready. */
  public void startMissing() {
    List<Child> started = new ArrayList<>();
    for (NodeId node : client.members().keySet()) {
      Child process = processes.get(node);
      if (process == null || !process.isAlive()) {
        String config = run.options().config().toString();
        List<String> all = new ArrayList<>(List.of(config, node.value()));
        all.addAll(List.of(arguments));
        Child child = run.start(node.value(), main, properties, all.toArray(String[]::new));
        started.add(child);
        processes.put(node, child);
      }
    }
    started.forEach(Child::line);
  }

  /**
   * Starts a client process.
   *
   * @param program the main class, which receives the configuration file and {@code argument}
   */
  public Child startClient(String name, Class<?> program, String argument) {
    return run.start(name, program, properties, run.options().config().toString(), argument);
  }

  /** Kills the leader with SIGKILL and returns its name and process ID. */
  public String killLeader() {
    NodeId leader = awaitLeader();
    Child process = Objects.requireNonNull(processes.get(leader));
    process.kill();
    return leader + " (process " + process.pid() + ")";
  }

  private NodeId awaitLeader() {
    List<NodeId> leaders = new ArrayList<>();
    Run.await(
        "a leader is elected",
        () -> leaders.addAll(processes.keySet().stream().filter(this::leads).toList()));
    return leaders.getLast();
  }

  private boolean leads(NodeId node) {
    try {
      return Objects.requireNonNull(processes.get(node)).isAlive()
          && client.report(node, Duration.ofSeconds(1)).join().role() == Role.LEADER;
    } catch (CompletionException e) {
      return false; // The replica did not respond.
    }
  }

  /** Closes the client. The replica processes keep running until the end of the run. */
  @Override
  public void close() {
    client.close();
  }
}
