// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.api.Lead;
import io.quorate.api.NodeId;
import io.quorate.api.Receipt;
import io.quorate.api.Role;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.cluster.SimClients;
import io.quorate.sim.cluster.SimLeaderTasks;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.oracle.Oracle;
import io.quorate.sim.trace.TraceKind;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs a periodic leader task. It must begin once per epoch, on the leader, after all earlier
 * entries are applied. It must stop with the leadership, and its commands must not be logged
 * afterwards, even if they were submitted before.
 */
final class LeaderTaskExtension extends SimulationExtension {
  private static final int CLIENT = 20_003;
  private static final Duration PERIOD = Duration.ofMillis(300);

  /** Runs that were already due may overtake the role change, for example after a pause. */
  private static final int LATE_RUNS_MAX = 2;

  /** Different histories can have the same epoch. */
  private record Term(NodeId machine, long epoch) {}

  private final Map<Term, Lead> leads = new HashMap<>();
  private final Map<Term, Integer> lateRuns = new HashMap<>();
  private final Map<NodeId, Lead> latest = new HashMap<>();

  /** The leader's last slot when a leadership ended, unless the epoch ended with it. */
  private final Map<Lead, Long> lastSlots = new HashMap<>();

  LeaderTaskExtension(SimRun run) {
    super(run, "leader tasks");
    ClientOptions options = plan.workload().client();
    SimLeaderTasks.install(
        cluster, node -> SimClients.embedded(cluster, node, options), this::begin, this::onRole);
  }

  private void begin(SimNode node, Lead lead) {
    long epoch = lead.epoch();
    world.coverage().hit("leader task.begun");
    world.trace(TraceKind.NOTE, node.machine().value(), "begins its leader task", epoch);
    Oracle oracle = cluster.oracleOf(node, epoch);
    if (!leads(node, epoch)) {
      fail("began without leadership", node, epoch);
    } else if (leads.put(new Term(node.machine(), epoch), lead) != null) {
      fail("began twice", node, epoch);
    } else if (Objects.requireNonNull(node.report()).appliedSlot() < oracle.lastSlotBefore(epoch)) {
      fail("began before earlier entries were applied", node, epoch);
    }
    latest.put(node.machine(), lead);
    lead.every(PERIOD, () -> runOnce(node, lead));
  }

  /** Submits a command for an ended task after every role change, since the epoch may resume. */
  private void onRole(SimNode node) {
    Lead lead = latest.get(node.machine());
    if (lead == null || !lead.isOver()) {
      return;
    }
    ReplicaStatus status = node.status();
    if (status != null && status.epoch() == lead.epoch()) {
      lastSlots.putIfAbsent(lead, status.lastSlot());
    }
    if (!stopped) {
      world.coverage().hit("leader task.command after the end");
      workload
          .submit(CLIENT, lead::submit)
          .thenRun(() -> fail("had a command accepted after it had ended", node, lead.epoch()));
    }
  }

  private void runOnce(SimNode node, Lead lead) {
    long epoch = lead.epoch();
    if (!(node.isLive() && leads(node, epoch))
        && lateRuns.merge(new Term(node.machine(), epoch), 1, Integer::sum) > LATE_RUNS_MAX) {
      fail("keeps running without leadership", node, epoch);
    }
    if (!stopped && !workload.profile().isQuiet()) {
      workload.submit(CLIENT, lead::submit).thenAccept(receipt -> check(node, lead, receipt));
    }
  }

  private void check(SimNode node, Lead lead, Receipt receipt) {
    world.coverage().hit("leader task.command");
    long epoch = lead.epoch();
    Long lastSlot = lastSlots.get(lead);
    Entry later = lastSlot == null ? null : cluster.oracleOf(node, epoch).entry(lastSlot + 1);
    if (receipt.epoch() != epoch) {
      fail("had a command applied in another epoch", node, epoch);
    } else if (later != null && receipt.index() >= later.firstIndex()) {
      fail("had a command logged after it had ended", node, epoch);
    }
  }

  private static boolean leads(SimNode node, long epoch) {
    ReplicaStatus status = node.status();
    return status != null && status.role() == Role.LEADER && status.epoch() == epoch;
  }

  private void fail(String what, SimNode node, long epoch) {
    world.fail("a leader task " + what + " (" + node.machine() + ", epoch " + epoch + ")");
  }

  @Override
  public @Nullable String describePendingWork() {
    SimNode leader = cluster.leader();
    if (leader == null) {
      return null; // The recovery check reports this.
    }
    Lead lead =
        leads.get(new Term(leader.machine(), Objects.requireNonNull(leader.status()).epoch()));
    return lead == null || lead.isOver() ? leader.id() + " does not run its leader task" : null;
  }
}
