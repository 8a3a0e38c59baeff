// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.sim;

import io.quorate.bench.Forwarding;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.backend.RaftBackend;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.oracle.ForwardingBackend;
import java.util.List;

/** A deliberately broken Raft that sends acknowledgments before the write is durable. */
final class EarlyAckRaftBackend extends ForwardingBackend {
  private EarlyAckRaftBackend() {
    super(new RaftBackend(RaftConfig.defaults()));
  }

  static SimBackend simulated() {
    return SimBackend.of("hasty", random -> new EarlyAckRaftBackend());
  }

  @Override
  public String name() {
    return "hasty";
  }

  @Override
  public ReplicaCore core(Seat seat) {
    return Forwarding.intercept(
        ReplicaCore.class,
        backend.core(seat),
        "step",
        (arguments, step) -> {
          arguments[2] = sendBeforeSync((Effects) arguments[2]);
          return step.call();
        });
  }

  private static Effects sendBeforeSync(Effects out) {
    return Forwarding.intercept(
        Effects.class,
        out,
        "persist",
        (arguments, persist) -> {
          ((List<?>) arguments[1]).forEach(message -> out.send((Outgoing) message));
          arguments[1] = List.of();
          return persist.call();
        });
  }
}
