// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.LogSeal;
import io.quorate.core.group.Member;
import io.quorate.core.group.MemberChange;
import io.quorate.core.group.Part;
import io.quorate.core.identity.DirectoryTools;
import io.quorate.core.identity.IdentityReport;
import io.quorate.core.port.Backend;
import io.quorate.core.port.Gateway;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.runtime.switching.BackendSwitchCheckResponse;
import io.quorate.core.runtime.switching.BackendSwitchRequest;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.sim.Backends;
import io.quorate.sim.cluster.ConfigurableBackendFactory;
import io.quorate.sim.cluster.RemoteLogPlugin;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimBackendSwitchManager;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.cluster.SimPlugin;
import io.quorate.sim.contract.FutureReplySink;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;

/** The base of tests that script the backend switches of a simulated group. */
abstract class BackendSwitchScenarioFixture implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(30);
  static final List<String> DISKS = List.of("raft", "vsr", "paxos");

  Scenario s;
  private SimBackendSwitchManager switching;
  private Backend original;

  /** Starts a group in place of the previous one, and commits a few writes. */
  void start(String backend) {
    startCold(backend, 3);
    s.untilEqual();
    s.puts(1, 3, 0);
    s.untilEqual();
  }

  /** Like {@link #start}, but returns before a leader is elected. */
  void startCold(String backend, int nodes) {
    close();
    s = Scenario.of(withDefaults(Backends.simulated(backend))).nodes(nodes).startCold();
    List<SimPlugin> plugins = new ArrayList<>();
    for (SimPlugin plugin : ServiceLoader.load(SimPlugin.class)) {
      plugins.add(
          plugin instanceof RemoteLogPlugin ? plugin : () -> withDefaults(plugin.backend()));
    }
    switching = new SimBackendSwitchManager(s.cluster(), plugins, (node, step) -> {});
    original = s.cluster().backend();
  }

  private SimBackend withDefaults(SimBackend backend) {
    return backend.create() instanceof ConfigurableBackendFactory<?> configurable
        ? configurable.withDefaults(
            0, node -> s.cluster().node(node).clock().now().monotonicNanos())
        : backend.ordinarily();
  }

  BackendSwitchStatus status(SimNode node) {
    return switching.status(node);
  }

  /** Checks the running members and requests the seal, without waiting for its commit. */
  void requestSwitch(String backend) {
    var _ = requestSeal(checkSwitch(backend));
  }

  /** Requests a switch whose seal contains the directories that the given replicas report. */
  void requestSwitch(String backend, List<SimNode> checked) {
    var _ = requestSeal(checkSwitch(backend, checked));
  }

  /** Checks the running members if the seal needs their directories, and returns that seal. */
  LogSeal checkSwitch(String backend) {
    return checkSwitch(
        backend,
        s.cluster().bucket() == null
            ? List.of()
            : s.cluster().nodes().stream().filter(SimNode::isUp).toList());
  }

  /** Runs the checks on the given replicas, and returns a seal that contains their directories. */
  LogSeal checkSwitch(String backend, List<SimNode> checked) {
    SimNode leader = s.leader();
    BackendSwitchStatus status = status(leader);
    boolean betweenBuckets = backend.equals("s3") && s.cluster().bucket() != null;
    var target = new BackendSpec(backend, betweenBuckets ? "b/1" : "a/1");
    Configuration members =
        s.cluster().bucket() == null
            ? status.members()
            : new Configuration(
                s.cluster().members().stream()
                    .map(id -> new Member(id, Part.VOTER, id + ":1"))
                    .toList(),
                0);
    var request = new BackendSwitchRequest.Check(target, members);
    Map<NodeId, Long> directories = new TreeMap<>();
    checked.forEach(node -> directories.put(node.id(), check(node, request).directory()));
    BackendSwitchCheckResponse result = check(leader, request);
    int generation = status.generation() + 1;
    members.voters().forEach(voter -> s.cluster().node(voter).reserveFor(generation));
    var seal =
        new LogSeal(
            generation,
            new UUID(1, generation),
            target,
            members,
            status.backend(),
            result.currentLog());
    return seal.withDirectories(directories);
  }

  CompletableFuture<byte[]> requestSeal(LogSeal seal) {
    return send(s.leader(), new BackendSwitchRequest.Commit(seal));
  }

  private BackendSwitchCheckResponse check(SimNode node, BackendSwitchRequest.Check request) {
    CompletableFuture<byte[]> response = send(node, request);
    s.until(response::isDone, TIMEOUT, node.id() + " completes its checks");
    BackendSwitchCheckResponse result = BackendSwitchCheckResponse.decode(response.join());
    assertThat(result.problem()).isEmpty();
    return result;
  }

  /** Switches the backend, and waits until all running replicas have completed the switch. */
  void switchTo(String backend) {
    switchWithout(backend, List.of());
  }

  /** Like {@link #switchTo}, but crashes some replicas between their checks and the seal. */
  void switchWithout(String backend, List<SimNode> crashed) {
    int generation = s.leader().generation() + 1;
    LogSeal seal = checkSwitch(backend);
    crashed.forEach(SimNode::crash);
    var _ = requestSeal(seal);
    for (SimNode node : s.cluster().nodes()) {
      if (node.isUp()) {
        awaitGeneration(node, generation);
        awaitPhase(node, BackendSwitchStatus.Phase.ACTIVE);
      }
    }
  }

  void awaitGeneration(SimNode node, int generation) {
    s.until(
        () -> node.generation() == generation,
        TIMEOUT,
        node.id() + " starts generation " + generation);
  }

  void awaitPhase(SimNode node, BackendSwitchStatus.Phase phase) {
    s.until(() -> status(node).phase() == phase, TIMEOUT, node.id() + " reaches phase " + phase);
  }

  /**
   * Replaces a disk as {@code recover --lost-disk} does if the configuration is outdated and no
   * peer reports a switch.
   */
  void recoverWithOriginalBackend(SimNode node, IdentityReport group) throws Backend.CannotRecover {
    List<NodeId> members = s.cluster().members();
    node.crash();
    node.disk().lose(original.afterLostDisk(members.size()));
    node.disk().configure(0);
    DirectoryTools.replaceLostDisk(node.disk().members(), node.id(), group);
    node.start();
  }

  static IdentityReport reportOf(SimNode node) {
    return Objects.requireNonNull(node.membership()).report(true, true, List.of());
  }

  static CompletableFuture<byte[]> send(SimNode node, BackendSwitchRequest request) {
    var response = new CompletableFuture<byte[]>();
    node.ask(gateway ->
        gateway.ask(Gateway.Subject.SWITCH, request.encode(), new FutureReplySink(response), 0));
    return response;
  }

  @AfterEach
  @Override
  public void close() {
    if (switching != null) {
      switching.close();
    }
  }

  /** Waits until all replicas run a generation. */
  void awaitAll(int generation) {
    s.cluster().nodes().forEach(node -> awaitGeneration(node, generation));
  }

  static AdminCommand forced(MemberChange change) {
    return new AdminCommand.ChangeMembers(new ChangeRequest(change, null, true));
  }
}
