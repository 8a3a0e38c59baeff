// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.balance.LeaderPreference;
import io.quorate.sim.Backends;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** VSR is missing, because its first view determines its first primary. */
final class FirstElectionTest {
  @ParameterizedTest
  @CsvSource({"raft, 1", "raft, 2", "raft, 3", "paxos, 1", "paxos, 2", "paxos, 3"})
  void preferredMemberIsTheFirstLeader(String backend, int preferred) {
    Scenario s = startPreferring(backend, preferred);

    s.untilLeader();

    assertThat(s.leader()).isSameAs(s.node(preferred));
    s.check();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos"})
  void otherMembersDoNotWaitLongForIt(String backend) {
    Scenario s = startPreferring(backend, 3);
    s.run(Duration.ofMillis(100));
    assertThat(s.count("leader.elected")).isZero();

    s.crash(s.node(3));

    s.until(() -> s.count("leader.elected") > 0, Duration.ofSeconds(3), "another member leads");
    s.check();
  }

  private static Scenario startPreferring(String backend, int node) {
    Scenario s = Scenario.of(Backends.simulated(backend)).startCold();
    var preference =
        new LeaderPreference(List.of(NodeId.of("n" + node)), () -> false, Duration.ofSeconds(10));
    s.cluster().settings().preferLeaders(preference);
    return s;
  }
}
