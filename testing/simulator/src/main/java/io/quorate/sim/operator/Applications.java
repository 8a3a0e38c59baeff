// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.LogClient;
import io.quorate.core.runtime.switching.ReplicaLifecycle;
import io.quorate.sim.cluster.SimClients;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.cluster.SimProvisioner;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a remote client, and the {@code node.log()} of each member. They live through all steps,
 * except that the remote one restarts after a recovery, as the manual requires.
 */
final class Applications {
  private static final long POLL_NANOS = 300 * Fleet.MILLI;
  private static final long TIMEOUT_NANOS = 90 * Fleet.SECOND;

  private final Fleet fleet;
  private final Inventory inventory;
  private final HistoryChecker checker;
  private final OperatorRun.Load load;
  private final SimRandom random;
  private final Map<ReplicaLifecycle, ApplicationClient> embedded = new HashMap<>();
  private @Nullable ApplicationClient remote;
  private ConfigFile remoteFile;
  private int remotes;

  Applications(Fleet fleet, Inventory inventory, HistoryChecker checker, OperatorRun.Load load) {
    this.fleet = fleet;
    this.inventory = inventory;
    this.checker = checker;
    this.load = load;
    random = fleet.world().random("applications");
    remoteFile = inventory.currentFile();
    if (load.submits() || load.watches()) {
      fleet.world().after(POLL_NANOS, this::tick);
    }
  }

  private void tick() {
    if (checker.hasHistoryBegun() && remoteFile.history() != inventory.history) {
      restartRemote();
    }
    if (remote != null) {
      poll(remote);
    }
    for (SimNode member : inventory.intact()) {
      if (member.isLive()) {
        member.ask(gateway -> poll(clientOf(member)));
      }
    }
    fleet.world().after(POLL_NANOS, this::tick);
  }

  private void poll(ApplicationClient client) {
    client.pollWatch();
    if (load.submits() && !checker.isQuiet() && random.chance(0.3)) {
      client.submit();
    }
  }

  private ApplicationClient clientOf(SimNode member) {
    return embedded.computeIfAbsent(
        SimProvisioner.lifecycleOf(member),
        process ->
            wrap(
                member.toString(),
                SimClients.embedded(fleet.cluster(), member, ClientOptions.DEFAULT)));
  }

  private void restartRemote() {
    if (remote != null) {
      remote.abort();
    }
    remoteFile = inventory.currentFile();
    String name = "c" + ++remotes;
    remote =
        wrap(
            name,
            SimClients.remote(fleet.cluster(), name, ClientOptions.DEFAULT, remoteFile.members()));
  }

  private ApplicationClient wrap(String name, LogClient log) {
    return new ApplicationClient(fleet.world(), checker, name, log, load.watches());
  }

  /** Checks that every client finds the healthy group, once the other machines are off. */
  void checkProgress() {
    if (remote == null) {
      return;
    }
    fleet.machines(machine -> !inventory.intact().contains(machine)).forEach(fleet::stop);
    if (inventory.intact().stream()
        .map(Replicas::address)
        .noneMatch(address -> remoteFile.members().containsValue(address))) {
      restartRemote(); // It may have had no chance to learn any of the current addresses.
    }
    String state = checker.acknowledged();
    World world = fleet.world();
    if (!world.runUntil(() -> describeLag(state) == null, world.now() + TIMEOUT_NANOS)) {
      world.fail("a client makes no progress although the group is healthy: " + describeLag(state));
    }
  }

  private @Nullable String describeLag(String state) {
    return Stream.concat(
            Stream.of(remote),
            inventory.intact().stream().filter(SimNode::isLive).map(this::clientOf))
        .map(client -> client.describeLag(state, load.submits()))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }
}
