// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.core.group.Configuration;
import io.quorate.core.group.MembershipChangeRules;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.workload.IdleSessionClient;
import io.quorate.sim.workload.SimWorkload;
import io.quorate.sim.world.Participant;
import io.quorate.sim.world.Violation;
import io.quorate.sim.world.World;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Checks that the group serves every client and converges after all faults have ended. */
final class RecoveryCheck {
  private static final long RESPONSE_TIMEOUT_NANOS = 20_000_000_000L;

  /**
   * How long to wait for an abandoned session to expire. The timeout is generous because a leader
   * postpones session expiry after it has been paused.
   */
  private static final long SESSION_EXPIRY_TIMEOUT_NANOS = 90_000_000_000L;

  private final World world;
  private final SimCluster cluster;
  private final SimWorkload workload;
  private final Participant extension;

  RecoveryCheck(SimRun run) {
    world = run.world;
    cluster = run.cluster;
    workload = run.workload;
    extension = run.extensions;
  }

  /** Runs the simulation until the group has recovered, or fails it after the timeout. */
  void run(long timeoutNanos) {
    workload.stop();
    workload.startLivenessCheck();
    long until = world.now() + timeoutNanos;
    boolean recovered =
        world.runUntil(
            () ->
                workload.hasRecovered()
                    && workload.inFlight() == 0
                    && workload.describePendingWork() == null
                    && convergenceProblem() == null
                    && extension.describePendingWork() == null,
            until);
    if (!recovered) {
      String what = convergenceProblem();
      if (!workload.hasRecovered()) {
        what = "a client cannot commit a command" + (what == null ? "" : "; " + what);
      } else if (workload.inFlight() > 0) {
        what = workload.inFlight() + " client requests got no response";
      } else if (workload.describePendingWork() != null) {
        what = workload.describePendingWork();
      }
      String pending = extension.describePendingWork();
      if (pending != null) {
        what = what == null ? pending : pending + "; " + what;
      }
      traceHealth(cluster);
      world.fail(
          Violation.Kind.NO_PROGRESS,
          "no recovery within " + timeoutNanos / 1_000_000_000 + " s: " + what + describeHalts());
      return;
    }
    // A replica must eventually respond to every call. Check only the calls received so far,
    // because clients keep sending keep-alives.
    long cutoffNanos = world.now();
    world.runUntil(
        () -> cluster.oldestOpenCallNanos() > cutoffNanos, cutoffNanos + RESPONSE_TIMEOUT_NANOS);
    long oldest = cluster.oldestOpenCallNanos();
    if (oldest <= cutoffNanos) {
      world.fail(
          Violation.Kind.NO_PROGRESS,
          "a replica never responded to a request that it received at "
              + oldest / 1_000_000
              + " ms");
      return;
    }
    IdleSessionClient dead = new IdleSessionClient(world, cluster, Duration.ofSeconds(1));
    if (!world.runUntil(dead::isExpired, world.now() + SESSION_EXPIRY_TIMEOUT_NANOS)) {
      world.fail(
          Violation.Kind.NO_PROGRESS,
          "consensus time is not advancing: an abandoned client session never expired");
      return;
    }
    checkTimersFire();
    if (world.failure() == null
        && hasPendingMembershipChange()
        && !world.runUntil(
            () -> !hasPendingMembershipChange(), world.now() + RESPONSE_TIMEOUT_NANOS)) {
      world.fail(
          Violation.Kind.NO_PROGRESS,
          "a membership change never completed: " + cluster.oracle().members());
    }
  }

  /** Ends the trace of a run without progress with what an operator would see. */
  static void traceHealth(SimCluster cluster) {
    for (SimNode node : cluster.nodes()) {
      ReplicaReport report = node.report();
      if (report != null && cluster.world().failure() == null) {
        node.trace("health: " + report.health());
      }
    }
  }

  private String describeHalts() {
    StringBuilder text = new StringBuilder();
    for (SimNode node : cluster.nodes()) {
      if (node.haltReason() != null) {
        text.append("; ").append(node.id()).append(" halted: ").append(node.haltReason());
      }
    }
    return text.toString();
  }

  /** Returns true if a membership change is incomplete although all members are running. */
  private boolean hasPendingMembershipChange() {
    Configuration members = cluster.oracle().members();
    return cluster.bucket() == null
        && !cluster.isOperated()
        && members != null
        && members.members().stream().allMatch(member -> cluster.node(member.node()).isLive())
        && !MembershipChangeRules.steps(members).getLast().equals(members);
  }

  /** Checks that every timer that is due at the current consensus time eventually fires. */
  private void checkTimersFire() {
    long timeNanos = cluster.oracle().lastTimeNanos();
    world.runUntil(
        () -> workload.describeOverdueTimer(timeNanos) == null,
        world.now() + RESPONSE_TIMEOUT_NANOS);
    String late = workload.describeOverdueTimer(timeNanos);
    if (late != null) {
      world.fail(Violation.Kind.NO_PROGRESS, late);
    }
  }

  /**
   * Returns true if the replica followed a backend switch after it had been removed. A replica that
   * switches from the S3 backend has no record of its membership, so it waits to be added like a
   * new replica.
   */
  private static boolean switchedAsNonMember(SimNode node) {
    var membership = node.membership();
    return node.generation() > 0 && membership != null && !membership.isMember();
  }

  /** Describes why the live replicas have not converged, or returns null if they have. */
  private @Nullable String convergenceProblem() {
    SimNode leader = cluster.leader();
    if (leader == null) {
      return "there is no leader";
    }
    for (SimNode node : cluster.nodes()) {
      if (node.isDead() || node.isGone()) {
        continue;
      }
      if (cluster.oracle().isRemoved(node.id())
          && node.isInitialMember()
          && !node.hasForgotten()
          && !switchedAsNonMember(node)) {
        return node.id() + " was removed from the group, but is still running";
      }
      if (cluster.oracle().isRemoved(node.id()) || !(node.isInitialMember() || isKnown(node))) {
        continue; // The replica was removed or has not been added yet.
      }
      Configuration known = cluster.oracle().configurationOf(leader.machine());
      if (cluster.bucket() != null && (known == null || !known.has(node.id()))) {
        return leader.id()
            + " does not list "
            + node.id()
            + " as a member; its configuration is "
            + known;
      }
      ReplicaStatus status = node.status();
      if (!node.isLive() || status == null) {
        return node.id() + " is not running";
      }
      if (cluster.deployments().isSuspended(node)) {
        return node.id() + " is still suspended";
      }
      if (!leader.id().equals(status.leader())) {
        return node.id()
            + " does not follow "
            + leader.id()
            + "; it reports the leader as "
            + status.leader();
      }
      if (workload.stateIndex(node) != workload.stateIndex(leader)) {
        return node.id()
            + " is at index "
            + workload.stateIndex(node)
            + ", but the leader "
            + leader.id()
            + " is at index "
            + workload.stateIndex(leader);
      }
      if (workload.stateDigest(node) != workload.stateDigest(leader)) {
        world.fail(
            "states differ: "
                + node.id()
                + " does not have the same state digest as the leader "
                + leader.id());
        return "states differ";
      }
    }
    return null;
  }

  private boolean isKnown(SimNode node) {
    Configuration members = cluster.oracle().members();
    return cluster.bucket() != null || (members != null && members.has(node.id()));
  }
}
