// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static io.quorate.sim.operator.Replicas.address;
import static io.quorate.sim.operator.Replicas.generation;
import static io.quorate.sim.operator.Replicas.hasRole;
import static io.quorate.sim.operator.Replicas.report;
import static io.quorate.sim.operator.Replicas.snapshots;
import static io.quorate.sim.operator.Replicas.status;
import static io.quorate.sim.operator.Replicas.writes;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.LogSeal;
import io.quorate.core.group.Member;
import io.quorate.core.group.MemberChange;
import io.quorate.core.group.Part;
import io.quorate.core.identity.Membership;
import io.quorate.core.lifecycle.StartRefusedException;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.runtime.switching.BackendSwitchCheckResponse;
import io.quorate.core.runtime.switching.BackendSwitchRequest;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.sim.cluster.BackendSwitchStep;
import io.quorate.sim.cluster.SimMachines;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.world.SimRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Sends the operator's commands to the running group, and waits for them in virtual time. */
record AdminClient(Fleet fleet, Inventory inventory, HistoryChecker checker, SimRandom random) {
  private static final long POLL_NANOS = 50 * Fleet.MILLI;
  private static final long ESCALATE_NANOS = Fleet.SECOND;
  private static final long TIMEOUT_NANOS = 60 * Fleet.SECOND;

  /** Lets time pass, and throws if a check has failed. */
  void sleep(long nanos) {
    fleet.world().runUntil(fleet.world().now() + nanos);
    if (fleet.world().failure() != null) {
      throw new IllegalStateException(fleet.world().failure());
    }
  }

  /**
   * Polls a condition. If it takes long, the operator starts the voters and ends the partition, and
   * later starts the learners too. The run fails if that does not help.
   */
  void await(String goal, BooleanSupplier condition) {
    await(goal, 0, condition);
  }

  private void await(String goal, long extraNanos, BooleanSupplier condition) {
    long deadlineNanos = Math.max(fleet.world().now(), checker.faultsEndNanos()) + TIMEOUT_NANOS;
    for (long waited = -extraNanos; !condition.getAsBoolean(); waited += POLL_NANOS) {
      if (waited == ESCALATE_NANOS) {
        reconnect(inventory.voters());
      } else if (waited == 4 * ESCALATE_NANOS || waited == 8 * ESCALATE_NANOS) {
        reconnect(inventory.intact());
        inventory.intact().forEach(this::nameStoreIfAdvised);
        if (inventory.leavingVoter != null) {
          fleet.start(inventory.leavingVoter);
        }
      } else if (waited > 0 && waited % (12 * ESCALATE_NANOS) == 0) {
        inventory.intact().forEach(this::nameStoreIfAdvised);
        inventory.intact().forEach(this::updateFileIfAdvised);
        inventory.intact().forEach(this::recoverIfNameIsTaken);
      } else if (fleet.world().now() >= deadlineNanos) {
        fleet
            .machines(SimNode::isUp)
            .forEach(machine ->
                machine.trace(
                    report(machine).health() + "; members: " + status(machine).members()));
        fleet.world().fail("no progress while waiting for " + goal);
      }
      sleep(POLL_NANOS);
    }
  }

  /** Repeats an offline command for as long as injected faults can explain its failure. */
  void retry(String goal, BooleanSupplier attempt) {
    for (long startNanos = fleet.world().now();
        !attempt.getAsBoolean();
        startNanos = fleet.world().now()) {
      if (startNanos > checker.faultsEndNanos()) {
        fleet.world().fail(goal + " has failed");
      }
      sleep(ESCALATE_NANOS);
    }
  }

  /** Follows the message of a replica that needs a bucket which its file does not name. */
  private void nameStoreIfAdvised(SimNode member) {
    String message =
        member.isUp() ? status(member).problem() : String.valueOf(member.startRefusal());
    if (message.contains("its configuration does not name")) {
      fleet.world().coverage().hit("operator.adds a bucket to a file");
      member.trace("gets the settings of all buckets");
      fleet.stop(member);
      member.config().nameAllStores(true);
      fleet.start(member);
    }
  }

  /** Follows the message of a replica that cannot find its group or catch up with its file. */
  private void updateFileIfAdvised(SimNode member) {
    if (!member.isUp()) {
      StartRefusedException refusal = member.startRefusal();
      if (refusal != null && refusal.reason() == StartRefusedException.Reason.MISSING_SETTINGS) {
        fleet.restoreFirstBackend(member);
      }
      return;
    }
    if (fleet.hasHaltedInLaterBucket(member)) {
      fleet.stop(member);
      fleet.restoreFirstBackend(member);
      fleet.start(member);
      return;
    }
    if (report(member).health().contains("set group-id to the id that the group last had")) {
      fleet.stop(member);
      fleet.setFile(member, fleet.file(member).withGroupId(inventory.groupId));
      fleet.start(member);
      return;
    }
    boolean listsAPeer =
        inventory.intact().stream()
            .anyMatch(peer ->
                peer.isUp()
                    && generation(peer) > generation(member)
                    && address(peer).equals(fleet.file(member).members().get(peer.id())));
    if (!listsAPeer && HistoryChecker.hasMissedSwitch(member)) {
      fleet.stop(member);
      fleet.setFile(member, inventory.currentFile());
      fleet.start(member);
    }
  }

  /**
   * Follows the message of a member that has no record yet. Another directory may have taken a name
   * that a switch left vacant, or have been recorded just after {@code recover --lost-disk} asked.
   */
  private void recoverIfNameIsTaken(SimNode member) {
    Membership membership = member.membership();
    boolean isReplacement = membership != null && membership.isReplacement();
    if (member.isUp()
        && (inventory.unrecorded.containsKey(member) || isReplacement)
        && report(member).health().contains("the name is in use")) {
      member.trace("has its directory moved aside");
      fleet.stop(member);
      member.loseDisk();
      fleet.start(member);
    }
  }

  /** Ends the partition, and starts those of the given members that are intact. */
  void reconnect(List<SimNode> members) {
    for (SimNode machine : fleet.machines(fleet::isPartitioned)) {
      machine.trace("is reconnected");
      fleet.setPartitioned(machine, false);
    }
    members.stream()
        .filter(member -> inventory.intact().contains(member) && member != inventory.inTransit)
        .forEach(fleet::start);
  }

  /** Waits until a new write is acknowledged and the given members have applied it. */
  void awaitCaughtUp(List<SimNode> members) {
    String before = checker.acknowledged();
    checker.requestWrite();
    await("a write", () -> checker.hasHistoryBegun() && !checker.acknowledged().equals(before));
    String written = checker.acknowledged();
    await(
        members + " to catch up",
        () ->
            members.stream()
                .allMatch(member ->
                    member.isUp()
                        && !hasRole(member, Role.RECOVERING)
                        // A halted replica may resume its recovery when it restarts.
                        && !hasRole(member, Role.HALTED)
                        && writes(member).startsWith(written)));
    members.stream()
        .filter(member -> status(member).backend().equals(inventory.backend))
        .findFirst()
        .ifPresent(fleet.provisioner()::activateLogOf);
  }

  List<SimNode> leaders() {
    return fleet.machines(machine -> hasRole(machine, Role.LEADER) && checker.isCurrent(machine));
  }

  void shutDown(SimNode machine) {
    StateMachine running = machine.stateMachine();
    machine.shutDown(() -> {});
    await(
        machine + " to shut down",
        () -> running == null || !running.equals(machine.stateMachine()));
    fleet.stop(machine);
  }

  /** Starts a joining machine and makes it a member. With an object store, it registers itself. */
  void add(SimNode machine, boolean learner) {
    inventory.members.put(machine.id(), machine);
    if (learner) {
      inventory.learners.add(machine.id());
    }
    fleet.start(machine);
    if (!inventory.usesObjectStore()) {
      new NewDirectories(fleet, inventory).watch(machine);
      changeMembers(new MemberChange.Add(machine.id(), address(machine), learner));
    }
    awaitCaughtUp(List.of(machine));
  }

  void remove(SimNode member) {
    boolean needed = inventory.voters().size() == 2 && inventory.voters().contains(member);
    inventory.members.remove(member.id());
    inventory.learners.remove(member.id());
    if (!inventory.usesObjectStore()) {
      inventory.leavingVoter = needed ? member : null;
      changeMembers(new MemberChange.Remove(member.id()));
      inventory.leavingVoter = null;
    } else {
      shutDown(member);
    }
  }

  /** Runs {@code admin move}. With an object store, the replica registers its address itself. */
  void announceAddress(SimNode member) {
    if (!inventory.usesObjectStore()) {
      changeMembers(new MemberChange.Move(member.id(), address(member)));
    }
  }

  /** Requests a change until the committed members are those of the inventory. */
  void changeMembers(MemberChange change) {
    var command = new AdminCommand.ChangeMembers(new ChangeRequest(change, null, true));
    List<NodeId> voters = inventory.voters().stream().map(SimNode::id).toList();
    await(
        change.toString(),
        () -> {
          SimNode leader =
              leaders().stream()
                  .max(Comparator.comparingLong(each -> report(each).epoch()))
                  .orElse(null);
          // A leader that has not applied the previous change can list the wanted members too.
          if (leader == null || report(leader).appliedSlot() < inventory.changeSlot) {
            return false;
          }
          Configuration members = status(leader).members();
          if (!members.isJoint()
              && isAnnounced(change, members)
              && members.voters().equals(voters)
              && members.members().size() == inventory.members.size()) {
            inventory.changeSlot =
                SimMachines.runtimeOf(leader).components().storage().members().configurationSlot();
            return true;
          }
          if (members.members().stream()
              .allMatch(member -> member.part() == Part.VOTER || member.part() == Part.LEARNER)) {
            send(leader, command);
          }
          return false;
        });
  }

  /** Takes a snapshot that includes the acknowledged writes, and downloads it. */
  RecoveryTools.Backup backUp(SimNode member) {
    awaitCaughtUp(List.of(member));
    long slot = report(member).appliedSlot();
    await(
        "a snapshot",
        () -> {
          send(member, new AdminCommand.TakeSnapshot());
          return snapshots(member).list().stream().anyMatch(snapshot -> snapshot.slot() >= slot);
        });
    return RecoveryTools.Backup.of(member);
  }

  /** Switches the backend. Members that are not checked are skipped, as with {@code --force}. */
  void switchBackend(BackendSpec target, List<SimNode> checked) {
    awaitCaughtUp(checked);
    // Like the real command, do not plan from a member that has yet to follow the last switch.
    BackendSwitchStatus status =
        checked.stream()
            .map(Replicas::status)
            .max(Comparator.comparingInt(BackendSwitchStatus::generation))
            .orElseThrow();
    Configuration members =
        fleet.backends().usesObjectStore(status.backend())
            ? new Configuration(
                inventory.voters().stream()
                    .map(voter -> new Member(voter.id(), Part.VOTER, address(voter)))
                    .toList(),
                0)
            : status.members();
    Map<NodeId, Long> directories = new TreeMap<>();
    List<BackendSwitchCheckResponse> responses = new ArrayList<>();
    for (SimNode member : checked) {
      ask(
          member,
          new BackendSwitchRequest.Check(target, members),
          bytes -> {
            responses.add(BackendSwitchCheckResponse.decode(bytes));
            directories.put(member.id(), responses.getLast().directory());
          });
    }
    fleet
        .world()
        .runUntil(() -> responses.size() == checked.size(), fleet.world().now() + ESCALATE_NANOS);
    if (responses.stream().filter(response -> response.problem().isEmpty()).count()
        < checked.size()) {
      return;
    }
    LogSeal seal =
        new LogSeal(
                status.generation() + 1,
                new UUID(random.nextLong(), random.nextLong()),
                target,
                members,
                status.backend(),
                responses.getFirst().currentLog())
            .withDirectories(directories);
    if (fleet.backends().usesObjectStore(status.backend())) {
      inventory.onSwitchFromS3(checked, seal.generation());
    }
    leaders().forEach(each -> fleet.provisioner().onStep(each, BackendSwitchStep.REQUESTED));
    long stopNanos = fleet.world().now() + 10 * ESCALATE_NANOS;
    await(
        "the switch to " + target.name(),
        3 * ESCALATE_NANOS,
        () -> {
          for (SimNode leader : leaders()) {
            // A second process of a checked member refuses the seal, and advises stopping it.
            if (fleet.world().now() >= stopNanos
                && generation(leader) < seal.generation()
                && directories.containsKey(leader.id())
                && !checked.contains(leader)) {
              fleet.stop(leader);
            } else {
              ask(leader, new BackendSwitchRequest.Commit(seal), bytes -> {});
            }
          }
          return checked.stream().allMatch(SimNode::isUp)
              && checked.stream()
                  .map(Replicas::status)
                  .allMatch(now ->
                      now.generation() == seal.generation()
                          && now.phase() == BackendSwitchStatus.Phase.ACTIVE);
        });
    inventory.backend = target;
    fleet.provisioner().activateLogOf(checked.getFirst());
    fleet.world().coverage().hit("operator.switched to " + target.name());
  }

  private static void ask(
      SimNode machine, BackendSwitchRequest request, Consumer<byte[]> onResult) {
    machine.send(gateway ->
        gateway.ask(
            Gateway.Subject.SWITCH, request.encode(), ReplyUtils.sink(onResult, _ -> {}), 0));
  }

  static void send(SimNode machine, AdminCommand command) {
    machine.send(gateway -> gateway.admin(command, ReplyUtils.sink(_ -> {}, _ -> {}), 0));
  }

  private static boolean isAnnounced(MemberChange change, Configuration members) {
    return !(change instanceof MemberChange.Move move)
        || members.members().stream()
            .anyMatch(
                each -> each.node().equals(move.node()) && each.address().equals(move.address()));
  }
}
