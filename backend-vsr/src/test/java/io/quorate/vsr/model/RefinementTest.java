// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.model;

import static io.quorate.sim.mutant.SourceMutant.named;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.fixture.RefinementSuite;
import io.quorate.vsr.backend.VsrBackend;
import io.quorate.vsr.world.VsrConfigGenerator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the VSR specification allows every step of the simulated replicas. */
final class RefinementTest extends RefinementSuite {

  RefinementTest() {
    super("Vsr.tla", 2_000, 2, 150);
  }

  @Override
  protected Simulation simulation() {
    VsrRefinementMapping mapping = new VsrRefinementMapping();
    SimBackend backend =
        SimBackend.of(
            "vsr",
            random -> withChecker(new VsrBackend(VsrConfigGenerator.generate(random)), mapping));
    return Simulation.of(backend).faults(FAULTS);
  }

  /** A backup restarts during a view change, and sends DoViewChange with a lower commit-number. */
  @Test
  @Tag("full")
  void specificationAllowsCommitNumberOfEarlierDoViewChange() {
    assertThat(apply(1063)).isNull();
  }

  @Override
  protected List<BrokenRule> brokenRules() {
    return List.of(
        new BrokenRule(
            named("choose the log by length")
                .replace(
                    "LogSelector",
                    "if (change.lastNormalView() == latest) {",
                    "if (change.lastNormalView() <= latest) {")
                .replace(
                    "LogSelector",
                    "end < longest.base() || longest.viewAt(end) == change.log().lastView(),",
                    "true,"),
            "to Choose"),
        new BrokenRule(
            named("acknowledge before sync")
                .replace(
                    "EntryLog",
                    "out.persist(write, released);",
                    "out.persist(write, List.of());\n    released.forEach(out::send);"),
            "to "),
        new BrokenRule(
            named("commit before a quorum")
                .replace(
                    "Primary",
                    "long reached = group.quorumValue(peers::match);",
                    "long reached = log.durable();"),
            "to AdvanceCommit"),
        new BrokenRule(
            named("resume as primary after a restart")
                .replace(
                    "ViewChange",
                    "stepDown(\"restarted as the primary of view \" + log.view(), now, out);",
                    "collector.chosen = true; state.transitionTo(ViewStatus.VIEW_CHANGE, null,"
                        + " \"\"); reportRole(out);")
                .replace("DoViewChangeCollector", "private boolean chosen;", "boolean chosen;"),
            "to OnPrepare")); // The model has no primary in view 0.
  }
}
