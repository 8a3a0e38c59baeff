// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Member;
import io.quorate.core.group.Part;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.ServingReport;
import io.quorate.core.protocol.ServingState;
import io.quorate.core.protocol.ServingView;
import io.quorate.core.runtime.shared.SharedState;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which replicas can serve, and hands over leadership if this one cannot.
 *
 * <p>A follower reports to the leader while it cannot serve or is joining. A leader that cannot
 * serve reports to the voters, and hands over to one that replies that it can. Leadership therefore
 * stays where it is if no replica can serve. Reports are repeated and expire, so a lost one does no
 * lasting harm. Rule: Prefer a leader that can serve.
 *
 * <p>Confined to the replica loop.
 */
final class ServingMonitor {
  private static final long REPORT_INTERVAL_NANOS = 250_000_000;
  private static final long REPORT_LIFETIME_NANOS = 2_000_000_000;
  private static final long HANDOVER_INTERVAL_NANOS = 1_000_000_000;

  private final NodeId self;
  private final Supplier<ServingState> state;
  private final SharedState shared;

  private final Map<NodeId, ServingReport> reports = new TreeMap<>();
  private final Map<NodeId, Long> expiryNanos = new TreeMap<>();

  private ServingState ownState = ServingState.SERVING;
  private boolean joining;
  private long reportedSlot;
  private @Nullable NodeId reportedLeader;
  private long nextReportNanos = Long.MIN_VALUE;
  private long nextHandoverNanos = Long.MIN_VALUE;

  ServingMonitor(SharedState shared, Supplier<ServingState> state) {
    this.shared = shared;
    this.self = shared.seat.self();
    this.state = state;
  }

  /** Sends the reports that are due. Returns the time at which this method must be called again. */
  long turn(ReplicaCore core, RoleChange role, long nowNanos) {
    ServingState current = state.get();
    boolean changed = current != ownState;
    ownState = current;
    Member member = shared.group.latest().member(self);
    joining = member != null && member.part() == Part.JOINING;
    boolean repeats = current != ServingState.SERVING || joining;
    boolean due =
        nowNanos >= nextReportNanos
            || !Objects.equals(role.leader(), reportedLeader)
            || (joining && ownReport(core).slot() != reportedSlot);
    if (changed || (repeats && due)) {
      nextReportNanos = nowNanos + REPORT_INTERVAL_NANOS;
      reportedLeader = role.leader();
      report(core, role, nowNanos);
    }
    return Math.min(expire(core, nowNanos), repeats ? nextReportNanos : Long.MAX_VALUE);
  }

  /** Returns true if the leader waits for this replica to apply entries, in order to promote it. */
  boolean isJoining() {
    return joining;
  }

  private void report(ReplicaCore core, RoleChange role, long nowNanos) {
    ServingReport report = ownReport(core);
    reportedSlot = report.slot();
    record(self, report, core, nowNanos);
    NodeId leader = role.leader();
    if (role.role() == Role.LEADER) {
      shared.group.latest().voters().forEach(voter -> send(voter, report));
    } else if (leader != null) {
      send(leader, report);
    }
  }

  private ServingReport ownReport(ReplicaCore core) {
    return new ServingReport(
        ownState, Math.min(shared.progress.appliedSlot(), core.status().durableSlot()));
  }

  private void send(NodeId to, ServingReport report) {
    if (!to.equals(self)) {
      shared.transport.send(to, List.of(report));
    }
  }

  void receive(NodeId from, ServingReport report, ReplicaCore core, Now now, OutputDispatcher out) {
    record(from, report, core, now.monotonicNanos());
    RoleChange role = out.role();
    if (role.role() == Role.LEADER) {
      handOverIfBetter(from, report, core, now, out);
    } else if (from.equals(role.leader())
        && report.state() != ServingState.SERVING
        && ownState == ServingState.SERVING) {
      send(from, ownReport(core));
    }
  }

  private void handOverIfBetter(
      NodeId follower, ServingReport report, ReplicaCore core, Now now, OutputDispatcher out) {
    // A follower that lags is skipped, because a transfer to it could time out again and again.
    if (ownState != ServingState.SERVING
        && now.monotonicNanos() >= nextHandoverNanos
        && shared.group.latest().staysVoter(follower)
        && report.servesAt(core.status().commitSlot())) {
      nextHandoverNanos = now.monotonicNanos() + HANDOVER_INTERVAL_NANOS;
      core.step(out.calls.transferLeadership(follower), now, out);
    }
  }

  private void record(NodeId node, ServingReport report, ReplicaCore core, long nowNanos) {
    reports.put(node, report);
    expiryNanos.put(node, nowNanos + REPORT_LIFETIME_NANOS);
    core.onServingChanged(new ServingView(reports));
  }

  /** Drops the reports that were not renewed, and returns the time at which the next expires. */
  private long expire(ReplicaCore core, long nowNanos) {
    if (reports.isEmpty()) {
      return Long.MAX_VALUE;
    }
    if (expiryNanos.values().removeIf(expiry -> expiry <= nowNanos)) {
      reports.keySet().retainAll(expiryNanos.keySet());
      core.onServingChanged(new ServingView(reports));
    }
    return expiryNanos.values().stream().min(Long::compare).orElse(Long.MAX_VALUE);
  }
}
