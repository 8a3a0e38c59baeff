// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import static java.util.Objects.requireNonNull;

import io.quorate.api.NodeId;
import io.quorate.core.identity.Membership;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.port.SmallFile;
import io.quorate.core.verify.ResultHashCheckpoint;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.trace.TraceKind;

/**
 * Deploys and rolls back code that changes only results. No replica may count as diverged. Only one
 * of at least three replicas gets that code, because a changed replay needs a majority to confirm
 * it.
 */
final class RewordedResultsExtension extends SimulationExtension {
  private static final String REPLAY_DIFFERS = "replaying the log produced different results";

  private final SimNode node;
  private boolean reworded;
  private boolean mayHaveLoggedAlone;

  RewordedResultsExtension(SimRun run) {
    super(run, "reworded");
    node = random.pick(cluster.nodes());
    reworded = random.coin() || cluster.isOperated();
    // An operator may leave one S3 replica alone, whose successors would need "admin accept".
    boolean applies =
        cluster.machines().size() >= 3
            && !(cluster.isOperated() && (cluster.bucket() != null || plan.has(SimFeature.SWITCH)));
    workload.profile().rewordResults(id -> applies && reworded && id.equals(node.machine()));
    if (applies) {
      cluster.oracle().allowDifferentSnapshots(); // The session table contains results.
      cluster.deployments().tolerateSuspensions(this::isDispute);
    }
    // With an operator, the code stays: no majority may be left to confirm a changed replay.
    if (applies && !cluster.isOperated()) {
      // A replica halts if its peers do not confirm a changed replay in time, and is restarted.
      cluster.settings().tolerateHalts(this::isChangedReplay);
      watchMembers();
      repeat(() -> random.logBetween(2_000_000_000, 30_000_000_000L), this::deploy);
    }
  }

  private boolean isChangedReplay(NodeId id, String reason) {
    return (id.equals(node.id()) || mayHaveLoggedAlone) && reason.contains(REPLAY_DIFFERS);
  }

  /**
   * Until the states have been compared, no replica can distinguish a rewording from a divergence.
   */
  private boolean isDispute(NodeId id, String reason) {
    return (!cluster.isOperated() && isChangedReplay(id, reason))
        || (reason.contains("no majority agrees")
            && (id.equals(node.id()) || reason.contains("computed by " + node.id() + ",")));
  }

  private void deploy() {
    countMismatches();
    reworded = !reworded;
    world.trace(TraceKind.FAULT, node.id().value(), "gets code with other results", 0);
    node.shutDown(node::start);
  }

  /**
   * The only member of an S3 group logs its results when it shuts down. Members that join later
   * cannot rule out that they are a changed program that replays the log of the original one.
   */
  private void watchMembers() {
    Membership known = node.membership();
    mayHaveLoggedAlone |=
        cluster.objectStore() != null
            && known != null
            && known.configuration().voters().size() == 1
            && node.isLeader();
    cluster.nodes().forEach(this::acceptIfUnconfirmable);
    world.after(50_000_000, this::watchMembers);
  }

  /** Runs "admin accept", as the manual prescribes if no replica is left to confirm a replay. */
  private void acceptIfUnconfirmable(SimNode halted) {
    String reason = halted.haltReason();
    if (reason != null
        && reason.contains(REPLAY_DIFFERS)
        && (node.isGone()
            || cluster.nodes().stream()
                .allMatch(each -> each.equals(halted) || each.isGone() || each.isDead()))) {
      SmallFile file = halted.disk().results();
      var saved = requireNonNull(ResultHashCheckpoint.decode(requireNonNull(file.read())));
      file.replace(saved.acceptingAll().encode());
      world.coverage().hit("reworded.accepted");
    }
  }

  private void countMismatches() {
    ReplicaReport report = node.report();
    if (report != null && report.counters().getOrDefault("result_mismatches", 0L) > 0) {
      world.coverage().hit("reworded.states equal");
    }
  }

  @Override
  public void stop() {
    super.stop();
    countMismatches();
  }
}
