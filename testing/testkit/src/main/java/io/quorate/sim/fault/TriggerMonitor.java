// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.api.Role;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.oracle.RoleChangeEvent;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Watches for trigger conditions and injects each triggered fault once. */
final class TriggerMonitor {
  private final World world;
  private final SimCluster cluster;
  private final Consumer<Fault> injector;
  private final List<PendingFault> waiting = new ArrayList<>();
  private boolean subscribed;

  /**
   * A fault whose trigger condition has not been met yet. It records the initial leader, so that
   * the condition {@code another leads} can detect a leader change.
   */
  private static final class PendingFault {
    final Fault fault;
    final Trigger trigger;
    String initialLeader;

    PendingFault(Fault fault, Trigger trigger, String initialLeader) {
      this.fault = fault;
      this.trigger = trigger;
      this.initialLeader = initialLeader;
    }
  }

  TriggerMonitor(World world, SimCluster cluster, Consumer<Fault> injector) {
    this.world = world;
    this.cluster = cluster;
    this.injector = injector;
  }

  /** Arms the trigger at the fault's start time. */
  void arm(Fault fault, Trigger trigger) {
    if (!subscribed) {
      subscribed = true;
      world.subscribe(this::onTraceEvent);
    }
    world.at(
        fault.atNanos(),
        () -> {
          SimNode leader = cluster.leader();
          String name = leader == null ? "" : leader.id().value();
          if (trigger.deed() == Trigger.Deed.LEADS
              && leader != null
              && (trigger.who().equals(name) || trigger.who().equals("somebody"))) {
            injector.accept(fault);
            return;
          }

          waiting.add(new PendingFault(fault, trigger, name));
        });
  }

  private void onTraceEvent(TraceKind kind, String at, Object what) {
    for (int i = 0; i < waiting.size(); i++) {
      PendingFault each = waiting.get(i);
      if (matches(each, kind, at, what)) {
        waiting.remove(i--);
        // Defer the fault until the replica has finished handling the current event.
        world.at(world.now(), () -> injector.accept(each.fault));
      }
    }
  }

  private static boolean matches(PendingFault each, TraceKind kind, String at, Object what) {
    Trigger trigger = each.trigger;
    boolean subjectMatches = trigger.who().equals(at) || trigger.who().equals("somebody");
    return switch (trigger.deed()) {
      case COMMITS -> subjectMatches && kind == TraceKind.COMMIT;
      case SENDS ->
          subjectMatches
              && (kind == TraceKind.SEND || kind == TraceKind.DROP)
              && what instanceof ProtocolMessage message
              && message.name().equals(trigger.message());
      case LEADS -> {
        if (kind != TraceKind.ROLE
            || !(what instanceof RoleChangeEvent roleEvent)
            || roleEvent.change().role() != Role.LEADER) {
          yield false;
        }
        boolean leaderChanged = !each.initialLeader.isEmpty() && !each.initialLeader.equals(at);
        if (each.initialLeader.isEmpty()) {
          each.initialLeader = at;
        }
        yield subjectMatches || (trigger.who().equals("another") && leaderChanged);
      }
    };
  }
}
