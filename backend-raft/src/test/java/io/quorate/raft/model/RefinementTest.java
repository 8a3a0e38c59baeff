// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.model;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.raft.backend.RaftBackend;
import io.quorate.raft.protocol.replication.AppendHandler;
import io.quorate.raft.world.RaftConfigGenerator;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.fixture.RefinementSuite;
import io.quorate.sim.oracle.Traits;
import java.util.List;

/** Checks that the Raft specification allows every step of the simulated replicas. */
final class RefinementTest extends RefinementSuite {

  RefinementTest() {
    super("Raft.tla", 2_000, 2, 500);
  }

  @Override
  protected Simulation simulation() {
    RaftRefinementMapping mapping = new RaftRefinementMapping();
    SimBackend backend =
        new SimBackend(
            "raft",
            random -> withChecker(new RaftBackend(RaftConfigGenerator.generate(random)), mapping),
            Traits.REPAIRED_DISKS, // The simulator requires these traits for membership changes.
            List::of);
    return Simulation.of(backend).faults(FAULTS + ",members");
  }

  @Override
  protected List<BrokenRule> brokenRules() {
    return List.of(
        new BrokenRule(
            named("acknowledge before sync")
                .replace(
                    AppendHandler.class,
                    "log.release(new Outgoing(from, newAppendOk(",
                    "out.send(new Outgoing(from, newAppendOk("),
            "to acknowledge"),
        new BrokenRule(
            named("count the leader's entries before they are durable")
                .replace(
                    "LeaderState",
                    "follower == null ? log.durable()",
                    "follower == null ? log.last()"),
            "to AdvanceCommit"),
        new BrokenRule(
            named("count entries of earlier terms")
                .replace(
                    "LeaderState",
                    "reached <= log.commit() || log.termAt(reached) != log.term()",
                    "reached <= log.commit()"),
            "to AdvanceCommit"),
        new BrokenRule(
            named("vote for shorter logs")
                .replace(
                    "election.LeaderElection",
                    "log.isCandidateUpToDate(lastSlot, lastTerm)",
                    "true"),
            "to OnRequestVote"));
  }
}
