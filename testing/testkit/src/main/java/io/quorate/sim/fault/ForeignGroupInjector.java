// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.identity.DirectoryTools;
import io.quorate.core.identity.Membership;
import io.quorate.core.port.SmallFile;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a second group that has the same group and member names but a random history. Its
 * replicas connect to a replica under test, which must reject them without changing its state. Only
 * handshakes are simulated, because no messages follow a rejected handshake.
 */
final class ForeignGroupInjector {
  /** A replica of the foreign group, together with its data directory. */
  private final class ForeignReplica {
    private final NodeId name;
    private final SmallFile file = new SimDisk().members();
    private Membership replica;

    ForeignReplica(NodeId name) {
      this.name = name;
      DirectoryTools.initialize(file, names, identity);
      this.replica = start();
    }

    Membership start() {
      Membership started = Membership.read(file, name, names, random.nextLong());
      started.recordStartup(
          "", () -> new ReplicaStatus(name, Role.FOLLOWER, "", 1, null, "", 1, 0, 0, 0, List.of()));

      return started;
    }
  }

  private final World world;
  private final List<NodeId> names;
  private final SimRandom random;
  private final GroupIdentity identity;
  private final List<ForeignReplica> directories = new ArrayList<>();

  ForeignGroupInjector(SimCluster cluster, long seed) {
    this.world = cluster.world();
    this.names =
        cluster.isOperated()
            ? cluster.nodes().stream().map(SimNode::id).distinct().toList()
            : cluster.members();
    this.random = new SimRandom(seed);
    this.identity = GroupIdentity.of(random.nextLong());
    names.forEach(name -> directories.add(new ForeignReplica(name)));
    for (int steps = 1 + random.below(6); steps > 0; steps--) {
      step(random.pick(directories));
    }
  }

  /**
   * Randomly restarts the replica, replaces its disk or changes its membership, and then performs
   * handshakes with its peers.
   */
  private void step(ForeignReplica changed) {
    switch (random.below(3)) {
      case 0 -> changed.replica = changed.start();
      case 1 -> {
        DirectoryTools.replaceLostDisk(
            changed.file, changed.name, changed.replica.report(true, false, List.of()));
        changed.replica = changed.start();
      }
      default -> {
        List<NodeId> remaining = List.of(changed.name);
        changed.replica.onCommitted(random.between(1, 1L << 31), Configuration.ofVoters(remaining));
      }
    }
    for (ForeignReplica other : directories) {
      if (other != changed) {
        var _ =
            changed.replica.admit(other.name, other.replica.handshake(changed.name), true, true);
      }
    }
  }

  /**
   * Attempts a handshake from each replica of the other group, and checks that the node rejects it.
   * Does nothing if the node does not know its own group id yet.
   */
  void connectTo(SimNode node) {
    Membership target = node.membership();
    if (target == null || !target.identity().isKnown()) {
      return;
    }
    for (ForeignReplica caller : directories) {
      if (caller.name.equals(node.id())) {
        continue;
      }
      byte @Nullable [] before = node.disk().members().read();
      var refusal = target.admit(caller.name, caller.replica.handshake(node.id()), false, true);
      world.coverage().hit("net.other group");
      if (refusal == null) {
        world.fail(
            node.id()
                + " accepted a connection from "
                + caller.name
                + ", which belongs to another group");
      } else if (!Arrays.equals(before, node.disk().members().read())) {
        world.fail(
            node.id()
                + " persisted handshake data from "
                + caller.name
                + ", which belongs to another group");
      }
    }
  }
}
