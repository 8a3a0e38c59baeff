// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static io.quorate.sim.operator.Replicas.generation;
import static io.quorate.sim.operator.Replicas.hasRole;
import static io.quorate.sim.operator.Replicas.report;
import static io.quorate.sim.operator.Replicas.status;
import static io.quorate.sim.operator.Replicas.writes;

import io.quorate.api.Receipt;
import io.quorate.api.Role;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.identity.Membership;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.StopReason;
import io.quorate.sim.cluster.NodeLocation;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.cluster.SimProvisioner;
import io.quorate.sim.net.PeerConnections;
import io.quorate.sim.workload.LoadProfile;
import io.quorate.sim.world.World;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes to every leader, and checks the invariants. The first write of each history is a marker
 * such as {@code [2]}, so the data shows which history a replica serves and what its ancestors are.
 * A group that was created by mistake has no marker.
 */
final class HistoryChecker {
  private static final long WRITE_EVERY_NANOS = 400 * Fleet.MILLI;

  /** How long another history may acknowledge writes while it can reach a member. */
  static final long GRACE_NANOS = Fleet.SECOND;

  private static final int ACCIDENTAL = 0;

  /** The leader of another history, and a member that should make it stop. */
  private record Contact(SimNode rival, int history, SimNode member) {}

  private final Fleet fleet;
  private final World world;
  private final long faultsEndNanos;
  private final Inventory inventory;
  private final Map<Contact, Long> rivalSinceNanos = new LinkedHashMap<>();

  /** The longest state that the current history has acknowledged. */
  private String acknowledged = "";

  /** The groups that were created by mistake. */
  private final Set<GroupIdentity> secondGroups = new HashSet<>();

  private final LoadProfile profile;
  private long quietUntilNanos;
  private boolean awaitsWrite;

  HistoryChecker(Fleet fleet, Inventory inventory, long faultsEndNanos, LoadProfile profile) {
    this.profile = profile;
    this.faultsEndNanos = faultsEndNanos;
    this.fleet = fleet;
    this.inventory = inventory;
    world = fleet.world();
    world.subscribe((kind, at, what) -> {
      if (what instanceof PeerConnections.Connected both) {
        onConnected(fleet.cluster().node(both.dialer()), fleet.cluster().node(both.acceptor()));
      }
    });
    world.every(WRITE_EVERY_NANOS, this::tick);
  }

  long faultsEndNanos() {
    return faultsEndNanos;
  }

  /** Suspends the periodic writes until the given time, so that the group can fall asleep. */
  void stayQuietUntil(long nanos) {
    quietUntilNanos = nanos;
  }

  boolean isQuiet() {
    return !awaitsWrite && (profile.isQuiet() || world.now() < quietUntilNanos);
  }

  /** Ends any quiet period until the current history acknowledges a write. */
  void requestWrite() {
    quietUntilNanos = 0;
    awaitsWrite = true;
    write();
  }

  /** Submits a command through a client, and checks that it is applied exactly once. */
  CompletableFuture<Receipt> submit(
      String client, Function<byte[], CompletableFuture<Receipt>> via) {
    world.coverage().hit(OperatorRun.WRITES);
    String write = "c" + world.coverage().count(OperatorRun.WRITES) + ",";
    CompletableFuture<Receipt> result = via.apply(WriteList.encode(write));
    var _ =
        result.thenAccept(receipt -> {
          String state = WriteList.stateIn(receipt.result());
          world.coverage().hit("operator.client writes");
          if (!state.endsWith(write) || state.indexOf(write) != state.lastIndexOf(write)) {
            world.fail(
                "a command was not applied exactly once: "
                    + client
                    + " sent "
                    + write
                    + " and got "
                    + state);
          }
          onAcknowledged(client, state);
        });
    return result;
  }

  /** Returns true if the current history is the given one, or descends from it. */
  boolean descendsFrom(int history) {
    return acknowledged.contains(marker(history));
  }

  private void onConnected(SimNode one, SimNode other) {
    if (!fleet.backends().usesObjectStore(status(one).backend())) {
      checkAdmitted(one, other);
      checkAdmitted(other, one);
    }
  }

  /** Fails the run if a member accepts an empty disk in the place of one that may have voted. */
  private void checkAdmitted(SimNode machine, SimNode peer) {
    if (generation(machine) >= inventory.unrecorded.getOrDefault(machine, Integer.MAX_VALUE)) {
      inventory.unrecorded.remove(machine);
    }
    SimNode original = inventory.members.get(machine.id());
    if (machine.equals(inventory.substitutes.get(machine.id()))
        && !machine.equals(original)
        && !inventory.unrecorded.containsKey(original)
        && inventory.intact().contains(peer)) {
      world.fail(machine + " was admitted although it has lost its data");
    }
  }

  /** Fails the run if a client has chosen a second group that lacks most of its addresses. */
  void checkChoice(String client, GroupIdentity chosen, Collection<String> configured) {
    if (!secondGroups.contains(chosen)) {
      return;
    }
    List<SimNode> adopters =
        fleet.machines(machine -> Replicas.stored(machine).identity().equals(chosen));
    Set<String> listed = new TreeSet<>();
    adopters.forEach(machine -> listed.addAll(fleet.file(machine).members().values()));
    if (!adopters.isEmpty()
        && 2 * configured.stream().filter(listed::contains).count() <= configured.size()) {
      world.fail(client + " uses a second group at " + listed + " instead of " + configured);
    }
  }

  String acknowledged() {
    return acknowledged;
  }

  /** Returns true if the marker of the current history has been acknowledged. */
  boolean hasHistoryBegun() {
    return historyOf(acknowledged) == inventory.history;
  }

  /** Returns true if the replica is running with data of the current history. */
  boolean isCurrent(SimNode machine) {
    return machine.isUp()
        && machine.haltReason() == null
        && historyOf(writes(machine)) == inventory.history;
  }

  private void tick() {
    for (SimNode member : inventory.intact()) {
      // A refused start may succeed once a peer answers. If it never does, the run makes no
      // progress.
      if (member.haltReason() != null
          && !hasMissedSwitch(member)
          && !fleet.hasHaltedInLaterBucket(member)
          && !inventory.unconfirmed.contains(member)
          && !SimProvisioner.mayHalt(member)) {
        world.fail("the intact member " + member + " has stopped: " + member.haltReason());
      }
    }
    if (!isQuiet()) {
      write();
    }
  }

  /** Sends one write to each replica that considers itself a leader. */
  private void write() {
    for (SimNode leader : fleet.machines(machine -> hasRole(machine, Role.LEADER))) {
      world.coverage().hit(OperatorRun.WRITES);
      boolean first =
          !hasHistoryBegun() && (inventory.intact().contains(leader) || usesCurrentBucket(leader));
      String write =
          first ? marker(inventory.history) : world.coverage().count(OperatorRun.WRITES) + ",";
      byte[] command = WriteList.encode(write);
      var sink =
          ReplyUtils.sink(state -> onAcknowledged(leader, WriteList.stateIn(state)), _ -> {});
      leader.send(gateway -> gateway.submit(SubmitRequest.of(CommandKind.PLAIN, command), sink, 0));
    }
  }

  /** Returns true if the replica has stopped only until it reaches a peer. */
  static boolean hasMissedSwitch(SimNode member) {
    return StopReason.SWITCH_MISSED
        .label()
        .equals(report(member).protocol().details().get(StopReason.DETAIL));
  }

  private boolean usesCurrentBucket(SimNode machine) {
    return inventory.usesObjectStore() && status(machine).backend().equals(inventory.backend);
  }

  private void onAcknowledged(SimNode leader, String state) {
    onAcknowledged(leader.toString(), state);
    if (historyOf(state) != inventory.history) {
      checkRival(leader, historyOf(state));
    } else if (leader.isUp() && status(leader).identity().isKnown()) {
      inventory.groupId = status(leader).identity();
    }
  }

  /** Checks that a result of the current history agrees with all earlier ones. */
  private void onAcknowledged(String source, String state) {
    world.coverage().hit(OperatorRun.ACKNOWLEDGED);
    if (historyOf(state) != inventory.history) {
      return;
    }
    if (!hasHistoryBegun() || state.startsWith(acknowledged)) {
      awaitsWrite &= state.equals(acknowledged);
      acknowledged = state;
    } else if (!acknowledged.startsWith(state)) {
      world.fail(
          "acknowledged writes are lost: "
              + source
              + " has "
              + state
              + " instead of "
              + acknowledged);
    }
  }

  private void checkRival(SimNode leader, int history) {
    world
        .coverage()
        .hit(
            history == ACCIDENTAL ? "operator.second group serves" : "operator.old history serves");
    GroupIdentity id = leader.isUp() ? status(leader).identity() : GroupIdentity.UNKNOWN;
    if (history == ACCIDENTAL && id.isKnown()) {
      secondGroups.add(id);
      if (id.equals(inventory.groupId)) {
        world.fail(leader + " serves a second group under the id of the first");
      }
    }
    // A file that names a bucket ties its machine to that history.
    if (history != ACCIDENTAL
        && fleet.backends().usesObjectStore(fleet.file(leader).backend())
        && history < fleet.file(leader).history()) {
      world.fail(
          leader
              + " serves history "
              + history
              + ", but is configured for history "
              + fleet.file(leader).history());
    }
    for (SimNode member : inventory.intact()) {
      var contact = new Contact(leader, history, member);
      Long sinceNanos = rivalSinceNanos.get(contact);
      if (sinceNanos == null) {
        rivalSinceNanos.put(contact, world.now());
        watch(contact, member.membership(), leader.membership());
      } else if (world.now() - sinceNanos > GRACE_NANOS) {
        world.fail(leader + " keeps serving a superseded history although it can reach " + member);
      }
    }
  }

  /**
   * Ends the grace period when either of the two restarts, or a handshake between them would no
   * longer stop the rival. Elections in the rival's history and quiet periods do not end it.
   */
  private void watch(Contact contact, @Nullable Membership member, @Nullable Membership rival) {
    if (contact.member().membership() == member
        && contact.rival().membership() == rival
        && contact.rival().haltReason() == null
        && inventory.intact().contains(contact.member())
        && isCurrent(contact.member())
        && mustYield(contact.rival(), contact.history(), contact.member())) {
      world.after(Fleet.MILLI, () -> watch(contact, member, rival));
    } else {
      rivalSinceNanos.remove(contact);
    }
  }

  /** Returns true if the leader of another history has enough contact with a member to stop. */
  private boolean mustYield(SimNode leader, int history, SimNode member) {
    // A caller proves nothing, because it could be a test system that was restored from a backup.
    return history != ACCIDENTAL && descendsFrom(history) && dials(leader, member);
  }

  private static boolean dials(SimNode from, SimNode to) {
    NodeLocation location = from.location();
    String address = location.known().get(to.id());
    SimNode holder = location.holderOf(to.id());
    // The owner of the address is running, so only an outdated DNS record leads to the other
    // machine. That could equally be a test system with a recycled IP address, which must not stop
    // the group. It would send the same handshake, so a probe of the address could not decide.
    if (holder != null
        && holder.isUp()
        && !holder.equals(to)
        && Replicas.address(holder).equals(address)) {
      return false;
    }
    return to.equals(location.reach(address));
  }

  private static String marker(int history) {
    return "[" + history + "]";
  }

  static int historyOf(String state) {
    int start = state.lastIndexOf('[');
    return start < 0
        ? ACCIDENTAL
        : Integer.parseInt(state.substring(start + 1, state.lastIndexOf(']')));
  }
}
