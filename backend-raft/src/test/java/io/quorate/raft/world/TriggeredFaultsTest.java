// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimResult;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.trace.TraceLine;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests faults that are triggered by events, and faults that affect a single message. */
class TriggeredFaultsTest {
  private static final String BASE_SCRIPT = "seed 7\ntime 2s\nclients 1\n";

  private static List<TraceLine> runAndTrace(String faults) {
    SimResult result =
        Simulation.of(RaftWorlds.swarm()).capture().run(SimScript.parse(BASE_SCRIPT + faults));
    assertThat(result.failure()).isNull();
    return result.trace();
  }

  private static TraceLine findFirst(List<TraceLine> trace, TraceKind kind, String prefix) {
    return trace.stream()
        .filter(line -> line.kind() == kind && line.what().toString().startsWith(prefix))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void triggersWhenLeaderIsElected() {
    List<TraceLine> trace = runAndTrace("when somebody leads crash leader for 500ms");
    TraceLine leads = findFirst(trace, TraceKind.ROLE, "LEADER");
    TraceLine crash = findFirst(trace, TraceKind.LIFE, "crash");
    assertThat(crash.at()).isEqualTo(leads.at());
    assertThat(crash.nanos()).isEqualTo(leads.nanos());
  }

  @Test
  void anotherLeaderTriggerSkipsPreviousLeader() {
    List<TraceLine> trace =
        runAndTrace(
            "at 1s crash leader for 500ms\nwhen another leads after 900ms crash leader for 9ms");
    List<String> crashed =
        trace.stream()
            .filter(line -> line.kind() == TraceKind.LIFE)
            .filter(line -> line.what().toString().startsWith("crash"))
            .map(TraceLine::at)
            .toList();
    assertThat(crashed).hasSize(2).doesNotHaveDuplicates();
  }

  @Test
  void triggersOnCommitAfterGivenTime() {
    List<TraceLine> trace = runAndTrace("when an entry is committed after 1s isolate n1 for 9ms");
    TraceLine fault = findFirst(trace, TraceKind.FAULT, "when");
    assertThat(fault.nanos()).isGreaterThan(1_000_000_000L);
    assertThat(trace)
        .anyMatch(line -> line.kind() == TraceKind.COMMIT && line.nanos() == fault.nanos());
  }

  @Test
  void triggersOnMessage() {
    List<TraceLine> trace = runAndTrace("when somebody sends RequestVote crash n1 for 100ms");
    assertThat(findFirst(trace, TraceKind.FAULT, "when").nanos())
        .isEqualTo(findFirst(trace, TraceKind.SEND, "RequestVote").nanos());
  }

  @Test
  void ignoresTriggerForOtherProtocol() {
    assertThat(runAndTrace("when vsr somebody leads crash leader"))
        .noneMatch(
            line -> line.kind() == TraceKind.FAULT && line.what().toString().startsWith("when"));
  }

  @Test
  void dropsExactlyOneMessage() {
    List<TraceLine> calm = runAndTrace("");
    List<TraceLine> sent =
        calm.stream()
            .filter(line -> line.kind() == TraceKind.SEND && line.nanos() > 1_000_000_000L)
            .toList();
    TraceLine victim = sent.get(10);
    String link = victim.at() + " " + victim.peer();
    List<TraceLine> trace = runAndTrace("at " + victim.nanos() + "ns drop " + link);
    assertThat(trace.stream().filter(line -> line.kind() == TraceKind.DROP))
        .singleElement()
        .returns(victim.nanos(), TraceLine::nanos)
        .returns(victim.what().toString(), line -> line.what().toString());
  }

  @Test
  void delaysAndReordersOneMessage() {
    List<TraceLine> calm = runAndTrace("");
    TraceLine victim =
        calm.stream()
            .filter(line -> line.kind() == TraceKind.SEND && line.nanos() > 1_000_000_000L)
            .findFirst()
            .orElseThrow();
    List<TraceLine> trace =
        runAndTrace(
            "at " + victim.nanos() + "ns delay " + victim.at() + " " + victim.peer() + " for 80ms");
    assertThat(trace)
        .anyMatch(line ->
            line.kind() == TraceKind.DELIVER
                && line.at().equals(victim.peer())
                && line.what().toString().equals(victim.what().toString())
                && line.nanos() > victim.nanos() + 80_000_000L);
  }

  @Test
  void dropKindDropsOnlyThatMessage() {
    assertThat(runAndTrace("at 1s drop-kind AppendEntries for 200ms"))
        .filteredOn(line -> line.kind() == TraceKind.DROP)
        .isNotEmpty()
        .allMatch(line -> line.what().toString().startsWith("AppendEntries("));
  }
}
