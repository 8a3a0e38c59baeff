// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.api.NodeId;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.GatewayDirectory;
import io.quorate.core.client.LogClient;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupHistory.Relation;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.runtime.switching.ReplicaLifecycle;
import io.quorate.sim.cluster.SimClients;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.world.Participant;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs remote clients, and the {@code node.log()} of each member. They live through all steps.
 * Remote clients restart only if a restore discards their history, or in the end if they cannot
 * find the group.
 */
final class Applications implements Participant {
  private static final long POLL_NANOS = 300 * Fleet.MILLI;
  private static final long TIMEOUT_NANOS = 90 * Fleet.SECOND;

  private final Fleet fleet;
  private final Inventory inventory;
  private final HistoryChecker checker;
  private final ReadChecker reads;
  private final SimRandom random;
  private final Map<ReplicaLifecycle, ApplicationClient> embedded = new HashMap<>();
  private final Map<String, LogClient> remoteLogs = new TreeMap<>();
  private @Nullable ApplicationClient remote;
  private ConfigFile remoteFile;
  private int history;
  private int restarts;
  private boolean watches;
  private boolean stopped;

  /** The state that the clients must get beyond. */
  private String expected = "";

  Applications(Operator operator) {
    fleet = operator.fleet;
    inventory = operator.inventory;
    checker = operator.checker;
    reads = new ReadChecker(fleet.world(), inventory, checker);
    random = fleet.world().random("applications");
    remoteFile = inventory.currentFile();
    history = inventory.history;
  }

  ReadChecker reads() {
    return reads;
  }

  void enableWatches() {
    watches = true;
  }

  @Override
  public void start() {
    fleet.world().every(POLL_NANOS, this::tick);
  }

  @Override
  public void stop() {
    stopped = true;
    checker.stayQuietUntil(Long.MAX_VALUE);
  }

  /** Returns a remote client. A restart gives it another name, and thus other random nonces. */
  Supplier<LogClient> addRemote(String name, ClientOptions options) {
    return () ->
        remoteLogs.computeIfAbsent(
            restarts == 0 ? name : name + "-" + restarts,
            unique -> SimClients.remote(fleet.cluster(), unique, options, remoteFile.members()));
  }

  private void tick() {
    if (checker.hasHistoryBegun() && history != inventory.history) {
      if (checker.descendsFrom(history)) {
        fleet.world().coverage().hit("operator.client outlives a recovery");
      } else {
        restartRemotes();
      }
      history = inventory.history;
    }
    poll(remote());
    for (String client : remoteLogs.keySet()) {
      GroupIdentity chosen = fleet.cluster().directoryOfClient(client).history().id();
      checker.checkChoice(client, chosen, remoteFile.members().values());
    }
    if (stopped && !hasRecovered()) {
      remote().submit();
    }
    for (SimNode member : inventory.intact()) {
      if (member.isLive()) {
        member.ask(gateway -> poll(clientOf(member)));
      }
      if (!checker.isQuiet()) {
        reads.readOn(member);
      }
    }
  }

  private void poll(ApplicationClient client) {
    client.pollWatch();
    if (!checker.isQuiet() && random.chance(0.3)) {
      client.submit();
    }
  }

  private ApplicationClient clientOf(SimNode member) {
    return embedded.computeIfAbsent(
        member.lifecycle(),
        process ->
            wrap(
                member.toString(),
                SimClients.embedded(fleet.cluster(), member, ClientOptions.DEFAULT)));
  }

  private ApplicationClient remote() {
    if (remote == null) {
      remote = wrap("c1", addRemote("c1", ClientOptions.DEFAULT).get());
    }
    return remote;
  }

  void restartRemotes() {
    remoteLogs.values().forEach(LogClient::abort);
    remoteLogs.clear();
    remote = null;
    remoteFile = inventory.currentFile();
    restarts++;
  }

  private ApplicationClient wrap(String name, LogClient log) {
    return new ApplicationClient(fleet.world(), checker, reads, name, log, watches);
  }

  /** Restarts the remote clients if one has had no chance to learn of any member that is up. */
  @Override
  public void startLivenessCheck() {
    if (!remoteLogs.keySet().stream().allMatch(this::knowsLiveMember)) {
      restartRemotes();
    }
    expected = checker.acknowledged();
  }

  private boolean knowsLiveMember(String client) {
    GatewayDirectory directory = fleet.cluster().directoryOfClient(client);
    // A member without a route has its name as its address.
    return inventory.intact().stream()
        .filter(SimNode::isLive)
        .anyMatch(member -> !directory.address(member.id()).equals(member.id().value()));
  }

  @Override
  public boolean hasRecovered() {
    return remote().describeLag(expected) == null;
  }

  /** Checks that every client finds the healthy group, once the other machines are off. */
  void checkProgress() {
    if (!remoteLogs.keySet().stream().allMatch(this::canFindGroup)) {
      restartRemotes();
    }
    expected = checker.acknowledged();
    World world = fleet.world();
    if (!world.runUntil(() -> describeLag() == null, world.now() + TIMEOUT_NANOS)) {
      world.fail("a client makes no progress although the group is healthy: " + describeLag());
    }
  }

  /** Returns true if the manual promises that a running client finds the current members. */
  private boolean canFindGroup(String client) {
    Map<NodeId, String> configured = remoteFile.members();
    Map<NodeId, String> current = inventory.currentFile().members();
    GatewayDirectory directory = fleet.cluster().directoryOfClient(client);
    GroupHistory own = directory.history();
    List<GroupHistory> running =
        inventory.intact().stream()
            .filter(SimNode::isUp)
            .map(member -> member.lifecycle().gateway().history())
            .toList();
    // Another group has had most of the configured addresses; see limits 2 and 5 of the life cycle.
    if (running.stream().allMatch(each -> own.relationTo(each) == Relation.UNRELATED)) {
      return false;
    }
    // Such a group may also have taken the place of its own for a while.
    String lost = directory.lossReason();
    if (lost != null && lost.contains("unrelated group")) {
      return running.stream().anyMatch(each -> lost.contains("with id " + each.id()));
    }
    // A restored group has no past, so a client that has not learned an id may stay in doubt.
    if (!own.id().isKnown()) {
      return 2 * configured.values().stream().filter(current::containsValue).count()
          > configured.size();
    }
    // It may have had no chance to learn any of the current addresses.
    return current.values().stream().anyMatch(configured::containsValue);
  }

  private @Nullable String describeLag() {
    return Stream.concat(
            Stream.of(remote()),
            inventory.intact().stream().filter(SimNode::isLive).map(this::clientOf))
        .map(client -> client.describeLag(expected))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }
}
