// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests disk loss while some replicas have not yet learned of a reconfiguration. */
public final class DiskLossDuringReconfigurationTest extends VsrTestCluster {
  private final SimNode first;
  private final SimNode remaining;
  private final SimNode leaving;

  DiskLossDuringReconfigurationTest() {
    start(3, 7);
    first = primary(0);
    remaining = primary(1);
    leaving = primary(2);
  }

  @Test // Rule: Delay recovery while the configuration may be obsolete
  public void votersWithStaleConfigurationCannotCompleteRecovery() {
    SimNode joining = proposeReplacement();
    for (SimNode aware : List.of(first, joining)) {
      s.cutOneWay(aware, remaining);
      s.cut(aware, leaving);
    }
    s.until(() -> viewOf(first) > view(), TIMEOUT, "the new voters take over");
    s.await(s.client(1).put(1, 11));
    s.until(remaining::isLeader, TIMEOUT, "the old voters begin another view");

    s.pause(joining);
    first.loseDisk();
    healNetwork();
    s.restart(first);
    s.run(TIMEOUT);

    assertWriteSurvives();
  }

  @Test // Rule: Count only responses from current voters
  public void recoveryIgnoresResponseFromRemovedVoter() {
    SimNode joining = proposeReplacement();
    s.isolate(leaving);
    s.until(() -> viewOf(first) > view(), TIMEOUT, "the new voters take over");
    s.await(s.client(1).put(2, 21));
    s.pause(first);
    s.isolate(first);
    s.untilAnotherLeads(TIMEOUT, first);
    s.await(s.client(2).put(1, 11));

    s.pause(joining);
    remaining.loseDisk();
    s.link(remaining, leaving).repair();
    s.link(leaving, remaining).repair();
    s.restart(remaining);
    s.run(Duration.ofMillis(280));
    healNetwork();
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
