// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.Entry;
import io.quorate.core.port.Backend;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.Seat;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.oracle.ForwardingBackend;
import io.quorate.sim.oracle.ForwardingCore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** A student's backend, with controllable election timers and a limit on its activity. */
final class GradedBackend extends ForwardingBackend {
  private static final int INPUTS_PER_SECOND_MAX = 20_000;
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final long POSTPONE_NANOS = 20_000_000;

  private final AtomicLong steps = new AtomicLong();
  private Predicate<NodeId> mayCampaign = node -> true;
  private long highestCommit;
  private boolean committedInLaterTerm;

  GradedBackend(Backend backend) {
    super(backend);
  }

  SimBackend simulated() {
    return SimBackend.of(name(), random -> this);
  }

  /** Postpones the timers of all other servers, except for leaders, as a slow clock would. */
  void allowElections(Predicate<NodeId> servers) {
    mayCampaign = servers;
  }

  /** Returns the number of protocol inputs so far. Thread-safe. */
  long steps() {
    return steps.get();
  }

  /** Returns true if the last committed entry was committed in a later term than its own. */
  boolean committedInLaterTerm() {
    return committedInLaterTerm;
  }

  @Override
  public ReplicaCore core(Seat seat) {
    return new Core(backend.core(seat), seat.self());
  }

  private final class Core extends ForwardingCore {
    private final NodeId self;
    private long postponedUntilNanos;
    private long second;
    private int inputs;

    Core(ReplicaCore core, NodeId self) {
      super(core);
      this.self = self;
    }

    @Override
    public void restore(DurableState state, Now now, Effects out) {
      core.restore(state, now, out);
    }

    @Override
    public long deadlineNanos() {
      return Math.max(core.deadlineNanos(), postponedUntilNanos);
    }

    @Override
    public void step(Event event, Now now, Effects out) {
      count(event, now);
      if (event instanceof Event.Tick
          && status().role() != Role.LEADER
          && !mayCampaign.test(self)) {
        postponedUntilNanos = now.monotonicNanos() + POSTPONE_NANOS;
        return;
      }
      core.step(event, now, out);
      ReplicaStatus status = status();
      Entry committed = log().get(status.commitSlot());
      if (committed != null && committed.slot() > highestCommit) {
        highestCommit = committed.slot();
        committedInLaterTerm = committed.epoch() < status.epoch();
      }
    }

    private void count(Event event, Now now) {
      steps.incrementAndGet();
      long current = now.monotonicNanos() / SECOND_NANOS;
      inputs = current == second ? inputs + 1 : 1;
      second = current;
      if (inputs > INPUTS_PER_SECOND_MAX) {
        throw new IllegalStateException(
            "message storm: more than %s inputs in one second, most recently %s"
                .formatted(INPUTS_PER_SECOND_MAX, event));
      }
    }
  }
}
