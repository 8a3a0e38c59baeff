// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.model;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.paxos.backend.PaxosBackend;
import io.quorate.paxos.world.PaxosConfigGenerator;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.fixture.RefinementSuite;
import io.quorate.sim.oracle.Traits;
import java.util.List;

/** Checks that the Paxos specification allows every step of the simulated replicas. */
final class RefinementTest extends RefinementSuite {

  RefinementTest() {
    super("Paxos.tla", 2_000, 1, 500);
  }

  @Override
  protected Simulation simulation() {
    PaxosRefinementMapping mapping = new PaxosRefinementMapping();
    SimBackend backend =
        new SimBackend(
            "paxos",
            random -> withChecker(new PaxosBackend(PaxosConfigGenerator.generate(random)), mapping),
            new Traits(false, true, false, true, false),
            List::of);
    return Simulation.of(backend).faults(FAULTS);
  }

  @Override
  protected List<BrokenRule> brokenRules() {
    return List.of(
        new BrokenRule(
            named("send Accepted before fsync")
                .replace(
                    "Acceptor",
                    "log.release(new Outgoing(from, newAccepted(message.ballot(), 0)));",
                    "out.send(new Outgoing(from, newAccepted(message.ballot(), 0)));"),
            "to acknowledge"),
        new BrokenRule(
            named("propose the value from the lowest ballot")
                .replace(
                    "Proposer",
                    "one.in() >= other.in() ? one : other",
                    "one.in() <= other.in() ? one : other"),
            "to Take"),
        new BrokenRule(
            named("count the leader's entries before they are durable")
                .replace("FollowerTracker", "node.equals(self) ? log.durable() : 0", "log.last()"),
            "to Count"));
  }
}
