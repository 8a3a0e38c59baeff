// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.session.KeepAliveCommand;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Connection loss scenarios. A closed connection suggests that the peer has crashed, but does not
 * prove it.
 */
public interface LostConnectionContract {
  Duration SETTLE_TIME = Duration.ofSeconds(5);

  /** Starts three replicas and waits for a leader. */
  Scenario group();

  /** Returns how long a failover may take after the leader's connections have closed. */
  default Duration failoverMax() {
    return Duration.ofMillis(60);
  }

  /** Checks that followers replace a crashed leader without waiting for the election timeout. */
  @Test
  default void crashedLeaderIsDetectedImmediately() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    s.run(SETTLE_TIME);
    SimNode old = s.leader();
    s.crash(old);
    disconnectFromAll(s, old);
    s.untilAnotherLeads(failoverMax(), old);
    s.restart(old);
    s.await(s.client(1).put(1, 11));
    s.check();
  }

  /**
   * Checks that followers hold commands while there is no leader. The follower that becomes leader
   * then executes the commands that it holds, and the other follower redirects its clients.
   *
   * @return true if the redirect was sent before the election ended
   */
  static boolean commandsWaitForTheNextLeader(Scenario s, Duration timeout) {
    s.await(s.client(1).put(1, 10));
    s.run(SETTLE_TIME);
    SimNode old = s.leader();
    List<SimNode> followers = List.of(s.follower(1), s.follower(2));
    s.crash(old);
    disconnectFromAll(s, old);
    s.until(
        () -> followers.stream().allMatch(LostConnectionContract::hasNoLeader),
        timeout,
        "both followers detect the loss of the leader");
    // A member has an entry once it has responded, which is empty unless it refused.
    Map<SimNode, Optional<Refusal>> replies = new LinkedHashMap<>();
    for (SimNode node : followers) {
      ReplySink answer =
          ReplyUtils.sink(
              _ -> replies.put(node, Optional.empty()),
              refusal -> replies.put(node, Optional.of(refusal)));
      byte[] command = KeepAliveCommand.encode(new long[] {1}, 1);
      assertThat(
              node.send(handler ->
                  handler.submit(SubmitRequest.of(CommandKind.KEEP_ALIVE, command), answer, 0)))
          .isTrue();
    }
    s.until(() -> !replies.isEmpty(), timeout, "one command has received a response");
    boolean early = followers.stream().allMatch(LostConnectionContract::hasNoLeader);
    s.until(() -> replies.size() == 2, timeout, "both commands have received a response");
    SimNode leader = s.untilAnotherLeads(timeout, old);
    replies.forEach((node, answer) -> {
      if (node == leader) {
        assertThat(answer).as("error from the new leader").isEmpty();
      } else {
        assertThat(answer.orElse(null))
            .as("error from the remaining follower")
            .extracting(Refusal::code, Refusal::leader)
            .containsExactly(RefusalCode.NOT_LEADER, leader.id());
      }
    });
    s.check();
    return early;
  }

  private static boolean hasNoLeader(SimNode node) {
    ReplicaStatus status = node.status();
    return status != null && status.role() != Role.LEADER && status.leader() == null;
  }

  /** Checks that no election occurs when one follower loses its connection to a healthy leader. */
  @Test
  default void singleDisconnectCausesNoElection() {
    Scenario s = group();
    s.run(SETTLE_TIME);
    SimNode leader = s.leader();
    long elections = s.count("leader.elected");
    SimNode follower = s.follower(1);
    for (int i = 0; i < 10; i++) {
      follower.loseConnection(leader.id());
      s.run(Duration.ofMillis(700));
    }
    assertThat(s.leader()).isSameAs(leader);
    assertThat(s.count("leader.elected")).isEqualTo(elections);
    s.check();
  }

  /** Checks that writes succeed although the leader keeps losing all of its connections. */
  @Test
  default void writesSucceedDespiteConnectionResets() {
    Scenario s = group();
    s.run(SETTLE_TIME);
    for (int i = 0; i < 100; i++) {
      SimNode leader = s.cluster().leader();
      if (leader != null) {
        disconnectFromAll(s, leader);
      }
      s.run(Duration.ofMillis(100));
      if (i % 20 == 0) {
        s.await(s.client(1).put(1, i));
      }
    }
    s.check();
  }

  private static void disconnectFromAll(Scenario s, SimNode lost) {
    s.cluster().nodes().stream()
        .filter(node -> node != lost)
        .forEach(node -> node.loseConnection(lost.id()));
  }
}
