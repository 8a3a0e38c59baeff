// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.port.ReplicaDoor;
import io.quorate.core.runtime.replica.Replica;
import org.jspecify.annotations.Nullable;

/** A replica process on a {@link SimNode}. Each restart creates a new instance. */
interface ReplicaProcess {
  ReplicaDoor gateway();

  /** Returns why the replica halted, or null while it runs. */
  @Nullable String haltReason();

  /** Starts the replicas of a cluster. */
  interface Launcher {
    ReplicaProcess launch(SimNode node, SimNode.Incarnation incarnation);
  }

  /** A replica whose backend never changes. */
  record Fixed(Replica replica) implements ReplicaProcess {
    @Override
    public ReplicaDoor gateway() {
      return replica.gateway();
    }

    @Override
    public @Nullable String haltReason() {
      return replica.haltReason();
    }
  }
}
