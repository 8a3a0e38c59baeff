// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static io.quorate.sim.operator.Fleet.SECOND;
import static io.quorate.sim.operator.Replicas.address;
import static io.quorate.sim.operator.Replicas.hasRole;
import static io.quorate.sim.operator.Replicas.writes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.Member;
import io.quorate.core.group.MemberChange;
import io.quorate.core.identity.DirectoryTools;
import io.quorate.core.identity.Tombstone;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.StopReason;
import io.quorate.sim.cluster.BackendSwitchStep;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The procedures of {@code docs/operating} on a simulated group. Remote and embedded clients
 * submit, read and watch throughout. A file is edited only if the procedure requires that.
 */
final class Procedures extends OperatorFixture implements AutoCloseable {
  private final Applications applications;

  /** The running groups from which this one was copied. */
  private final List<SimNode> originals = new ArrayList<>();

  /** The directories that know the addresses of their original, and must not use them. */
  private final List<SimNode> declaredCopies = new ArrayList<>();

  private int names;
  private int addresses;

  Procedures(long seed, String backend, int size) {
    super(seed, 1);
    inventory.selectBackend(backend);
    provisionGroup(Stream.generate(this::newName).limit(size).toList(), _ -> newAddress());
    startAll();
    inventory.writesGroupId = random.coin();
    applications = new Applications(this);
    applications.enableWatches();
    applications.start();
    watchAddresses();
  }

  /** Checks that all members and clients make progress, and that no original was affected. */
  void verify() {
    admin.awaitCaughtUp(members());
    applications.checkProgress();
    admin.sleep(SECOND);
    for (SimNode original : originals) {
      assertThat(original.haltReason()).as("the stop reason of an original").isNull();
      assertThat(HistoryChecker.historyOf(writes(original))).isLessThan(inventory.history);
    }
  }

  void restart() {
    members().forEach(admin::shutDown);
    startAll();
  }

  void upgrade() {
    for (SimNode member : members()) {
      admin.shutDown(member);
      fleet.start(member);
      admin.awaitCaughtUp(members());
    }
  }

  void transferLeadership() {
    for (SimNode target : inventory.voters()) {
      var command = new AdminCommand.TransferLeadership(target.id());
      admin.await(
          target + " to lead",
          () -> {
            admin.leaders().forEach(leader -> AdminClient.send(leader, command));
            return hasRole(target, Role.LEADER);
          });
      verify();
    }
  }

  void takeSnapshots() {
    members().forEach(admin::backUp);
  }

  void freeFullDisks() {
    members().forEach(member -> member.disk().setFull(true));
    admin.sleep(3 * SECOND);
    members().forEach(member -> member.disk().setFull(false));
  }

  void addMember(boolean learner) {
    admin.add(joining(newName(), newAddress()), learner);
  }

  void growToThree() {
    while (members().size() < 3) {
      addMember(false);
    }
  }

  void removeMember() {
    admin.remove(anyVoter());
  }

  void replaceMachine() {
    SimNode old = anyVoter();
    if (inventory.usesObjectStore()) {
      addMember(false);
      admin.remove(old);
      return;
    }
    SimNode next = joining(newName(), newAddress());
    inventory.members.remove(old.id());
    inventory.members.put(next.id(), next);
    fleet.start(next);
    admin.changeMembers(new MemberChange.Replace(old.id(), next.id(), address(next)));
    fleet.stop(old);
  }

  void moveMember() {
    SimNode member = anyVoter();
    admin.shutDown(member);
    fleet.relocate(member, newAddress());
    fleet.start(member);
    admin.announceAddress(member);
  }

  void moveGroup() {
    moveGroup(member -> newAddress());
  }

  private void moveGroup(Function<SimNode, String> address) {
    members().forEach(admin::shutDown);
    members().forEach(member -> fleet.relocate(member, address.apply(member)));
    updateFiles();
    declare(tools::declareMoved);
    startAll();
    applications.restartRemotes();
  }

  /** Checks that no member starts at its new address, and then declares why it is there. */
  private void declare(Consumer<SimNode> command) {
    for (SimNode member : inventory.usesObjectStore() ? List.<SimNode>of() : members()) {
      fleet.start(member);
      assertThat(member.startRefusal())
          .as("the start without a declaration")
          .hasMessageContaining("recover --moved");
      fleet.stop(member);
      command.accept(member);
    }
  }

  /** Undoes an unannounced move. Every two members must then reach each other. */
  void moveGroupAndBack() {
    Map<NodeId, String> before = inventory.currentFile().members();
    moveGroup();
    moveGroup(member -> before.get(member.id()));
    List<SimNode> members = members();
    for (SimNode absent : members) {
      inventory.inTransit = absent;
      admin.shutDown(absent);
      admin.awaitCaughtUp(members.stream().filter(member -> member != absent).toList());
      inventory.inTransit = null;
      startAll();
    }
  }

  /** Continues with a copy at other addresses, while the original keeps running. */
  void copyGroup() {
    List<SimNode> copied = members();
    List<SimNode> voters = inventory.voters();
    copied.forEach(admin::shutDown);
    inventory.beginHistory();
    // The copy's file omits the learners.
    for (SimNode original : voters) {
      SimDisk disk = provision(original.id(), newAddress()).disk();
      disk.putBack(original.disk().copy());
      disk.setLogBackend(inventory.backend.name());
    }
    updateFiles();
    declare(tools::declareCopy);
    declaredCopies.addAll(members());
    originals.addAll(copied);
    copied.forEach(fleet::start);
    startAll();
    applications.restartRemotes();
  }

  void restoreCopies(boolean withMembersFiles) {
    if (!withMembersFiles) {
      updateFiles(); // Without its members file, a replica relies on the configuration.
      declaredCopies.clear();
    }
    restartFrom(takeCopies(), withMembersFiles ? disk -> {} : SimDisk::deleteMembers);
  }

  private void restartFrom(List<SimDisk.Copy> copies, Consumer<SimDisk> edit) {
    List<SimNode> members = members();
    members.forEach(fleet::stop);
    for (int i = 0; i < members.size(); i++) {
      members.get(i).disk().putBack(copies.get(i));
      edit.accept(members.get(i).disk());
    }
    inventory.history++;
    applications.restartRemotes();
    startAll();
  }

  /** Copies the stopped members, and lets the group continue. */
  private List<SimDisk.Copy> takeCopies() {
    members().forEach(admin::shutDown);
    List<SimDisk.Copy> copies = members().stream().map(member -> member.disk().copy()).toList();
    startAll();
    return copies;
  }

  void recoverLostDisk() throws Exception {
    SimNode old = anyVoter();
    if (inventory.usesObjectStore()) {
      fleet.start(replaceDisk(old));
    } else {
      loseDisk(old);
    }
  }

  /** Shrinks the group to two voters, one of which then loses its disk. No write may be lost. */
  void recoverLostDiskOfTwo() throws Exception {
    removeMember();
    verify();
    String acknowledged = checker.acknowledged();
    forceRecovery();
    assertThat(checker.acknowledged()).startsWith(acknowledged);
  }

  /** Lets two voters serve from old copies, and continues with those or with their originals. */
  void recoverFromOldMajority(boolean keepCopies) throws Exception {
    List<SimNode> members = members();
    List<SimDisk.Copy> old = takeCopies();
    members.forEach(admin::shutDown);
    String acknowledged = checker.acknowledged();
    List<SimDisk.Copy> current = members.stream().map(member -> member.disk().copy()).toList();
    SimNode intact = inventory.members.remove(members.getLast().id());
    restartFrom(old, disk -> {});
    if (!keepCopies) {
      restartFrom(current, disk -> {});
      assertThat(checker.acknowledged()).startsWith(acknowledged);
    }
    inventory.members.put(intact.id(), intact);
    loseDisk(intact);
    applications.restartRemotes();
  }

  /** Starts a majority on empty disks, and then mounts the original ones. */
  void mountOriginalDisks() {
    for (SimNode member : inventory.voters().subList(0, 2)) {
      fleet.stop(member);
      substitute(member, fleet.file(member));
    }
    inventory.substitutes.values().forEach(fleet::start);
    admin.sleep(5 * SECOND);
    inventory.substitutes.clear();
    startAll();
  }

  void forceRecovery() throws Exception {
    force(anyVoter());
    growToThree();
  }

  /** Forces a recovery by mistake, and returns to the old history. */
  void readmit() throws Exception {
    List<SimNode> old = new ArrayList<>(members());
    SimNode survivor = anyVoter();
    force(survivor);
    old.remove(survivor);
    old.forEach(fleet::start);
    admin.await("the exclusions", () -> old.stream().allMatch(SimNode::isAside));
    fleet.stop(survivor);
    inventory.history++;
    inventory.groupId = Replicas.status(old.getFirst()).identity();
    for (SimNode member : old) {
      fleet.stop(member);
      DirectoryTools.readmit(Replicas.stored(member));
      inventory.members.put(member.id(), member);
    }
    old.forEach(fleet::start);
    loseDisk(survivor);
    applications.restartRemotes();
  }

  void restoreBackup() throws Exception {
    restore(admin.backUp(anyVoter()));
  }

  /** Deletes the root manifest of the stopped group. The rebuilt log must have all writes. */
  void rebuildLog() throws Exception {
    members().forEach(fleet::stop);
    admin.sleep(SECOND);
    String acknowledged = checker.acknowledged();
    restore(new DamagedBucket(this).rebuild());
    assertThat(checker.acknowledged()).startsWith(acknowledged);
  }

  private void restore(RecoveryTools.Backup backup) throws Exception {
    Map<NodeId, String> old = inventory.currentFile().members();
    members().forEach(fleet::stop);
    admin.sleep(SECOND);
    inventory.selectBackend(inventory.backend.name());
    tools.restore(backup, provisionGroup(old.keySet(), old::get));
    startAll();
  }

  /** Destroys the group while a member is cut off, and creates it again. */
  void destroyAndRecreate() throws Exception {
    List<SimNode> old = members();
    SimNode absent = anyVoter();
    GroupIdentity id = Replicas.status(absent).identity();
    fleet.setPartitioned(absent, true);
    Map<NodeId, String> listed = inventory.currentFile().members();
    inventory.members.clear();
    old.stream().filter(member -> member != absent).forEach(fleet::stop);
    RemoteLogManager log = fleet.backends().remoteLog(inventory.backend, tools, random);
    if (log != null) {
      log.destroy(log.id(), id);
    }
    // Until the log is destroyed, an absent S3 leader may still commit in the old history.
    provisionGroup(listed.keySet(), listed::get);
    members().forEach(member -> member.data().setTombstone(Tombstone.NONE.with(id)));
    if (log == null) {
      initialize(); // Only then can a majority create the group.
    }
    SimNode last = inventory.members.remove(absent.id());
    fleet.setPartitioned(absent, random.coin());
    applications.restartRemotes();
    startAll();
    assertThat(checker.descendsFrom(inventory.history - 1))
        .as("old data in the new group")
        .isFalse();

    admin.await(
        absent + " to stop",
        () -> Replicas.report(absent).stopReason().orElse(null) == StopReason.DESTROYED);
    inventory.members.put(last.id(), last);
    startAll();
  }

  void switchTo(String backend) {
    var target = fleet.backends().newDefaultSpec(backend);
    if (!originals.isEmpty()) {
      admin.switchBackend(target, members());
      assertThat(inventory.backend).as("the backend before the announcements").isNotEqualTo(target);
      members().forEach(admin::announceAddress);
    }
    admin.switchBackend(target, members());
    assertThat(inventory.backend).as("the backend after the switch").isEqualTo(target);
  }

  /** Switches to S3, and starts copies from each step of that switch at other addresses. */
  void copyDuringSwitch() {
    ConfigFile before = inventory.currentFile();
    SimNode original = anyVoter();
    Map<BackendSwitchStep, SimDisk.Copy> copies = new LinkedHashMap<>();
    fleet
        .provisioner()
        .setListener((node, step) -> {
          if (node == original && hasStoredSeal(node, step)) {
            copies.putIfAbsent(step, node.disk().copy());
          }
        });
    switchTo("s3");
    assertThat(copies).containsKeys(BackendSwitchStep.STOPPED, BackendSwitchStep.STARTING);
    copies.values().forEach(copy -> assertLeavesBucketAlone(original.id(), copy, before));
  }

  /** Switches from S3, and starts a copy from before the old log was deleted. */
  void copyDuringCleanup(String backend) {
    List<SimDisk.Copy> copies = new ArrayList<>();
    SimNode original = anyVoter();
    fleet
        .provisioner()
        .setListener((node, step) -> {
          if (node == original && step == BackendSwitchStep.STARTING) {
            world.after(0, () -> copies.add(node.disk().copy()));
          }
        });
    switchTo(backend);
    assertLeavesBucketAlone(original.id(), copies.getFirst(), inventory.currentFile());
  }

  /** Starts a copy at other addresses, with a file that names no bucket. */
  private void assertLeavesBucketAlone(NodeId name, SimDisk.Copy copy, ConfigFile original) {
    var listed = new TreeMap<>(original.members());
    listed.replaceAll((member, old) -> newAddress());
    var file = new ConfigFile(listed, false, original.backend(), original.history());
    SimNode machine = fleet.provision(name, listed.get(name), file);
    machine.config().nameAllStores(false);
    machine.disk().putBack(copy);
    machine.disk().setLogBackend(original.backend().name());
    tools.declareCopy(machine);
    var requests =
        fleet.cluster().objectStore().holdNext(sent -> sent.node().equals(machine.machine()));
    fleet.start(machine);
    admin.sleep(2 * SECOND);
    assertThat(requests.holds()).as("the copy uses the bucket of its original").isFalse();
    fleet.stop(machine);
  }

  private static boolean hasStoredSeal(SimNode node, BackendSwitchStep step) {
    return switch (step) {
      case REQUESTED, STORE_OPENED -> false;
      // A replica can apply a committed entry before its own disk has it.
      case SEALED -> node.disk().lastSlot() >= Replicas.status(node).seal().slot();
      case STOPPED, STARTING -> true;
    };
  }

  private void watchAddresses() {
    world.after(5 * Fleet.MILLI, this::watchAddresses);
    for (SimNode member : members().stream().filter(declaredCopies::contains).toList()) {
      requireNoOriginal(member + " dials", member.location().known().values());
      var sink =
          ReplyUtils.sink(
              view ->
                  requireNoOriginal(
                      member + " sends clients to",
                      GroupView.decode(view).configuration().members().stream()
                          .map(Member::address)
                          .toList()),
              _ -> {});
      member.ask(gateway -> gateway.ask(Gateway.Subject.MEMBERS, new byte[0], sink, 0));
    }
  }

  private void requireNoOriginal(String action, Collection<String> used) {
    if (originals.stream().map(Replicas::address).anyMatch(used::contains)) {
      world.fail("the copy " + action + " its original: " + used);
    }
  }

  private SimNode anyVoter() {
    return random.pick(inventory.voters());
  }

  private NodeId newName() {
    return NodeId.of("n" + ++names);
  }

  private String newAddress() {
    return "host" + ++addresses;
  }

  @Override
  public void close() {
    fleet.close();
  }
}
