// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.RoleChange;
import org.junit.jupiter.api.Test;

class ElectionCommandBufferTest {
  private static final RoleChange LEADS =
      new RoleChange(Role.LEADER, 3, NodeId.of("n1"), "elected");
  private static final RoleChange FOLLOWS =
      new RoleChange(Role.FOLLOWER, 3, NodeId.of("n2"), "heard the leader");
  private static final RoleChange NO_LEADER =
      new RoleChange(Role.CANDIDATE, 4, null, "heard no leader");

  private final ElectionCommandBuffer wait = new ElectionCommandBuffer();

  @Test
  void followerHoldsCommandsDuringElection() {
    assertThat(wait.holds(FOLLOWS, 0)).isFalse();
    assertThat(wait.isOpen()).isFalse();
    assertThat(wait.holds(NO_LEADER, 10)).isTrue();
    assertThat(wait.isOpen()).isTrue();
    assertThat(wait.holds(LEADS, 20)).isFalse();
    assertThat(wait.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void waitIsBoundedAcrossRoleChanges() {
    assertThat(wait.holds(FOLLOWS, 0)).isFalse();
    assertThat(wait.holds(NO_LEADER, 10)).isTrue();
    long end = 10 + ElectionCommandBuffer.MAX_WAIT_NANOS;
    assertThat(wait.deadlineNanos()).isEqualTo(end);
    assertThat(wait.holds(new RoleChange(Role.CANDIDATE, 5, null, "again"), end - 1)).isTrue();
    assertThat(wait.holds(NO_LEADER, end)).isFalse();
    assertThat(wait.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
    assertThat(wait.holds(NO_LEADER, end + 1)).isFalse();
  }

  @Test
  void deposedLeaderHoldsNoCommands() {
    assertThat(wait.holds(LEADS, 0)).isFalse();
    assertThat(wait.holds(NO_LEADER, 10)).isFalse();
    assertThat(wait.holds(FOLLOWS, 20)).isFalse();
    assertThat(wait.holds(NO_LEADER, 30)).isTrue();
  }

  @Test
  void leaderDisconnectStartsBoundedWait() {
    wait.onEvent(new Event.Disconnected(NodeId.of("n3")), FOLLOWS);
    assertThat(wait.holds(FOLLOWS, 0)).as("only a follower disconnected").isFalse();

    wait.onEvent(new Event.Disconnected(NodeId.of("n2")), FOLLOWS);
    assertThat(wait.holds(FOLLOWS, 10)).isTrue();
    assertThat(wait.holds(FOLLOWS, 10 + ElectionCommandBuffer.MAX_WAIT_NANOS)).isFalse();
  }

  @Test
  void messageFromLeaderEndsWait() {
    record TestMessage(String name) implements ProtocolMessage {}
    wait.onEvent(new Event.Disconnected(NodeId.of("n2")), FOLLOWS);

    wait.onEvent(new Event.Received(NodeId.of("n3"), new TestMessage("PreVote")), FOLLOWS);
    assertThat(wait.holds(FOLLOWS, 10)).isTrue();
    wait.onEvent(new Event.Received(NodeId.of("n2"), new TestMessage("Append")), FOLLOWS);
    assertThat(wait.holds(FOLLOWS, 20)).isFalse();
  }
}
