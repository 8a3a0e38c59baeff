// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.RoleChange;
import org.junit.jupiter.api.Test;

class LeaderWaitTest {
  private static final RoleChange LEADS =
      new RoleChange(Role.LEADER, 3, NodeId.of("n1"), "elected");
  private static final RoleChange FOLLOWS =
      new RoleChange(Role.FOLLOWER, 3, NodeId.of("n2"), "heard the leader");
  private static final RoleChange MISSES =
      new RoleChange(Role.CANDIDATE, 4, null, "heard no leader");

  private final LeaderWait wait = new LeaderWait();

  @Test
  void whoFollowedALeaderLetsCommandsWaitForTheNextOne() {
    assertThat(wait.holds(FOLLOWS, 0)).isFalse();
    assertThat(wait.isOpen()).isFalse();
    assertThat(wait.holds(MISSES, 10)).isTrue();
    assertThat(wait.isOpen()).isTrue();
    assertThat(wait.holds(LEADS, 20)).isFalse();
    assertThat(wait.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void theyWaitForALimitedTimeHoweverOftenTheRoleChanges() {
    assertThat(wait.holds(FOLLOWS, 0)).isFalse();
    assertThat(wait.holds(MISSES, 10)).isTrue();
    long end = 10 + LeaderWait.LONGEST_NANOS;
    assertThat(wait.deadlineNanos()).isEqualTo(end);
    assertThat(wait.holds(new RoleChange(Role.CANDIDATE, 5, null, "again"), end - 1)).isTrue();
    assertThat(wait.holds(MISSES, end)).isFalse();
    assertThat(wait.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
    assertThat(wait.holds(MISSES, end + 1)).isFalse();
  }

  @Test
  void whoLostTheLeadershipLetsNobodyWait() {
    assertThat(wait.holds(LEADS, 0)).isFalse();
    assertThat(wait.holds(MISSES, 10)).isFalse();
    assertThat(wait.holds(FOLLOWS, 20)).isFalse();
    assertThat(wait.holds(MISSES, 30)).isTrue();
  }

  @Test
  void aLeaderWhoseConnectionBrokeIsNamedToNobodyForAWhile() {
    wait.see(new Event.Disconnected(NodeId.of("n3")), FOLLOWS);
    assertThat(wait.holds(FOLLOWS, 0)).as("only a follower disconnected").isFalse();

    wait.see(new Event.Disconnected(NodeId.of("n2")), FOLLOWS);
    assertThat(wait.holds(FOLLOWS, 10)).isTrue();
    assertThat(wait.holds(FOLLOWS, 10 + LeaderWait.LONGEST_NANOS)).isFalse();
  }

  @Test
  void aLeaderThatIsHeardAgainEndsTheWait() {
    record Sign(String name) implements ProtocolMessage {}
    wait.see(new Event.Disconnected(NodeId.of("n2")), FOLLOWS);

    wait.see(new Event.Received(NodeId.of("n3"), new Sign("PreVote")), FOLLOWS);
    assertThat(wait.holds(FOLLOWS, 10)).isTrue();
    wait.see(new Event.Received(NodeId.of("n2"), new Sign("Append")), FOLLOWS);
    assertThat(wait.holds(FOLLOWS, 20)).isFalse();
  }
}
