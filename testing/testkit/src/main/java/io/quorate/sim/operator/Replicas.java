// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.api.Role;
import io.quorate.core.identity.Membership;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.switching.BackendMetadata;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.sim.cluster.SimNode;
import java.util.Objects;

/** Inspects the replica on a machine. */
final class Replicas {
  private Replicas() {}

  static boolean hasRole(SimNode node, Role role) {
    Replica replica = node.isUp() ? node.lifecycle().replica() : null;
    return replica != null && replica.role().role() == role;
  }

  /** Returns the backend and the members of a machine that is up. */
  static BackendSwitchStatus status(SimNode node) {
    return node.lifecycle().status();
  }

  /** Returns the report of a machine that is up. */
  static ReplicaReport report(SimNode node) {
    return Objects.requireNonNull(node.report());
  }

  /** Returns the state of the {@link WriteList}, which is empty while the machine is down. */
  static String writes(SimNode node) {
    return Objects.toString(node.stateMachine(), "");
  }

  static String address(SimNode node) {
    return node.location().address();
  }

  /** Returns the number of backend switches that the directory has recorded. */
  static int generation(SimNode node) {
    byte[] stored = node.disk().backend().read();
    return stored == null ? 0 : BackendMetadata.decode(stored).seal().generation();
  }

  /** Reads the members file of a machine. */
  static Membership stored(SimNode node) {
    return Membership.read(node.disk().members(), node.id(), node.configFile().members(), 0);
  }

  static SnapshotStore snapshots(SimNode node) {
    return node.disk().openSnapshots();
  }
}
