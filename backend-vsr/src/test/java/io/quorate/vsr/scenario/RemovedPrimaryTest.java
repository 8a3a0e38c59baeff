// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.workload.KvClient.Pending;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.VsrConfig.Safeguards;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a voter that becomes primary and decides its own removal. */
public final class RemovedPrimaryTest extends VsrTestCluster {
  private static final List<String> ACKNOWLEDGEMENTS = List.of("PrepareOk", "CommitOk");
  private static final VsrConfig LEASES =
      VsrConfig.defaults().with(new Safeguards(true, 0.1, Duration.ofMillis(500), 0, 0));

  private final SimNode first;
  private final SimNode leaving;
  private final SimNode remaining;

  RemovedPrimaryTest() {
    start(LEASES, 3, 7);
    first = primary(0);
    leaving = primary(1);
    remaining = primary(2);
  }

  @Test // Rule: Step down when removed
  public void removedPrimaryServesNoLeaseRead() {
    pinClient(1, first);
    s.await(s.client(3).get(1));
    s.happens("replace " + leaving.id() + " n4");
    SimNode joins = s.cluster().node(NodeId.of("n4"));
    s.until(
        () -> s.count("members.other voters proposed") > 0, TIMEOUT, "n4 is proposed as a voter");
    List<SimNode> newVoters = List.of(first, remaining, joins);

    // Drop the acknowledgements of all but one new voter, so that the next primary obtains a lease
    // before it can commit the membership change.
    for (String kind : ACKNOWLEDGEMENTS) {
      List.of(leaving, remaining, joins).forEach(node -> s.link(node, first).dropKind(kind));
      List.of(first, joins).forEach(node -> s.link(node, leaving).dropKind(kind));
    }
    s.until(leaving::isLeader, TIMEOUT, "the leaving voter leads");
    s.run(Duration.ofMillis(10));
    s.client(3).get(2); // This read redirects the client to the new primary.
    s.run(Duration.ofMillis(100));
    long changes = s.count("note.vsr §7 members");

    for (String kind : ACKNOWLEDGEMENTS) {
      List.of(leaving, remaining, joins).forEach(node -> s.link(node, first).passKind(kind));
      s.link(first, leaving).passKind(kind);
    }
    s.until(() -> s.count("note.vsr §7 members") > changes, TIMEOUT, "it decides its removal");
    s.run(Duration.ofNanos(20_000));
    assertThat(leaving.isLeader()).as("the removed primary leads").isFalse();
    newVoters.forEach(node -> s.cut(leaving, node));
    s.until(first::isLeader, TIMEOUT, "the new voters take over");

    s.await(s.client(1).put(1, 11));
    Pending read = s.client(3).get(1, ReadConsistency.LEASE);
    s.run(Duration.ofMillis(200));
    s.heal();
    s.await(read);

    assertThat(read.value()).as("the value that was read").isEqualTo(11);
    s.check();
  }
}
