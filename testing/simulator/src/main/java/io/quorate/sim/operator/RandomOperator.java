// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static io.quorate.sim.operator.DataCenter.MILLI;
import static io.quorate.sim.operator.DataCenter.SECOND;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.port.Backend;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.SimRandom;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Takes random steps from the manual, and makes mistakes between them. Names and addresses come
 * from small pools, files are rarely updated, and no machine is ever destroyed.
 */
final class RandomOperator {
  private static final List<NodeId> NAMES =
      Stream.of("n1", "n2", "n3", "n4", "n5").map(NodeId::of).toList();
  private static final List<String> ADDRESSES = List.of("a", "b", "c", "d", "e", "f");

  private final DataCenter site;
  private final SimRandom random;
  private final Inventory inventory;
  private final HistoryChecker checker;
  private final AdminClient admin;
  private final RecoveryTools tools;
  private final List<RecoveryTools.Backup> backups = new ArrayList<>();

  RandomOperator(DataCenter site, String backend) {
    this.site = site;
    random = site.world().random("operator");
    inventory = new Inventory(site.newSpec(backend));
    checker = new HistoryChecker(site, inventory);
    admin = new AdminClient(site, inventory, checker, random);
    tools = new RecoveryTools(site, random);
  }

  /** Operates a group until the given time. Afterwards, all members must apply a new write. */
  void run(long endNanos) {
    provisionGroup().forEach(Machine::start);
    admin.awaitCaughtUp(inventory.intact());
    backUp();
    List<Runnable> steps = new ArrayList<>();
    for (Runnable step :
        List.<Runnable>of(
            this::powerOff,
            this::restart,
            this::partition,
            this::reconnect,
            this::updateFiles,
            this::bootOldMachines,
            this::wipe)) {
      steps.addAll(Collections.nCopies(1 + random.below(3), step));
    }
    for (Runnable procedure :
        List.<Runnable>of(
            this::grow,
            this::shrink,
            this::rebuild,
            this::backUp,
            this::switchBackend,
            this::force,
            this::restore)) {
      steps.addAll(
          Collections.nCopies(
              random.below(3),
              () -> {
                repair();
                procedure.run();
              }));
    }
    growSometimes();
    if (random.chance(0.4)) {
      switchBackend();
    }
    while (site.world().now() < endNanos) {
      random.pick(steps).run();
      admin.sleep(random.logBetween(5 * MILLI, SECOND));
    }
    repair();
    reconnect();
    admin.awaitCaughtUp(inventory.intact());
  }

  private void powerOff() {
    List<Machine> members = some(inventory.intact());
    trace("powers off", members);
    members.forEach(Machine::crash);
  }

  private void restart() {
    for (Machine machine : some(site.machines(Machine::isUp))) {
      if (machine.isUp()) {
        trace("restarts gracefully", machine);
        admin.shutDown(machine);
        machine.start();
      }
    }
  }

  private void partition() {
    List<Machine> machines = some(site.machines(Machine::isUp));
    trace("cuts off", machines);
    machines.forEach(machine -> machine.setPartitioned(true));
  }

  private void reconnect() {
    trace("reconnects", inventory.intact());
    admin.reconnect(inventory.intact());
    admin.sleep(SECOND / 2);
    if (!site.machines(machine -> machine.hasRole(Role.LEADER) && !checker.isCurrent(machine))
        .isEmpty()) {
      admin.sleep(HistoryChecker.GRACE_NANOS + SECOND / 2);
    }
  }

  private void updateFiles() {
    List<Machine> machines = some(inventory.intact());
    trace("updates the files of", machines);
    machines.forEach(machine -> machine.setFile(inventory.currentFile()));
  }

  private void bootOldMachines() {
    for (Machine old :
        site.machines(machine -> !inventory.members.containsValue(machine)).reversed()) {
      if (site.at(old.address()) == null && random.chance(0.8)) {
        trace("boots the old machine", old);
        old.start();
      }
    }
  }

  /** Restarts any number of members with empty disks and the files that they had. */
  private void wipe() {
    List<Machine> victims = some(inventory.intact());
    trace("wipes", victims);
    // The disks may be lost in an outage that stops the other members too.
    (random.chance(0.3) ? inventory.intact() : victims).forEach(Machine::crash);
    for (Machine victim : victims) {
      Machine empty = site.provision(victim.name(), victim.address(), victim.file());
      empty.setPartitioned(victim.isPartitioned());
      inventory.substitutes.put(victim.name(), empty);
      empty.start();
    }
    admin.sleep(random.between(0, SECOND));
  }

  /** Brings back the members that run without their data, in one of the documented ways. */
  private void repair() {
    if (inventory.substitutes.isEmpty()) {
      return;
    }
    reconnect();
    List.copyOf(inventory.substitutes.values()).forEach(this::keepIfAdmitted);
    List<Machine> substitutes = List.copyOf(inventory.substitutes.values());
    substitutes.forEach(Machine::crash);
    if (usesObjectStore() || substitutes.isEmpty()) {
      inventory.substitutes.clear();
      substitutes.forEach(substitute -> replaceDisk(substitute).start());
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

  private void keepIfAdmitted(Machine substitute) {
    if (usesObjectStore()
        || !checker.isCurrent(substitute)
        || !substitute.gateway().report().isServed()
        || substitute.hasRole(Role.RECOVERING)) {
      return;
    }
    inventory.substitutes.remove(substitute.name());
    Machine original = Objects.requireNonNull(inventory.members.put(substitute.name(), substitute));
    // A member that has reached no peer since a switch has no votes or entries to lose.
    if (original.hasConnectedIn(substitute.generation())) {
      site.world().fail(substitute + " was admitted although it has lost its data");
    }
  }

  private Machine replaceDisk(Machine old) {
    Machine machine = site.provision(old.name(), old.address(), inventory.currentFile());
    inventory.members.put(machine.name(), machine);
    return machine;
  }

  private void recoverLostDisks(List<Machine> lost) {
    admin.awaitCaughtUp(inventory.intact());
    List<Machine> machines = lost.stream().map(this::replaceDisk).toList();
    for (Machine machine : machines) {
      long clockErrorSeconds = random.coin() ? 0 : random.between(-86_400, 86_400);
      trace(
          "recovers the lost disk of",
          machine + " with a clock error of " + clockErrorSeconds + " s");
      try {
        tools.recoverLostDisk(machine, clockErrorSeconds);
      } catch (Backend.CannotRecover e) {
        site.world().fail("cannot recover " + machine + ": " + e.getMessage());
      }
    }
    inventory.substitutes.clear();
    if (random.coin()) {
      powerOff();
    }
    machines.forEach(Machine::start);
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
      add(random.pick(free), !usesObjectStore() && random.chance(0.25));
    }
  }

  private void shrink() {
    if (inventory.voters().size() > 1) {
      remove(random.pick(inventory.intact()));
    }
  }

  /** Replaces members with new machines of the same names, as etcd users do. */
  private void rebuild() {
    for (Machine member : some(inventory.voters())) {
      if (inventory.voters().size() > 1) {
        remove(member);
        member.crash();
        add(member.name(), false);
      }
    }
  }

  private void add(NodeId name, boolean learner) {
    admin.awaitCaughtUp(List.of());
    String address = addressFor(name);
    Machine machine = site.provision(name, address, inventory.currentFile().joining(name, address));
    trace(learner ? "adds the learner" : "adds", machine);
    admin.add(machine, learner);
  }

  private void remove(Machine member) {
    // No quorum ensures that a remaining S3 replica knows of the latest switch.
    admin.awaitCaughtUp(usesObjectStore() ? inventory.intact() : List.of());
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
    Machine member = random.pick(inventory.voters());
    trace("backs up", member);
    backups.add(admin.backUp(member));
  }

  private void switchBackend() {
    BackendSpec target = site.newSpec(random.pick(site.backendNames()));
    if (target.equals(inventory.backend)) {
      return;
    }
    List<Machine> checked =
        inventory.intact().stream()
            .filter(member -> member.isUp() && !member.isPartitioned())
            .toList();
    if (2 * inventory.voters().stream().filter(checked::contains).count()
        <= inventory.voters().size()) {
      checked = inventory.intact();
    }
    if (usesObjectStore()) { // Every replica that uses the bucket would count as a member.
      site.machines(
              machine -> !inventory.members.containsValue(machine) && checker.isCurrent(machine))
          .forEach(Machine::crash);
    }
    trace("switches to", target.name() + " after checking " + checked);
    admin.switchBackend(target, checked);
  }

  /**
   * Forces a recovery, even if the majority is only unreachable. Returns false if it is refused.
   */
  private boolean force() {
    List<Machine> survivors =
        inventory.intact().stream()
            .filter(member ->
                checker.isCurrent(member)
                    && member.status().backend().equals(inventory.backend)
                    && member.status().phase() == BackendSwitchStatus.Phase.ACTIVE)
            .toList();
    if (usesObjectStore() || survivors.isEmpty()) {
      return false;
    }
    Machine survivor = random.pick(survivors);
    trace("forces a recovery on", survivor);
    stopReachable(survivor.isPartitioned());
    try {
      tools.forceMembers(survivor, inventory.backend);
    } catch (Backend.CannotRecover e) {
      survivor.trace("cannot be forced: " + e.getMessage());
      return false;
    }
    inventory.beginHistory();
    inventory.members.put(survivor.name(), survivor);
    survivor.start();
    admin.awaitCaughtUp(inventory.intact());
    growSometimes();
    return true;
  }

  private void restore() {
    stopReachable(false);
    List<Machine> caches = usesObjectStore() ? inventory.intact() : List.of();
    inventory.backend =
        site.newSpec(
            random.chance(0.7) ? inventory.backend.name() : random.pick(site.backendNames()));
    List<Machine> machines = provisionGroup();
    int backup = random.coin() ? backups.size() - 1 : random.below(backups.size());
    trace("restores", "backup " + (backup + 1) + " to " + machines);
    try {
      tools.restore(backups.get(backup), machines);
    } catch (IOException | Backend.CannotRecover e) {
      site.world().fail("cannot restore the backup: " + e.getMessage());
    }
    // A bucket is restored from one machine. The others get the new file, but keep their
    // directories.
    for (Machine old : caches) {
      if (usesObjectStore()
          && !old.name().equals(machines.getFirst().name())
          && old.address().equals(inventory.currentFile().members().get(old.name()))) {
        old.crash();
        old.setFile(inventory.currentFile());
        inventory.substitutes.put(old.name(), old);
      }
    }
    for (Machine kept : inventory.substitutes.values()) {
      kept.start();
      admin.sleep(random.between(0, 2 * SECOND));
    }
    inventory.intact().forEach(Machine::start);
    admin.awaitCaughtUp(inventory.intact());
  }

  /** Stops the machines on one side of the partition. Those on the other side keep running. */
  private void stopReachable(boolean partitioned) {
    site.machines(machine -> machine.isPartitioned() == partitioned).forEach(Machine::crash);
    admin.sleep(
        SECOND - site.world().now() % SECOND); // The recovery commands wait for the next second.
  }

  private List<Machine> provisionGroup() {
    inventory.beginHistory();
    for (NodeId name : NAMES.subList(0, random.pick(List.of(1, 1, 3, 3, 3, 5)))) {
      inventory.members.put(name, site.provision(name, addressFor(name), inventory.currentFile()));
    }
    inventory.intact().forEach(machine -> machine.setFile(inventory.currentFile()));
    return inventory.intact();
  }

  private boolean usesObjectStore() {
    return site.usesObjectStore(inventory.backend);
  }

  /** Returns either one of the machines or about half of them. */
  private List<Machine> some(List<Machine> machines) {
    return !machines.isEmpty() && random.coin()
        ? List.of(random.pick(machines))
        : machines.stream().filter(machine -> random.chance(0.6)).toList();
  }

  private void trace(String step, Object target) {
    site.world().coverage().hit(OperatorRun.STEPS);
    site.world().coverage().hit("operator." + step);
    site.world().tell(TraceKind.FAULT, "operator", null, step + " " + target, 0);
  }
}
