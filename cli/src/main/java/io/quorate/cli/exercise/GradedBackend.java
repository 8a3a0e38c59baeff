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
import io.quorate.core.runtime.loop.ForwardingCore;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.oracle.ForwardingBackend;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** A student's backend, with controllable election timers and a limit on its activity. */
final class GradedBackend extends ForwardingBackend {
  private static final int INPUTS_PER_SECOND_MAX = 20_000;
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final long POSTPONE_NANOS = 20_000_000;

  private static final class MessageStormException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MessageStormException(Event last) {
      super("more than " + INPUTS_PER_SECOND_MAX + " inputs in one second, most recently " + last);
    }
  }

  private final Map<NodeId, Core> servers = new TreeMap<>();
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

  /** Returns the last state of each server, one per line. */
  List<String> describeServers() {
    return servers.values().stream().map(Core::describe).toList();
  }

  @Override
  public ReplicaCore core(Seat seat) {
    Core core = new Core(backend.core(seat), seat.self());
    servers.put(seat.self(), core);
    return core;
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
      boolean leads = status().role() == Role.LEADER;
      return leads ? core.deadlineNanos() : Math.max(core.deadlineNanos(), postponedUntilNanos);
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

    String describe() {
      List<String> terms = new ArrayList<>();
      for (long first = 1, index = 1; index <= log().lastSlot(); index++) {
        long term = Objects.requireNonNull(log().get(index)).epoch();
        Entry next = log().get(index + 1);
        if (next == null || next.epoch() != term) {
          terms.add((first == index ? "" : first + "..") + index + "@" + term);
          first = index + 1;
        }
      }
      ReplicaStatus status = status();
      return "%s        %s, term %s, leader %s, committed %s, log %s"
          .formatted(
              self, status.role(), status.epoch(), status.leader(), status.commitSlot(), terms);
    }

    private void count(Event event, Now now) {
      steps.incrementAndGet();
      long current = now.monotonicNanos() / SECOND_NANOS;
      inputs = current == second ? inputs + 1 : 1;
      second = current;
      if (inputs > INPUTS_PER_SECOND_MAX) {
        throw new MessageStormException(event);
      }
    }
  }
}
