// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static io.quorate.sim.operator.Replicas.address;
import static io.quorate.sim.operator.Replicas.hasRole;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.greeting.Admission;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.peers.Membership;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.runtime.switching.BackendMetadata;
import io.quorate.sim.cluster.NodeLocation;
import io.quorate.sim.cluster.SimAddresses;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.cluster.SimProvisioner;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Stops the old machines that the replacement of a lost disk cannot tell from its group.
 *
 * <p>Suppose that no current member answers, and that an old history can elect a leader which lists
 * the replacement and talks to it. The replacement then sees the same as if that history were the
 * current one, in which case it must join after a finite time. The silence can outlast any such
 * time, so no implementation is right in both cases.
 *
 * <p>This includes a history that has switched to another backend, because the configuration file
 * may be older than the switch. With an object store, one machine can elect itself, and admits any
 * replica.
 */
final class Impostors {
  /** Shorter than the time between two calls of a transport to the same peer. */
  private static final long POLL_NANOS = 10 * Fleet.MILLI;

  /** Longer than the time until a transport has dialed a member that it can reach again. */
  private static final long DIAL_NANOS_MAX = 500 * Fleet.MILLI;

  /** Just below the 15 s after which a replica follows a calling leader, to allow for drift. */
  private static final long CALLS_NANOS_MAX = 14 * Fleet.SECOND;

  private final Fleet fleet;
  private final Inventory inventory;
  private final Map<SimNode, Replacement> replacements = new LinkedHashMap<>();

  Impostors(Fleet fleet, Inventory inventory) {
    this.fleet = fleet;
    this.inventory = inventory;
  }

  /** Protects an empty disk, from before {@code recover --lost-disk} until it knows its history. */
  void protect(SimNode empty) {
    var replacement = new Replacement(empty);
    replacement.stopBeforeTool();
    replacements.put(empty, replacement);
    fleet.world().after(0, replacement::poll);
  }

  /** Checks all replacements at once. Call this after old machines were started. */
  void stopAll() {
    replacements.values().forEach(Replacement::stopImpostors);
  }

  private final class Replacement {
    private final SimNode empty;

    /** When a leader of each history could first call the current process. */
    private final Map<GroupIdentity, Long> calledSinceNanos = new HashMap<>();

    /** The process may not have heard from a current member before this time. */
    private long silentUntilNanos;

    Replacement(SimNode empty) {
      this.empty = empty;
    }

    /** The tool asks each address once, and believes a unanimous quorum. */
    void stopBeforeTool() {
      Map<NodeId, String> listed = peers(fleet.file(empty).members());
      List<SimNode> others = otherHistories();
      List<SimNode> answering = others.stream().filter(other -> holdsName(other, listed)).toList();
      for (SimNode other : others) {
        if (answering.size() == listed.size()
            && answering.contains(other)
            && canLead(other, answering)) {
          stop(other, "an impostor");
        }
      }
    }

    void poll() {
      Membership stored = stored(empty);
      boolean knowsHistory =
          stored != null && (!stored.isMembershipUnconfirmed() || stored.identity().isKnown());
      if (knowsHistory || !inventory.members.containsValue(empty)) {
        replacements.remove(empty, this);
      } else if (equals(replacements.get(empty))) {
        stopImpostors();
        fleet.world().after(POLL_NANOS, this::poll);
      }
    }

    void stopImpostors() {
      long now = fleet.world().now();
      Map<NodeId, String> dialed = peers(NodeLocation.of(empty).known());
      if (!empty.isUp()) {
        calledSinceNanos.clear();
      } else if (inventory.intact().stream().noneMatch(member -> answers(member, dialed))) {
        silentUntilNanos = now + DIAL_NANOS_MAX;
      }
      List<SimNode> others = otherHistories();
      for (SimNode other : others) {
        if (hasRole(other, Role.LEADER) && calls(other)) {
          calledSinceNanos.putIfAbsent(identity(other), now);
        }
        boolean credible = now < silentUntilNanos && canLead(other, others);
        if (credible && holdsName(other, dialed)) {
          stop(other, "an impostor");
        } else if (credible
            && now - calledSinceNanos.getOrDefault(identity(other), now) >= CALLS_NANOS_MAX) {
          stop(other, "a persistent caller");
        }
      }
    }

    private Map<NodeId, String> peers(Map<NodeId, String> addresses) {
      Map<NodeId, String> peers = new TreeMap<>(addresses);
      peers.remove(empty.id());
      return peers;
    }

    /** Returns true if a member reports the current history at the address for its name. */
    private boolean answers(SimNode member, Map<NodeId, String> addresses) {
      return member.equals(NodeLocation.of(empty).reach(addresses.get(member.id())))
          && member.haltReason() == null
          && member.membership() != null
          && HistoryChecker.historyOf(Replicas.writes(member)) == inventory.history;
    }

    private boolean calls(SimNode other) {
      NodeLocation location = NodeLocation.of(other);
      return empty.equals(location.reach(location.known().get(empty.id())));
    }

    /** Returns true if a machine's history can elect a leader that would recover the disk. */
    private boolean canLead(SimNode machine, List<SimNode> running) {
      List<SimNode> history =
          running.stream()
              .filter(each -> !identity(each).conflictsWith(identity(machine)))
              .toList();
      List<BackendSpec> switched =
          history.stream()
              .map(each -> each.disk().backend().read())
              .filter(Objects::nonNull)
              .map(file -> BackendMetadata.decode(file).backend())
              .toList();
      if (switched.stream().anyMatch(fleet.backends()::usesObjectStore)) {
        return true;
      }
      String configured = fleet.file(empty).backend().name();
      List<SimNode> group =
          history.stream()
              .filter(each -> !switched.isEmpty() || configured.equals(each.disk().logBackend()))
              .toList();
      List<NodeId> names = group.stream().map(SimNode::id).toList();
      return group.contains(machine)
          && group.stream().anyMatch(this::listsReplacement)
          && group.stream()
              .anyMatch(each -> {
                Membership stored = stored(each);
                return hasRole(each, Role.LEADER)
                    || (stored != null
                        && stored.exclusion() == null
                        && !stored.configuration().voters().isEmpty()
                        && stored.configuration().quorumHolds(names::contains));
              });
    }

    private boolean listsReplacement(SimNode machine) {
      Membership stored = stored(machine);
      Membership running = machine.membership();
      return (stored != null && stored.configuration().has(empty.id()))
          || (running != null
              && running.handshakeFor(empty.id()).admission().word() == Admission.Word.EXPECTED);
    }
  }

  /** Returns true if the address for its name leads to a machine, or will once DNS is current. */
  private boolean holdsName(SimNode machine, Map<NodeId, String> addresses) {
    String address = addresses.get(machine.id());
    return address(machine).equals(address)
        || machine.equals(SimAddresses.of(fleet.cluster()).nodeAt(address));
  }

  private void stop(SimNode machine, String what) {
    fleet.world().coverage().hit("operator.stops " + what);
    fleet.trace(machine, "is stopped as " + what);
    fleet.stop(machine);
  }

  private List<SimNode> otherHistories() {
    List<GroupIdentity> current =
        inventory.intact().stream().map(this::identity).filter(GroupIdentity::isKnown).toList();
    return fleet.machines(machine ->
        SimProvisioner.isPoweredOn(machine)
            && !inventory.members.containsValue(machine)
            && !current.contains(identity(machine)));
  }

  private GroupIdentity identity(SimNode machine) {
    Membership stored = stored(machine);
    return stored == null ? GroupIdentity.UNKNOWN : stored.identity();
  }

  /** Returns the content of a machine's members file, or null if it cannot be read. */
  private @Nullable Membership stored(SimNode machine) {
    try {
      return Membership.read(
          machine.disk().members(), machine.id(), fleet.file(machine).names(), 0);
    } catch (StorageFault e) {
      return null;
    }
  }
}
