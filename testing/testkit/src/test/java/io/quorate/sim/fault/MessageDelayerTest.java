// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.RoleChange;
import io.quorate.sim.fault.DelayedMessage.ReleaseCondition;
import io.quorate.sim.net.LinkProfile;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.net.SimNetwork.Frame;
import io.quorate.sim.oracle.RoleChangeEvent;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MessageDelayerTest {
  private static final NodeId SENDER = NodeId.of("n1");
  private static final NodeId RECEIVER = NodeId.of("n2");
  private static final NodeId OTHER = NodeId.of("n3");
  private static final long TIMEOUT_NANOS = 1_000;

  private final World world = new World(1, 1_000, new TraceLog(false));
  private final SimNetwork network = new SimNetwork(world, (from, to) -> LinkProfile.CALM);
  private final MessageDelayer holds = new MessageDelayer(world, network, hold -> {});
  private final List<String> arrived = new ArrayList<>();

  private static Frame frame(String name) {
    return new Frame(List.of(), List.of(name), List.of());
  }

  private void hold(ReleaseCondition... events) {
    network.attach(RECEIVER, (from, frame) -> arrived.addAll(frame.names()));
    holds.add(new DelayedMessage(SENDER, RECEIVER, frame("first"), List.of(events)), TIMEOUT_NANOS);
  }

  private void changeRole(NodeId node, Role role) {
    RoleChange change = new RoleChange(role, 2, role == Role.LEADER ? node : null, "test");
    holds.onTrace(TraceKind.ROLE, node.value(), new RoleChangeEvent(change, List.of()));
    world.runUntil(world.now() + 1);
  }

  @Test
  void releaseConditionsMustOccurInOrder() {
    hold(ReleaseCondition.NEW_LEADER, ReleaseCondition.RECEIVER_CAMPAIGNS);
    changeRole(RECEIVER, Role.CANDIDATE);
    changeRole(OTHER, Role.LEADER);
    changeRole(OTHER, Role.CANDIDATE);
    assertThat(arrived).isEmpty();

    changeRole(RECEIVER, Role.CANDIDATE);
    assertThat(arrived).containsExactly("first");
  }

  @Test
  void delayedMessageBlocksOnlyItsConnection() {
    hold(ReleaseCondition.NEW_LEADER);
    assertThat(holds.enqueueIfBlocked(SENDER, RECEIVER, frame("second"))).isTrue();
    assertThat(holds.enqueueIfBlocked(OTHER, RECEIVER, frame("another link"))).isFalse();

    world.runUntil(TIMEOUT_NANOS);
    assertThat(arrived).containsExactly("first", "second");
  }

  @Test
  void receiverRestartDropsHeldMessages() {
    hold(ReleaseCondition.NEW_LEADER);
    holds.onTrace(TraceKind.LIFE, RECEIVER.value(), "starts again");
    changeRole(OTHER, Role.LEADER);
    world.runUntil(TIMEOUT_NANOS);
    assertThat(arrived).isEmpty();
  }
}
