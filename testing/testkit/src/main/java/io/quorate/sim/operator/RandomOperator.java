// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static io.quorate.sim.operator.Fleet.MILLI;
import static io.quorate.sim.operator.Fleet.SECOND;
import static io.quorate.sim.operator.Replicas.address;
import static io.quorate.sim.operator.Replicas.hasRole;
import static io.quorate.sim.operator.Replicas.report;
import static io.quorate.sim.operator.Replicas.status;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.port.Backend;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.sim.cluster.SimAddresses;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.fault.Fault;
import io.quorate.sim.fault.OperatorStep;
import io.quorate.sim.operator.DiskDamage.Tolerance;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.workload.LoadProfile;
import io.quorate.sim.world.SimRandom;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes steps from the manual, and makes mistakes between them. Each step picks random machines.
 * Names and addresses come from small pools, files are rarely updated, and no machine is ever
 * destroyed.
 */
final class RandomOperator extends Operator {
  private static final List<NodeId> NAMES =
      Stream.of("n1", "n2", "n3", "n4", "n5").map(NodeId::of).toList();
  private static final List<String> ADDRESSES = List.of("a", "b", "c", "d", "e", "f");

  private final boolean switches;
  private final List<RecoveryTools.Backup> backups = new ArrayList<>();
  private final Set<String> restores = new HashSet<>();
  private @Nullable Disasters disasters;

  RandomOperator(SimCluster cluster, long faultsEndNanos, LoadProfile profile, boolean switches) {
    super(cluster, "operator", faultsEndNanos, profile);
    this.switches = switches;
  }

  /**
   * Starts the group and takes the steps in turn. A step waits until the previous one is complete.
   */
  void run(List<Fault> steps, Applications clients) {
    inventory.writesGroupId = random.chance(0.3);
    if (inventory.writesGroupId && !inventory.usesObjectStore()) {
      trace("initializes", members());
      initialize();
    }
    startAll();
    backUp();
    damage.tolerate(Tolerance.ANY);
    for (Fault step : steps) {
      world.coverage().hit(OperatorRun.STEPS);
      admin.sleep(step.atNanos() - world.now());
      random = new SimRandom(step.amount()).child("step");
      take(OperatorStep.named(step.place()), clients);
      damage.tolerate(Tolerance.ANY);
      if (random.chance(0.1)) {
        trace("restarts the clients of", members());
        clients.restartRemotes();
      }
      admin.sleep(random.logBetween(5 * MILLI, SECOND));
    }
    admin.sleep(checker.faultsEndNanos() - world.now());
    repair();
    reconnect();
    admin.awaitCaughtUp(members());
    for (SimNode old : fleet.machines(machine -> !members().contains(machine))) {
      fleet.stop(old);
      old.retire();
      old.disk().deleteLog();
    }
  }

  private void take(OperatorStep step, Applications clients) {
    if (step.isProcedure()) {
      repair();
    }
    if (step == OperatorStep.GROW || step == OperatorStep.BACK_UP || step == OperatorStep.SWITCH) {
      damage.tolerate(Tolerance.REPAIRABLE);
    }
    switch (step) {
      case POWER_OFF -> powerOff();
      case RESTART -> restart();
      case PARTITION -> partition();
      case RECONNECT -> reconnect();
      case UPDATE_FILES -> updateSomeFiles();
      case BOOT_OLD -> bootOldMachines();
      case WIPE -> wipe();
      case REUSE_IPS -> reuseIps();
      case IDLE -> idle();
      case GROW -> grow();
      case SHRINK -> shrink();
      case REBUILD -> rebuild();
      case MOVE -> move();
      case BACK_UP -> backUp();
      case SWITCH -> switchBackend();
      case FORCE -> force();
      case RESTORE -> restore();
      case DISASTER -> recoverFromDisaster(clients);
    }
  }

  private void recoverFromDisaster(Applications clients) {
    if (disasters == null) {
      disasters = new Disasters(this, clients.reads());
    }
    trace("loses", members());
    disasters.loseAndRecover(random);
    growSometimes();
  }

  /** Lets the group fall asleep. The next steps may find it sleeping. */
  private void idle() {
    trace("stops writing to", members());
    checker.stayQuietUntil(world.now() + random.between(3 * SECOND, 8 * SECOND));
    admin.sleep(3 * SECOND);
    if (members().stream()
        .anyMatch(
            member -> member.isUp() && report(member).protocol().details().containsKey("asleep"))) {
      world.coverage().hit("operator.finds a member asleep");
    }
  }

  /** Restarts machines in turn. Each gets the IP address of the previous one, as containers do. */
  private void reuseIps() {
    SimAddresses addresses = fleet.cluster().addresses();
    String free = addresses.newIp();
    for (SimNode machine : fleet.machines(each -> each.isUp() && random.chance(0.8))) {
      if (machine.isUp()) {
        trace("changes the IP address of", machine + " to " + free);
        admin.shutDown(machine);
        String released = addresses.publishedIp(address(machine));
        fleet.machines(each -> address(each).equals(address(machine))).forEach(fleet::stop);
        addresses.publish(address(machine), free, random.logBetween(100 * MILLI, 3 * SECOND));
        fleet.start(machine);
        free = released;
      }
    }
  }

  /**
   * Moves members as the manual describes. Sometimes one starts before its address is announced.
   */
  private void move() {
    for (SimNode member : some(members())) {
      if (inventory.usesObjectStore()
          || inventory.voters().size() >= 3
          || !inventory.voters().contains(member)) {
        admin.awaitCaughtUp(members().stream().filter(this::delaysMoves).toList());
        String address = addressFor(member.id());
        boolean early = random.chance(0.3);
        trace(early ? "moves and starts" : "moves", member + " to " + address);
        admin.shutDown(member);
        fleet.relocate(member, address);
        if (early) {
          fleet.start(member);
          admin.sleep(random.between(0, SECOND));
        } else {
          inventory.inTransit = member;
        }
        admin.announceAddress(member);
        inventory.inTransit = null;
        fleet.start(member);
        admin.awaitCaughtUp(List.of(member));
      }
    }
  }

  private void powerOff() {
    List<SimNode> members = some(members());
    trace("powers off", members);
    members.forEach(fleet::stop);
  }

  private void restart() {
    for (SimNode machine : some(fleet.machines(SimNode::isUp))) {
      if (machine.isUp()) {
        trace("restarts gracefully", machine);
        admin.shutDown(machine);
        fleet.start(machine);
      }
    }
  }

  private void partition() {
    List<SimNode> machines = some(fleet.machines(SimNode::isUp));
    trace("cuts off", machines);
    machines.forEach(machine -> fleet.setPartitioned(machine, true));
  }

  private void reconnect() {
    trace("reconnects", members());
    admin.reconnect(members());
    admin.sleep(SECOND / 2);
    if (!fleet
        .machines(machine -> hasRole(machine, Role.LEADER) && !checker.isCurrent(machine))
        .isEmpty()) {
      admin.sleep(HistoryChecker.GRACE_NANOS + SECOND / 2);
    }
  }

  private void updateSomeFiles() {
    List<SimNode> machines = some(members());
    trace("updates the files of", machines);
    inventory.writesGroupId = random.chance(0.3);
    for (SimNode machine : machines) {
      fleet.setFile(machine, inventory.currentFile());
      machine.config().nameAllStores(false);
    }
  }

  private void bootOldMachines() {
    for (SimNode old :
        fleet.machines(machine -> !inventory.members.containsValue(machine)).reversed()) {
      if (fleet
              .machines(each -> each.process().isPoweredOn() && address(each).equals(address(old)))
              .isEmpty()
          && random.chance(0.8)) {
        trace("boots the old machine", old);
        fleet.start(old);
      }
    }
  }

  /** Restarts any number of members with empty disks and the files that they had. */
  private void wipe() {
    repairDamage();
    // A machine whose file lists only itself creates a second group.
    List<SimNode> victims =
        some(preferring(members(), member -> fleet.file(member).members().size() == 1));
    trace("wipes", victims);
    // The disks may be lost in an outage that stops the other members too.
    (random.chance(0.3) ? members() : victims).forEach(fleet::stop);
    for (SimNode victim : victims) {
      SimNode empty = substitute(victim, fleet.file(victim));
      fleet.setPartitioned(empty, fleet.isPartitioned(victim));

      fleet.start(empty);
    }
    admin.sleep(random.between(0, SECOND));
  }

  /** Brings back the members that run without their data, in one of the documented ways. */
  private void repair() {
    repairDamage();
    if (inventory.substitutes.isEmpty()) {
      return;
    }
    reconnect();
    List.copyOf(inventory.substitutes.values()).forEach(this::keepIfAdmitted);
    List<SimNode> substitutes = List.copyOf(inventory.substitutes.values());
    substitutes.forEach(fleet::stop);
    if (inventory.usesObjectStore() || substitutes.isEmpty()) {
      inventory.substitutes.clear();
      substitutes.forEach(substitute -> fleet.start(replaceDisk(substitute)));
    } else if (random.chance(0.3)) {
      trace("mounts the original disks of", inventory.substitutes.keySet().toString());
      inventory.substitutes.clear();
      reconnect();
    } else if (inventory.hasIntactMajority() && inventory.voters().size() >= 3) {
      recoverLostDisks(substitutes);
    } else if (!force()) {
      restore();
    }
  }

  /** Waits for a member with a damaged disk to repair itself, or replaces the disk. */
  private void repairDamage() {
    damage.tolerate(Tolerance.NONE);
    SimNode member = damage.take();
    if (member == null) {
      return;
    }
    if (DiskDamage.needsNewDisk(member)) {
      trace("replaces the damaged disk of", member);
      fleet.stop(member);
      if (inventory.usesObjectStore()) {
        fleet.start(replaceDisk(member));
      } else {
        inventory.substitutes.put(member.id(), member);
        recoverLostDisks(List.of(member));
      }
    } else {
      admin.awaitCaughtUp(List.of(member));
      member.process().forbidHalt();
    }
  }

  private void keepIfAdmitted(SimNode substitute) {
    if (inventory.usesObjectStore()
        || !checker.isCurrent(substitute)
        || !report(substitute).isServed()
        || hasRole(substitute, Role.RECOVERING)) {
      return;
    }
    inventory.substitutes.remove(substitute.id());
    inventory.members.put(substitute.id(), substitute);
  }

  private void recoverLostDisks(List<SimNode> lost) {
    admin.awaitCaughtUp(members());
    List<SimNode> machines = lost.stream().map(this::replaceDisk).toList();
    for (SimNode machine : machines) {
      trace("recovers the lost disk of", machine);
      damage.recoverLostDisk(machine);
    }
    inventory.substitutes.clear();
    if (random.coin()) {
      powerOff();
    }
    machines.forEach(fleet::start);
    admin.awaitCaughtUp(machines);
  }

  private void growSometimes() {
    while (inventory.members.size() < 3 && random.chance(0.85)) {
      grow();
    }
  }

  private void grow() {
    List<NodeId> free =
        NAMES.stream().filter(name -> !inventory.members.containsKey(name)).toList();
    if (!free.isEmpty()) {
      add(random.pick(free), !inventory.usesObjectStore() && random.chance(0.25));
    }
  }

  private void shrink() {
    if (inventory.voters().size() > 1) {
      remove(random.pick(members()));
    }
  }

  /** Replaces members with new machines of the same names, as etcd users do. */
  private void rebuild() {
    for (SimNode member : some(inventory.voters())) {
      if (inventory.voters().size() > 1) {
        remove(member);
        fleet.stop(member);
        add(member.id(), false);
      }
    }
  }

  private void add(NodeId name, boolean learner) {
    admin.awaitCaughtUp(List.of());
    SimNode machine = joining(name, addressFor(name));
    if (random.coin()) {
      machine.config().nameAllStores(false);
    }
    trace(learner ? "adds the learner" : "adds", machine);
    admin.add(machine, learner);
  }

  private void remove(SimNode member) {
    // No quorum ensures that a remaining S3 replica knows of the latest switch.
    admin.awaitCaughtUp(inventory.usesObjectStore() ? members() : List.of());
    trace("removes", member);
    admin.remove(member);
  }

  /** Returns an address that no member has, usually the one that belongs to the name. */
  private String addressFor(NodeId name) {
    List<String> free = new ArrayList<>(ADDRESSES);
    free.removeAll(inventory.currentFile().members().values());
    String usual = ADDRESSES.get(NAMES.indexOf(name));
    return free.contains(usual) && random.chance(0.8) ? usual : random.pick(free);
  }

  private void backUp() {
    SimNode member = random.pick(inventory.voters());
    trace("backs up", member);
    backups.add(admin.backUp(member));
  }

  private void switchBackend() {
    BackendSpec target = fleet.backends().newDefaultSpec(random.pick(fleet.backends().names()));
    if (target.equals(inventory.backend)) {
      return;
    }
    List<SimNode> checked =
        members().stream().filter(member -> member.isUp() && !fleet.isPartitioned(member)).toList();
    if (2 * inventory.voters().stream().filter(checked::contains).count()
        <= inventory.voters().size()) {
      checked = members();
    }
    if (inventory
        .usesObjectStore()) { // Every replica that uses the bucket would count as a member.
      fleet
          .machines(
              machine -> !inventory.members.containsValue(machine) && checker.isCurrent(machine))
          .forEach(fleet::stop);
    }
    trace("switches to", target.name() + " after checking " + checked);
    admin.switchBackend(target, checked);
  }

  /**
   * Forces a recovery, even if the majority is only unreachable. Returns false if it is refused.
   */
  private boolean force() {
    List<SimNode> survivors =
        members().stream()
            .filter(member ->
                checker.isCurrent(member)
                    && status(member).backend().equals(inventory.backend)
                    && status(member).phase() == BackendSwitchStatus.Phase.ACTIVE)
            .toList();
    if (inventory.usesObjectStore() || survivors.isEmpty()) {
      return false;
    }
    SimNode survivor = random.pick(preferring(survivors, fleet::isPartitioned));
    trace("forces a recovery on", survivor);
    stopReachable(fleet.isPartitioned(survivor));
    try {
      forceMembers(survivor, RecoveryTools.wallSecond(survivor));
    } catch (Backend.CannotRecover e) {
      survivor.trace("cannot be forced: " + e.getMessage());
      return false;
    }
    startAll();
    if (!fleet.isPartitioned(survivor) || random.chance(0.3)) {
      growSometimes(); // The new members usually take the addresses of the old majority.
    }
    return true;
  }

  private void restore() {
    stopReachable(false);
    List<SimNode> caches = inventory.usesObjectStore() ? members() : List.of();
    inventory.selectBackend(
        random.chance(0.7) || !switches
            ? inventory.backend.name()
            : random.pick(fleet.backends().names()));
    List<SimNode> machines = provisionGroup(random.pick(OperatorRun.GROUP_SIZES));
    int backup = random.coin() ? backups.size() - 1 : random.below(backups.size());
    // Clocks differ, so the second may have been used already. The same number and backup would
    // prepare more members of the earlier restore instead of a new history.
    while (!inventory.usesObjectStore()
        && !restores.add(backups.get(backup).restoreId(machines.getFirst()))) {
      admin.sleep(SECOND);
    }
    trace("restores", "backup " + (backup + 1) + " to " + machines);
    admin.retry("the restore", () -> tryRestore(backups.get(backup), machines));
    // A bucket is restored from one machine. The others get the new file, but keep their
    // directories.
    for (SimNode old : caches) {
      if (inventory.usesObjectStore()
          && !old.id().equals(machines.getFirst().id())
          && address(old).equals(inventory.currentFile().members().get(old.id()))) {
        fleet.stop(old);
        fleet.setFile(old, inventory.currentFile());
        inventory.substitutes.put(old.id(), old);
      }
    }
    for (SimNode kept : inventory.substitutes.values()) {
      fleet.start(kept);
      admin.sleep(random.between(0, 5 * SECOND));
    }
    startAll();
  }

  /** Restores a backup. If the object store fails, the next attempt uses another prefix. */
  private boolean tryRestore(RecoveryTools.Backup backup, List<SimNode> machines) {
    try {
      tools.restore(backup, machines);
      return true;
    } catch (IOException | Backend.CannotRecover e) {
      trace("cannot restore", String.valueOf(e.getMessage()));
      inventory.selectBackend(inventory.backend.name());
      updateFiles();
      return false;
    }
  }

  /** Stops the machines on one side of the partition. Those on the other side keep running. */
  private void stopReachable(boolean partitioned) {
    fleet.machines(machine -> fleet.isPartitioned(machine) == partitioned).forEach(fleet::stop);
    admin.sleep(SECOND - world.now() % SECOND); // The recovery commands wait for the next second.
  }

  List<SimNode> provisionGroup(int size) {
    return provisionGroup(NAMES.subList(0, size), this::addressFor);
  }

  /**
   * A voter that a switch has skipped counts as failed until it is recorded. A member that has
   * missed a switch to S3 learns of it only from a peer at an address that it knows.
   */
  private boolean delaysMoves(SimNode member) {
    return inventory.unrecorded.containsKey(member)
        || (inventory.usesObjectStore()
            && members().stream()
                .anyMatch(other -> Replicas.generation(other) > Replicas.generation(member)));
  }

  /** Usually returns the machines that match, if there are any, and otherwise all of them. */
  private List<SimNode> preferring(List<SimNode> machines, Predicate<SimNode> preferred) {
    List<SimNode> matching = machines.stream().filter(preferred).toList();
    return !matching.isEmpty() && random.chance(0.7) ? matching : machines;
  }

  /** Returns either one of the machines or about half of them. */
  private List<SimNode> some(List<SimNode> machines) {
    return !machines.isEmpty() && random.coin()
        ? List.of(random.pick(machines))
        : machines.stream().filter(machine -> random.chance(0.6)).toList();
  }

  private void trace(String step, Object target) {
    world.coverage().hit("operator." + step);
    world.trace(TraceKind.FAULT, "operator", step + " " + target, 0);
  }
}
