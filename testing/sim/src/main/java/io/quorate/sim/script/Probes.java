// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.script;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.util.List;

/** The properties that a scenario can read, such as {@code old.commit} or {@code write.done}. */
final class Probes {

  private Probes() {}

  static boolean ofCall(Pending call, String name) {
    return switch (name) {
      case "done" -> call.isDone();
      case "succeeded" -> call.succeeded();
      case "refused" -> call.isRefused();
      case "indeterminate" -> call.isIndeterminate();
      default -> throw new IllegalArgumentException("a call has no property " + name);
    };
  }

  static Object ofReplica(Scenario s, SimNode node, String name, Arguments argument) {
    return switch (name) {
      case "up" -> node.isUp();
      case "live" -> node.isLive();
      case "gone" -> node.isGone();
      case "leads" -> node.isLeader();
      case "hasLed" -> s.cluster().oracle().leaders().containsValue(node.id());
      case "next" -> {
        List<SimNode> all = s.cluster().nodes();
        yield all.get((all.indexOf(node) + 1) % all.size());
      }
      case "role" -> node.status() == null ? Role.HALTED : status(node).role();
      case "reason" -> status(node).roleReason();
      case "epoch" -> node.status() == null ? -1 : status(node).epoch();
      case "commit" -> node.commitSlot();
      case "appended" -> status(node).lastSlot();
      case "healthy" -> report(node).healthy();
      case "health" -> node.report() == null ? "" : report(node).health();
      case "metric" -> requireNonNull(report(node).counters().get(argument.word()));
      case "base" -> node.disk().base().slot();
      case "last" -> node.disk().lastSlot();
      case "snapshot" -> node.disk().snapshotSlots().getLast();
      case "hash" -> requireNonNullElse(node.disk().hashAt(argument.number()), Expressions.NONE);
      case "holds" -> {
        int slot = argument.number();
        yield node.disk().holds(slot, requireNonNull(s.cluster().oracle().entry(slot)).hash());
      }
      case "damaged" -> (long) node.disk().damaged().size();
      case "corrupt" -> node.disk().isDamaged(argument.number());
      case "member" -> configuration(s).has(node.id());
      case "voter" -> configuration(s).isVoter(node.id());
      case "removed" -> s.cluster().oracle().isRemoved(node.id());
      case "lists" -> requireNonNull(node.membership()).configuration().has(argument.node().id());
      case "records" ->
          requireNonNull(node.membership()).roster().holderOf(argument.node().id()) != 0;
      default -> throw new IllegalArgumentException("a replica has no property " + name);
    };
  }

  /** Returns the committed configuration, or the initial members if the log contains none. */
  static Configuration configuration(Scenario s) {
    Configuration members = s.cluster().oracle().members();
    return members == null ? Configuration.ofVoters(s.cluster().members()) : members;
  }

  private static ReplicaStatus status(SimNode node) {
    return requireNonNull(node.status(), () -> node.id() + " is not running");
  }

  private static ReplicaReport report(SimNode node) {
    return requireNonNull(node.report(), () -> node.id() + " is not running");
  }
}
