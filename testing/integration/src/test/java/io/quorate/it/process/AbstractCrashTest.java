// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Base class for tests that kill the leader under load and check that no acknowledged command is
 * lost or applied twice. The simulator checks how long a failover takes ({@code BackendContract}).
 */
@Tag("full")
abstract class AbstractCrashTest extends AbstractMultiProcessTest {
  @Test
  void loadSurvivesLeaderCrash() throws IOException {
    CrashScenarios.killLeader(group, "a-", 10_000);
  }

  @Test
  @Tag("slow")
  void largeLoadSurvivesLeaderCrash() throws IOException {
    CrashScenarios.killLeader(group, "big-", 100_000);
  }

  /**
   * Terminates the leader under load, and returns the reasons for the other replicas' role changes.
   */
  final String terminateLeader() {
    IncrementLoad increments = new IncrementLoad(client, "d");
    increments.awaitMore(200);
    String leader = group.awaitLeader();

    long terminatedMillis = System.currentTimeMillis();
    group.process(leader).terminate();
    int code = group.process(leader).awaitExit();
    String next = group.awaitLeader();
    String reasons = electionReasonsSince(terminatedMillis, leader);
    increments.awaitMore(200);
    increments.stopAndVerify();

    assertThat(code).as(group.process(leader).output()).isZero();
    assertThat(group.process(leader).out()).endsWith(leader + " has stopped\n");
    assertThat(next).isNotEqualTo(leader);

    return reasons;
  }

  /** Reads the role histories, because the first successor may already have been replaced. */
  private String electionReasonsSince(long wallMillis, String stopped) {
    return group.nodes().stream()
        .filter(node -> !node.equals(stopped))
        .flatMap(
            node -> Await.value(client.report(NodeId.of(node), Await.TIMEOUT)).roles().stream())
        .filter(moment -> moment.wallMillis() >= wallMillis)
        .map(moment -> moment.change().reason())
        .collect(Collectors.joining("; "));
  }
}
