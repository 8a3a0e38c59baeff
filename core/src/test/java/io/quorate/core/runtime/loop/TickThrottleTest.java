// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.RoleChange;
import java.util.List;
import org.junit.jupiter.api.Test;

class TickThrottleTest {
  private static final long SECOND = 1_000_000_000;
  private static final NodeId SELF = NodeId.of("n1");
  private static final NodeId LEADER = NodeId.of("n2");
  private static final NodeId FAILED = NodeId.of("n4");

  private long congestionNanos = 2 * SECOND;
  private final TickThrottle throttle =
      new TickThrottle(SELF, new CongestedTransport(), false, () -> true);

  @Test
  void leaderPausesOnlyWhileResponsesMayBeQueued() {
    RoleChange leader = new RoleChange(Role.LEADER, 1, SELF, "elected");
    throttle.onContact(NodeId.of("n3"), 0);
    throttle.onInput(Event.Tick.INSTANCE, leader, SECOND);
    assertThat(throttle.delay(SECOND + 1, leader, peer -> true)).isEqualTo(2 * SECOND);
    assertThat(throttle.delay(SECOND + 1, leader, peer -> false)).isEqualTo(SECOND + 1);

    throttle.onInput(Event.Tick.INSTANCE, leader, 2 * SECOND);
    assertThat(throttle.delay(2 * SECOND + 1, leader, peer -> true)).isEqualTo(2 * SECOND + 1);
  }

  @Test
  void failedFollowerPreventsThePauseOnlyBriefly() {
    RoleChange leader = new RoleChange(Role.LEADER, 1, SELF, "elected");
    congestionNanos = 8 * SECOND;
    throttle.onContact(NodeId.of("n3"), 0);
    throttle.onContact(FAILED, 0);
    throttle.onInput(Event.Tick.INSTANCE, leader, SECOND);
    assertThat(throttle.delay(SECOND + 1, leader, peer -> true)).isEqualTo(SECOND + 1);

    throttle.onInput(Event.Tick.INSTANCE, leader, 2 * SECOND);
    assertThat(throttle.delay(2 * SECOND + 1, leader, peer -> true)).isEqualTo(3 * SECOND);
  }

  @Test
  void failedCampaignsBackOffUpToTheCongestionDelay() {
    RoleChange candidate = new RoleChange(Role.CANDIDATE, 1, null, "timeout");
    for (long delayNanos : List.of(0L, SECOND / 2, SECOND, 2 * SECOND, 2 * SECOND)) {
      assertThat(throttle.delay(SECOND / 4, candidate, peer -> true))
          .isEqualTo(SECOND / 4 + delayNanos);
      throttle.onInput(Event.Tick.INSTANCE, candidate, 0);
    }
  }

  @Test
  void heartbeatsDoNotPostponeTheRetriesOfAFollower() {
    RoleChange follower = new RoleChange(Role.FOLLOWER, 1, LEADER, "heartbeat");
    throttle.onContact(LEADER, SECOND);

    assertThat(throttle.delay(SECOND, follower, peer -> true)).isEqualTo(SECOND);
  }

  private final class CongestedTransport implements Transport {
    @Override
    public boolean isOverloaded() {
      return true;
    }

    @Override
    public long congestionNanos() {
      return congestionNanos;
    }

    @Override
    public boolean isMonitored(NodeId peer) {
      return !peer.equals(FAILED);
    }

    @Override
    public void start(Listener listener) {}

    @Override
    public void send(NodeId to, List<ProtocolMessage> messages) {}

    @Override
    public void close() {}
  }
}
