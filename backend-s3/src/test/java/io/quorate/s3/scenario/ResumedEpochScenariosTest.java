// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Lead;
import io.quorate.core.client.ClientOptions;
import io.quorate.s3.S3Config;
import io.quorate.s3.world.S3SimBackends;
import io.quorate.sim.SimResult;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimClients;
import io.quorate.sim.cluster.SimLeaderTasks;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scenarios in which a leader resumes its epoch after an outage, because no probe succeeds. */
@Tag("full")
public final class ResumedEpochScenariosTest {
  private final List<Lead> leads = new ArrayList<>();

  @Test
  void aRetriedCommandOfAnEndedTaskIsRejected() {
    String script =
        """
        time 30s
        nodes 1
        clients 0
        features leader-tasks
        at 2s store-outage for 11s
        at 3s store-slow probe/ by 3s for 30s
        """;

    SimResult result = Simulation.of("s3").run(SimScript.parse(script));

    assertThat(result.failure()).as(result::report).isNull();
    assertThat(result.coverage()).containsKey("leader task.command after the end");
  }

  @Test
  void anEndedTaskCannotSubmit() {
    Scenario s = startWithTask();
    stall(s);

    assertThat(leads.getFirst().submit(new byte[1]))
        .as("the command of an ended task")
        .isCompletedExceptionally();
  }

  @Test
  void aTaskWaitsForANewEpochIfTheStoreReturnsFull() {
    Scenario s = startWithTask();
    stall(s);
    s.bucket().faults().fill();
    s.bucket().faults().outageEnds();
    s.run(Duration.ofSeconds(15));
    assertThat(s.cluster().leader()).isNotNull();
    s.heal();
    s.run(Duration.ofSeconds(15));

    assertThat(leads).map(Lead::epoch).as("epochs of the leader tasks").containsExactly(2L, 3L);
  }

  @Test
  void aSnapshotFromTheOutageIsUploaded() {
    Scenario s = startWithTask();
    SimNode only = s.leader();
    s.puts(1, 3, 0);
    stall(s);
    s.happens("snapshot " + only.id());
    s.run(Duration.ofSeconds(1));
    s.bucket().hold(sent -> sent.key().contains("/probe/"), 1_000);
    s.bucket().faults().outageEnds();
    s.run(Duration.ofSeconds(20));

    assertThat(s.bucket().objects().keySet())
        .as("the uploaded snapshot")
        .anyMatch(key -> key.contains("/snap/"));
    assertThat(s.cluster().oracle().leaders().lastKey()).isEqualTo(2);
  }

  private Scenario startWithTask() {
    Scenario s = Scenario.of(S3SimBackends.with(S3Config.defaults())).nodes(1).start();
    SimNode only = s.leader();
    s.crash(only);
    SimLeaderTasks.install(
        s.cluster(),
        node -> SimClients.embedded(s.cluster(), node, ClientOptions.DEFAULT),
        (node, lead) -> leads.add(lead),
        node -> {});
    s.restart(only);
    s.run(Duration.ofSeconds(10));
    return s;
  }

  private static void stall(Scenario s) {
    s.bucket().faults().outageBegins();
    s.run(Duration.ofSeconds(30));
    assertThat(s.cluster().leader()).isNull();
  }
}
