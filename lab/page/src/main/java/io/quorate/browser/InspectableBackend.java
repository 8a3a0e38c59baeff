// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.api.NodeId;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.LogBase;
import io.quorate.core.port.Backend;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.Seat;
import io.quorate.core.runtime.loop.ForwardingCore;
import io.quorate.sim.oracle.ForwardingBackend;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A backend wrapper that tracks each replica's current protocol core, so that the lab can show its
 * log.
 */
final class InspectableBackend extends ForwardingBackend {
  private final TreeMap<NodeId, ReplicaCore> cores = new TreeMap<>();

  InspectableBackend(Backend backend) {
    super(backend);
  }

  @Nullable ReplicaCore of(NodeId node) {
    return cores.get(node);
  }

  @Override
  public ReplicaCore core(Seat seat) {
    ReplicaCore core = new StatusCachingCore(backend.core(seat));
    cores.put(seat.self(), core);
    return core;
  }

  @Override
  public byte[] afterLostDisk(int members) throws CannotRecover {
    return backend.afterLostDisk(members);
  }

  @Override
  public byte[] afterRestore(LogBase base, long epoch) throws CannotRecover {
    return backend.afterRestore(base, epoch);
  }

  /** Caches the status between steps, because the lab polls all replicas after every event. */
  private static final class StatusCachingCore extends ForwardingCore {
    private @Nullable ReplicaStatus status;

    StatusCachingCore(ReplicaCore core) {
      super(core);
    }

    @Override
    public void restore(DurableState state, Now now, Effects out) {
      core.restore(state, now, out);
      status = null;
    }

    @Override
    public void step(Event event, Now now, Effects out) {
      core.step(event, now, out);
      status = null;
    }

    @Override
    public ReplicaStatus status() {
      if (status == null) {
        status = core.status();
      }
      return status;
    }
  }
}
