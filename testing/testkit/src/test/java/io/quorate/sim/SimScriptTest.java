// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests parsing and formatting of scenario scripts, including error messages. */
final class SimScriptTest {
  private static final String FULL_SCRIPT =
      """
      # a comment
      seed 7
      time 2500ms
      base swarm # random options
      network calm
      nodes 3
      clients 2
      at 1s isolate leader for 300ms
      at 2s cut c2 n3 for 100ms
      """;

  @Test
  void fullScriptRoundTrips() {
    SimPlan plan = SimScript.parse(FULL_SCRIPT);

    assertThat(plan.seed()).isEqualTo(7);
    assertThat(plan.timeNanos()).isEqualTo(2_500_000_000L);
    assertThat(plan.cluster().nodes()).isEqualTo(3);
    assertThat(plan.workload().clients()).isEqualTo(2);
    assertThat(plan.hasCalmNetwork()).isTrue();
    assertThat(plan.faults()).hasSize(2);
    assertThat(SimScript.parse(SimScript.text(plan))).isEqualTo(plan);
  }

  @Test
  void quorumStormAndDriftRoundTrip() {
    SimPlan plan =
        SimScript.parse(
            "nodes 5\nquorum 2\nat 1s election-storm by 7 for 3s\nat 2s drift n1 by -4975");

    assertThat(plan.quorum()).isEqualTo(2);
    assertThat(plan.faults()).extracting(fault -> fault.amount()).containsExactly(7L, -4975L);
    assertThat(SimScript.parse(SimScript.text(plan))).isEqualTo(plan);
  }

  @Test
  void rejectsInvalidQuorumOrDrift() {
    assertThatThrownBy(() -> SimScript.parse("quorum 4\nnodes 3"))
        .hasMessage("line 1: quorum must be at most the number of nodes, 3, was 4");
    assertThatThrownBy(() -> SimScript.parse("at 1s drift n1 by -1000000"))
        .hasMessageContaining("the drift must be between -250000 and 250000");
  }

  @Test
  void ignoresCaseWhitespaceAndUnitSpelling() {
    String written =
        """
        Seed 7\r
        TIME\t2500 MS\r
        base Swarm\r
        Network calm
        nodes\u00A03
        clients 2
        AT 1 s Isolate LEADER For 0.3 seconds
        at 2 sec cut C2 N3 for 100 ms
        """;

    assertThat(SimScript.parse(written)).isEqualTo(SimScript.parse(FULL_SCRIPT));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "when n2 leads crash n2 for 1s",
        "when raft another leads after 2s isolate leader",
        "when an entry is committed partition n1+n2 for 300ms",
        "when vsr n3 commits crash n3",
        "when paxos somebody sends Prepare cut n1 n2",
        "at 2001234567ns drop n1 n2",
        "at 2s drop n1 n2 by 3",
        "at 2s paxos crash n1",
        "at 2s write 7",
        "at 2s store-deny /log/ for 1s",
        "when another leads read",
        "at 2s s3 store-lose-answer",
        "at 2s delay n1 n2 for 30ms",
      })
  void faultRoundTrips(String line) {
    SimPlan plan = SimScript.parse(line);

    assertThat(plan.faults()).hasSize(1).first().hasToString(line);
    assertThat(SimScript.parse(SimScript.text(plan))).isEqualTo(plan);
  }

  @Test
  void explicitSeedAndTimeOverrideScript() {
    SimPlan plan =
        SimScript.parse(FULL_SCRIPT, OptionalLong.of(8), OptionalLong.of(5_000_000_000L));

    assertThat(plan)
        .isEqualTo(
            SimScript.parse(FULL_SCRIPT.replace("seed 7", "seed 8").replace("2500ms", "5s")));
  }

  @Test
  void storeFaultsTargetRequestsInsteadOfNodes() {
    String script =
        """
        seed 1
        time 10s
        base store:none
        nodes 3
        clients 2
        at 2s store-hold create by 3 for 5s
        at 3s store-slow /log/ by 300ms for 4s
        """;
    SimPlan plan = SimScript.parse(script);

    assertThat(plan.faults()).hasSize(2);
    assertThat(SimScript.parse(SimScript.text(plan))).isEqualTo(plan);
  }

  @Test
  void omittedSettingsUseDefaults() {
    SimPlan plan = SimScript.parse("at 1s crash n1 for 500ms\n");

    assertThat(plan.base()).isEqualTo("calm");
    assertThat(plan.cluster().nodes()).isEqualTo(3);
    assertThat(plan.timeNanos()).isEqualTo(20_000_000_000L);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "seed many         | line 2: seed must be a whole number, was \"many\"",
        "time 5 | line 2: \"5\" is not a valid duration; use a value such as 2s, 1.5s or 300ms",
        "time 0s | line 2: time must be positive, was \"0s\"",
        "base rain         | line 2: fault family \"rain\" is unknown",
        "network wild | line 2: network must be \"calm\" or \"distant\", was \"wild\"",
        "nodes none        | line 2: nodes must be a number from 1 to 9, was \"none\"",
        "nodes 10          | line 2: nodes must be a number from 1 to 9, was \"10\"",
        "clients -1        | line 2: clients must be a number from 0 to 100, was \"-1\"",
        "weather fine | line 2: \"weather\" is not a valid keyword; use seed, time, base",
        "at noon rain | line 2: \"rain\" in \"at noon rain\" is not a known fault",
        "at noon crash n1 | line 2: \"noon\" is not a valid duration",
        "at 1s crash n4 | line 2: \"n4\" is not a valid target; use leader, follower, n1 to n3",
        "at 1s snapshot | line 2: snapshot takes 1 target(s), but got 0",
        "at 1s increment n1 | line 2: increment takes 0 target(s), but got 1",
        "at 1s increment-at c1 | line 2: increment-at applies only to replicas",
        "at 1s crash | line 2: crash takes 1 target(s), but got 0",
        "when crash n1 | line 2: \"when crash n1\" has no valid trigger",
        "when n2 sleeps crash n2 | line 2: \"when n2 sleeps crash n2\" has no valid trigger",
        "when n2 leads | line 2: \"when n2 leads\" is malformed; expected: when n2 leads [after"
            + " TIME] FAULT",
        "when n4 leads crash n1 | line 2: the trigger refers to unknown node n4; use n1 to n3",
        "at -1s crash n1 | line 2: the start time cannot be negative, was -1s",
        "at 1s crash n1 for -1s | line 2: the duration cannot be negative, was -1s",
        "at 1s crash n1 for 1s for 2s | line 2: \"for\" appears twice",
        "at 1s lose by 1001 | line 2: lose requires a per-mille rate between 0 and 1000, was 1001",
        "at 1s slow n1 by -5ms | line 2: slow does not accept a negative value",
        "at 1s isolate n1+n2 | line 2: isolate does not accept the target list n1+n2",
        "at 1s crash n1+c1 | line 2: crash applies only to replicas",
        "at 1s store-hold creat | line 2: store-hold takes one of create, replace",
        "at 1s drop-kind no.x | line 2: drop-kind takes a message type or a number",
        "time 99999999999.5s | line 2: \"99999999999.5s\" is not a valid duration",
        "at 1s drop n1 | line 2: drop takes 2 target(s), but got 1",
        "at 1s cut n1 | line 2: cut takes 2 target(s), but got 1",
        "at 1s lose by 1.5 | line 2: \"1.5\" in \"at 1s lose by 1.5\" must be a whole number",
        "at 1s write | line 2: \"at 1s write\" requires a value from 1 to 999999999",
        "at 1s write 0 | line 2: \"at 1s write 0\" requires a value from 1 to 999999999",
        "at 1s zab crash n1 | line 2: \"zab\" in \"at 1s zab crash n1\" is not a known fault",
      })
  void reportsInvalidLine(String line, String expectedMessage) {
    assertThatThrownBy(() -> SimScript.parse("# a comment\n" + line))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(expectedMessage.strip());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "at 1s Partiton n1 | did you mean partition?",
        "at 1s stor-cut n1 | did you mean store-cut?",
        "at 1s explode n1 | cut, heal or another keyword of FaultKind",
        "at 1s crash n4 | use leader, follower, n1 to n3",
      })
  void suggestsOnlyWhatFits(String line, String advice) {
    assertThatThrownBy(() -> SimScript.parse("clients 0\n" + line)).hasMessageEndingWith(advice);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "at 1s partition n1,n2",
        "at 1s partition n1, n2",
        "\uFEFF# a comment\rat 1s partition n1+n2"
      })
  void acceptsCommasByteOrderMarkAndCarriageReturns(String script) {
    assertThat(SimScript.parse(script)).isEqualTo(SimScript.parse("at 1s partition n1+n2"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "at 20s crash leader | the fault at 20s is skipped, because the scenario ends at 2s",
        "time 3s | time is also set on line 1",
        "at 1s crash n1 by 3 | crash does not take an amount",
        "at 1s restart n1 for 1s | restart does not take a duration",
        "at 1s slow n1 for 1s | slow has no effect without an amount",
        "at 1s stall-disk n1 | stall-disk has no effect without a duration",
        "at 1s cut n1 n1 | cut has no effect, because both targets are n1",
        "at 1s partition n1+c1 | \"partition\" does not affect clients",
        "at 1s remove leader | remove does not support the target",
      })
  void warnsAboutLineWithoutEffect(String line, String expected) {
    assertThat(warnings("time 2s\n" + line))
        .singleElement()
        .asString()
        .startsWith("line 2: " + expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"swarm", "store:swarm", "repaired:swarm"})
  void generatedFaultsRoundTrip(String base) {
    for (long seed = 1; seed <= 50; seed++) {
      SimPlan plan = RandomSimulationPlanGenerator.regenerate(seed, 20_000_000_000L, base);
      assertThat(SimScript.parse(SimScript.text(plan)).faults()).isEqualTo(plan.faults());
    }
  }

  private static List<String> warnings(String script) {
    List<String> warnings = new ArrayList<>();
    SimScript.parse(script, OptionalLong.empty(), OptionalLong.empty(), warnings::add);
    return warnings;
  }
}
