// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.LogSeal;
import io.quorate.core.group.Member;
import io.quorate.core.group.MemberChange;
import io.quorate.core.group.Part;
import io.quorate.core.port.Gateway;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.runtime.switching.BackendSwitchCheckResponse;
import io.quorate.core.runtime.switching.BackendSwitchRequest;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.sim.world.SimRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Sends the operator's commands to the running group, and waits for them in virtual time. */
record AdminClient(DataCenter site, Inventory inventory, HistoryChecker checker, SimRandom random) {
  private static final long POLL_NANOS = 50 * DataCenter.MILLI;
  private static final long ESCALATE_NANOS = DataCenter.SECOND;
  private static final long TIMEOUT_NANOS = 60 * DataCenter.SECOND;

  /** Lets time pass, and throws if a check has failed. */
  void sleep(long nanos) {
    site.world().runUntil(site.world().now() + nanos);
    if (site.world().failure() != null) {
      throw new IllegalStateException(site.world().failure());
    }
  }

  /**
   * Polls a condition. If it takes long, the operator starts the voters and ends the partition, and
   * later starts the learners too. The run fails if that does not help.
   */
  void await(String goal, BooleanSupplier condition) {
    for (long waited = 0; !condition.getAsBoolean(); waited += POLL_NANOS) {
      if (waited == ESCALATE_NANOS) {
        reconnect(inventory.voters());
      } else if (waited == 4 * ESCALATE_NANOS || waited == 8 * ESCALATE_NANOS) {
        reconnect(inventory.intact());
      } else if (waited == 12 * ESCALATE_NANOS) {
        inventory.intact().stream().filter(Machine::isUp).forEach(this::updateFileIfAdvised);
      } else if (waited == TIMEOUT_NANOS) {
        site.machines(Machine::isUp)
            .forEach(machine ->
                machine.trace(
                    machine.gateway().report().health()
                        + "; members: "
                        + machine.status().members()));
        site.world().fail("no progress while waiting for " + goal);
      }
      sleep(POLL_NANOS);
    }
  }

  /** Follows the message of a replica that missed a switch and lists no running member. */
  private void updateFileIfAdvised(Machine member) {
    boolean listsAPeer =
        inventory.intact().stream()
            .anyMatch(peer ->
                peer.isUp()
                    && peer.generation() > member.generation()
                    && peer.address().equals(member.file().members().get(peer.name())));
    if (!listsAPeer && HistoryChecker.hasMissedSwitch(member)) {
      member.crash();
      member.setFile(inventory.currentFile());
      member.start();
    }
  }

  /** Ends the partition, and starts those of the given members that are intact. */
  void reconnect(List<Machine> members) {
    for (Machine machine : site.machines(Machine::isPartitioned)) {
      machine.trace("is reconnected");
      machine.setPartitioned(false);
    }
    members.stream().filter(inventory.intact()::contains).forEach(Machine::start);
  }

  /** Waits until a new write is acknowledged and the given members have applied it. */
  void awaitCaughtUp(List<Machine> members) {
    String before = checker.acknowledged();
    checker.write();
    await("a write", () -> checker.hasHistoryBegun() && !checker.acknowledged().equals(before));
    String written = checker.acknowledged();
    await(
        members + " to catch up",
        () ->
            members.stream()
                .allMatch(member ->
                    member.isUp()
                        && !member.hasRole(Role.RECOVERING)
                        && member.process().writes().startsWith(written)));
  }

  private List<Machine> leaders() {
    return site.machines(machine -> machine.hasRole(Role.LEADER) && checker.isCurrent(machine));
  }

  void shutDown(Machine machine) {
    var prepared = new CompletableFuture<Boolean>();
    machine.process().lifecycle().prepareShutdown(() -> prepared.complete(true));
    await(machine + " to shut down", () -> prepared.isDone() || !machine.isUp());
    if (machine.isUp()) {
      machine.process().lifecycle().close();
    }
    machine.crash();
  }

  /** Starts a joining machine and makes it a member. With an object store, it registers itself. */
  void add(Machine machine, boolean learner) {
    inventory.members.put(machine.name(), machine);
    if (learner) {
      inventory.learners.add(machine.name());
    }
    machine.start();
    if (!site.usesObjectStore(inventory.backend)) {
      changeMembers(new MemberChange.Add(machine.name(), machine.address(), learner));
    }
    awaitCaughtUp(List.of(machine));
  }

  void remove(Machine member) {
    inventory.members.remove(member.name());
    inventory.learners.remove(member.name());
    if (!site.usesObjectStore(inventory.backend)) {
      changeMembers(new MemberChange.Remove(member.name()));
    } else if (member.isUp()) {
      shutDown(member);
    }
  }

  /** Requests a change until the committed members are those of the inventory. */
  private void changeMembers(MemberChange change) {
    var command = new AdminCommand.ChangeMembers(new ChangeRequest(change, null, true));
    List<NodeId> voters = inventory.voters().stream().map(Machine::name).toList();
    await(
        change.toString(),
        () -> {
          Machine leader =
              leaders().stream()
                  .max(Comparator.comparingLong(each -> each.gateway().report().epoch()))
                  .orElse(null);
          if (leader == null) {
            return false;
          }
          Configuration members = leader.status().members();
          if (!members.isJoint()
              && members.voters().equals(voters)
              && members.members().size() == inventory.members.size()) {
            return true;
          }
          if (members.members().stream()
              .allMatch(member -> member.part() == Part.VOTER || member.part() == Part.LEARNER)) {
            leader.gateway().admin(command, new ResultSink(result -> {}), 0);
            leader.gateway().flush();
          }
          return false;
        });
  }

  /** Takes a snapshot that includes the acknowledged writes, and downloads it. */
  RecoveryTools.Backup backUp(Machine member) {
    awaitCaughtUp(List.of(member));
    long slot = member.gateway().report().appliedSlot();
    await(
        "a snapshot",
        () -> {
          member.gateway().admin(new AdminCommand.TakeSnapshot(), new ResultSink(result -> {}), 0);
          return member.snapshots().list().stream().anyMatch(snapshot -> snapshot.slot() >= slot);
        });
    return RecoveryTools.Backup.of(member);
  }

  /** Switches the backend. Members that are not checked are skipped, as with {@code --force}. */
  void switchBackend(BackendSpec target, List<Machine> checked) {
    awaitCaughtUp(checked);
    BackendSwitchStatus status = checked.getFirst().status();
    Configuration members =
        site.usesObjectStore(status.backend())
            ? new Configuration(
                inventory.voters().stream()
                    .map(voter -> new Member(voter.name(), Part.VOTER, voter.address()))
                    .toList(),
                0)
            : status.members();
    Map<NodeId, Long> starts = new TreeMap<>();
    List<BackendSwitchCheckResponse> responses = new ArrayList<>();
    for (Machine member : checked) {
      ask(
          member,
          new BackendSwitchRequest.Check(target, members),
          bytes -> {
            responses.add(BackendSwitchCheckResponse.decode(bytes));
            starts.put(member.name(), responses.getLast().startId());
          });
    }
    sleep(POLL_NANOS);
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
            .withCheckedStarts(starts);
    if (site.usesObjectStore(status.backend())) {
      inventory.intact().stream()
          .filter(member -> !checked.contains(member))
          .forEach(member -> member.onSkippedBySwitch(seal.generation()));
    }
    await(
        "the switch to " + target.name(),
        () -> {
          leaders()
              .forEach(leader -> ask(leader, new BackendSwitchRequest.Commit(seal), bytes -> {}));
          return checked.stream()
              .map(Machine::status)
              .allMatch(now ->
                  now.generation() == seal.generation()
                      && now.phase() == BackendSwitchStatus.Phase.ACTIVE);
        });
    inventory.backend = target;
    site.world().coverage().hit("operator.switched to " + target.name());
  }

  private static void ask(
      Machine machine, BackendSwitchRequest request, Consumer<byte[]> onResult) {
    machine.gateway().ask(Gateway.Subject.SWITCH, request.encode(), new ResultSink(onResult), 0);
    machine.gateway().flush();
  }
}
