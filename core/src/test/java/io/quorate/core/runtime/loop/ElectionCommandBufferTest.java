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
  private static final RoleChange AS_LEADER =
      new RoleChange(Role.LEADER, 3, NodeId.of("n1"), "elected");
  private static final RoleChange AS_FOLLOWER =
      new RoleChange(Role.FOLLOWER, 3, NodeId.of("n2"), "heard the leader");
  private static final RoleChange NO_LEADER =
      new RoleChange(Role.CANDIDATE, 4, null, "heard no leader");

  private final ElectionCommandBuffer buffer = new ElectionCommandBuffer();

  @Test
  void followerHoldsCommandsDuringElection() {
    assertThat(buffer.shouldBuffer(AS_FOLLOWER, 0)).isFalse();
    assertThat(buffer.isBuffering()).isFalse();
    assertThat(buffer.shouldBuffer(NO_LEADER, 10)).isTrue();
    assertThat(buffer.isBuffering()).isTrue();
    assertThat(buffer.shouldBuffer(AS_LEADER, 20)).isFalse();
    assertThat(buffer.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void waitIsBoundedAcrossRoleChanges() {
    assertThat(buffer.shouldBuffer(AS_FOLLOWER, 0)).isFalse();
    assertThat(buffer.shouldBuffer(NO_LEADER, 10)).isTrue();
    long end = 10 + ElectionCommandBuffer.MAX_WAIT_NANOS;
    assertThat(buffer.deadlineNanos()).isEqualTo(end);
    assertThat(buffer.shouldBuffer(new RoleChange(Role.CANDIDATE, 5, null, "again"), end - 1))
        .isTrue();
    assertThat(buffer.shouldBuffer(NO_LEADER, end)).isFalse();
    assertThat(buffer.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
    assertThat(buffer.shouldBuffer(NO_LEADER, end + 1)).isFalse();
  }

  @Test
  void deposedLeaderHoldsNoCommands() {
    assertThat(buffer.shouldBuffer(AS_LEADER, 0)).isFalse();
    assertThat(buffer.shouldBuffer(NO_LEADER, 10)).isFalse();
    assertThat(buffer.shouldBuffer(AS_FOLLOWER, 20)).isFalse();
    assertThat(buffer.shouldBuffer(NO_LEADER, 30)).isTrue();
  }

  @Test
  void leaderDisconnectStartsBoundedWait() {
    buffer.onEvent(new Event.Disconnected(NodeId.of("n3")), AS_FOLLOWER);
    assertThat(buffer.shouldBuffer(AS_FOLLOWER, 0)).as("only a follower disconnected").isFalse();

    buffer.onEvent(new Event.Disconnected(NodeId.of("n2")), AS_FOLLOWER);
    assertThat(buffer.shouldBuffer(AS_FOLLOWER, 10)).isTrue();
    assertThat(buffer.shouldBuffer(AS_FOLLOWER, 10 + ElectionCommandBuffer.MAX_WAIT_NANOS))
        .isFalse();
  }

  @Test
  void messageFromLeaderEndsWait() {
    record TestMessage(String name) implements ProtocolMessage {}
    buffer.onEvent(new Event.Disconnected(NodeId.of("n2")), AS_FOLLOWER);

    buffer.onEvent(new Event.Received(NodeId.of("n3"), new TestMessage("PreVote")), AS_FOLLOWER);
    assertThat(buffer.shouldBuffer(AS_FOLLOWER, 10)).isTrue();
    buffer.onEvent(new Event.Received(NodeId.of("n2"), new TestMessage("Append")), AS_FOLLOWER);
    assertThat(buffer.shouldBuffer(AS_FOLLOWER, 20)).isFalse();
  }
}
