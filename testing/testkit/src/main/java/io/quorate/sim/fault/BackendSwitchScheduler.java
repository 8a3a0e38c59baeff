// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.LogSeal;
import io.quorate.core.group.Member;
import io.quorate.core.group.Part;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.runtime.switching.BackendSwitchCheckResponse;
import io.quorate.core.runtime.switching.BackendSwitchRequest;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.sim.cluster.BackendSwitchStep;
import io.quorate.sim.cluster.SimBackendSwitchManager;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.world.Participant;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Simulates operators who switch the backend at random times. They read only the leader's status,
 * so a switch may start while other members are down or have not completed the previous switch.
 */
public final class BackendSwitchScheduler implements Participant {
  private static final long MILLI = 1_000_000;

  private final World world;
  private final SimCluster cluster;
  private final SimBackendSwitchManager switching;
  private final Checks checks;
  private final SimRandom random;
  private final long meanGapNanos;
  private boolean stopped;

  /** Chooses the replicas that the operator checks. */
  public interface Checks {
    /** Returns the replicas to check for a switch that starts now, or none to cancel it. */
    List<SimNode> begin(SimNode leader, Configuration members);
  }

  /** Starts requesting switches. */
  public BackendSwitchScheduler(
      SimCluster cluster, SimBackendSwitchManager switching, Checks checks) {
    this.world = cluster.world();
    this.cluster = cluster;
    this.switching = switching;
    this.checks = checks;
    random = world.random("switch operator");
    meanGapNanos = random.logBetween(200 * MILLI, 1_500 * MILLI);
    schedule();
  }

  /**
   * Returns the replicas that a switch must check, or none if it must wait. A switch from S3
   * records the directories of the running members.
   */
  public static List<SimNode> runningMembers(
      SimCluster cluster, SimNode leader, Configuration members) {
    if (cluster.bucket() == null) {
      return List.of(leader);
    }
    List<SimNode> checked = new ArrayList<>();
    for (Member member : members.members()) {
      SimNode node = cluster.node(member.node());
      if (node.isLive() && node.generation() == cluster.switches()) {
        checked.add(node);
      } else if (!cluster.expend(node.machine())) {
        return List.of(); // A skipped voter does not count until it is recorded, like a lost disk.
      }
    }
    return members.quorumHolds(id -> checked.contains(cluster.node(id))) ? checked : List.of();
  }

  private void schedule() {
    world.after(random.exponential(meanGapNanos), this::attemptSwitch);
  }

  @Override
  public void stop() {
    stopped = true;
  }

  private void attemptSwitch() {
    if (stopped) {
      return;
    }
    SimNode leader = cluster.leader();
    BackendSwitchStatus status = leader == null ? null : switching.status(leader);
    if (leader == null
        || status == null
        || status.phase() != BackendSwitchStatus.Phase.ACTIVE
        || status.generation() != cluster.switches()) {
      world.after(50 * MILLI, this::attemptSwitch);
      return;
    }
    Configuration members = cluster.bucket() == null ? status.members() : remainingMembers(status);
    // Skip the switch if too few voters remain. If the group started with three or more voters, the
    // fault injector assumes that it can always lose one disk.
    if (members.voters().size() >= Math.min(3, cluster.members().size())
        && canFormQuorum(members, status)) {
      members
          .members()
          .forEach(member -> cluster.node(member.node()).reserveFor(status.generation() + 1));
      List<SimNode> toCheck = checks.begin(leader, members);
      validateAndSwitch(leader, status, members, toCheck, random.chance(0.4) ? 2 : 1, List.of());
    }
    schedule();
  }

  /**
   * Returns false if a switch from S3 would depend on machines that are lost or were removed. The
   * real command refuses that even with {@code --force}.
   */
  private boolean canFormQuorum(Configuration members, BackendSwitchStatus status) {
    LogSeal last = status.seal();
    long gone =
        members.voters().stream()
            .filter(id -> !status.members().has(id))
            .filter(id -> cluster.node(id).isDead() || (last != null && !last.members().has(id)))
            .count();
    return 2 * gone < members.voters().size();
  }

  /**
   * Returns the registered replicas and the initial members, except those that are decommissioned.
   */
  private Configuration remainingMembers(BackendSwitchStatus status) {
    return new Configuration(
        cluster.nodes().stream()
            .filter(node ->
                !node.isLeaving() && (node.isInitialMember() || status.members().has(node.id())))
            .map(node -> new Member(node.id(), Part.VOTER, addressOf(node, status)))
            .toList(),
        0);
  }

  /** Returns the registered address, or else the one in the operator's up-to-date file. */
  private static String addressOf(SimNode node, BackendSwitchStatus status) {
    Member registered = status.members().member(node.id());
    return registered == null || registered.address().isEmpty()
        ? node.location().address()
        : registered.address();
  }

  /**
   * Validates {@code count} random target backends, and then requests a switch to all of them at
   * once, so that the requests race.
   */
  private void validateAndSwitch(
      SimNode leader,
      BackendSwitchStatus status,
      Configuration members,
      List<SimNode> toCheck,
      int count,
      List<LogSeal> checked) {
    if (checked.size() == count) {
      checked.forEach(seal -> commit(leader, seal));
      return;
    }
    BackendSpec target = switching.catalog().randomSpec(random);
    Map<NodeId, Long> directories = new TreeMap<>();
    for (SimNode node : toCheck) {
      send(
          node,
          new BackendSwitchRequest.Check(target, members),
          response -> {
            BackendSwitchCheckResponse result = BackendSwitchCheckResponse.decode(response);
            if (result.problem().isEmpty()) {
              directories.put(node.id(), result.directory());
            }
            if (result.problem().isEmpty() && directories.size() == toCheck.size()) {
              List<LogSeal> seals = new ArrayList<>(checked);
              seals.add(
                  new LogSeal(
                          status.generation() + 1,
                          new UUID(random.nextLong(), random.nextLong()),
                          target,
                          members,
                          status.backend(),
                          result.currentLog())
                      .withDirectories(directories));
              validateAndSwitch(leader, status, members, toCheck, count, seals);
            }
          });
    }
  }

  private void commit(SimNode leader, LogSeal seal) {
    var request = new BackendSwitchRequest.Commit(seal);
    Consumer<byte[]> onSuccess = response -> switching.checkAcknowledged(seal);
    send(leader, request, onSuccess);
    switching.onStep(leader, BackendSwitchStep.REQUESTED);
    // Send the request again later, to test a retry that reaches another leader or arrives after
    // the switch.
    world.after(
        random.logBetween(MILLI, 3_000 * MILLI),
        () -> send(Objects.requireNonNullElse(cluster.leader(), leader), request, onSuccess));
  }

  private void send(SimNode node, BackendSwitchRequest request, Consumer<byte[]> onSuccess) {
    if (!stopped) {
      cluster
          .gateway("operator", node.id())
          .ask(Gateway.Subject.SWITCH, request.encode(), ReplyUtils.sink(onSuccess, _ -> {}), 0);
    }
  }
}
