// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.scenario;

import static io.quorate.vsr.scenario.VsrTestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests disk loss while some replicas have not yet learned of a reconfiguration. */
public final class DiskLossDuringReconfigurationTest {
  private final VsrTestCluster cluster = VsrTestCluster.start(3, 7);
  private final Scenario s = cluster.scenario();
  private final SimNode first = cluster.primary(0);
  private final SimNode remaining = cluster.primary(1);
  private final SimNode leaving = cluster.primary(2);

  @Test // Rule: Delay recovery while the configuration may be obsolete
  public void votersWithStaleConfigurationCannotCompleteRecovery() {
    SimNode joining = proposeReplacement();
    for (SimNode aware : List.of(first, joining)) {
      s.cutOneWay(aware, remaining);
      cluster.cut(aware, leaving);
    }
    s.until(
        () -> VsrTestCluster.viewOf(first) > cluster.view(), TIMEOUT, "the new voters take over");
    s.await(s.client(1).put(1, 11));
    s.until(remaining::isLeader, TIMEOUT, "the old voters begin another view");

    s.pause(joining);
    first.loseDisk();
    cluster.healNetwork();
    s.restart(first);
    s.run(TIMEOUT);

    assertWriteSurvives();
  }

  @Test // Rule: Count only responses from current voters
  public void recoveryIgnoresResponseFromRemovedVoter() {
    SimNode joining = proposeReplacement();
    s.isolate(leaving);
    s.until(
        () -> VsrTestCluster.viewOf(first) > cluster.view(), TIMEOUT, "the new voters take over");
    s.await(s.client(1).put(2, 21));
    s.pause(first);
    s.isolate(first);
    s.untilAnotherLeads(TIMEOUT, first);
    s.await(s.client(2).put(1, 11));

    s.pause(joining);
    remaining.loseDisk();
    cluster.link(remaining, leaving).mend();
    cluster.link(leaving, remaining).mend();
    s.restart(remaining);
    s.run(Duration.ofMillis(280));
    cluster.healNetwork();
    s.isolate(joining);
    s.isolate(leaving);
    s.resume(first);
    s.run(TIMEOUT);

    assertWriteSurvives();
  }

  @Test // Rule: Delay recovery while the configuration may be obsolete
  void recoveryDoesNotDeadlockOnPendingReconfiguration() {
    remaining.loseDisk();
    s.happens("remove " + leaving.id());
    s.until(() -> s.count("members.other voters proposed") > 0, TIMEOUT, "two voters are proposed");

    s.restart(remaining);
    s.await(s.client(1).put(1, 11));
    assertThat(Objects.requireNonNull(remaining.status()).role()).isEqualTo(Role.FOLLOWER);
    s.check();
  }

  private void assertWriteSurvives() {
    Pending read = s.client(3).get(1);
    s.run(TIMEOUT);
    s.heal();
    s.await(read);
    assertThat(read.value()).as("the value that was read").isEqualTo(11);
    s.check();
  }

  /** Runs until the op that replaces a voter has reached all replicas. */
  private SimNode proposeReplacement() {
    s.happens("replace " + leaving.id() + " n4");
    SimNode joining = s.cluster().node(NodeId.of("n4"));
    s.until(
        () -> s.count("members.other voters proposed") > 0, TIMEOUT, "n4 is proposed as a voter");
    return joining;
  }
}
