// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import static io.quorate.vsr.protocol.VsrFixture.N2;
import static io.quorate.vsr.protocol.VsrFixture.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.Event;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.message.VsrMessage.Commit;
import io.quorate.vsr.message.VsrMessage.StartViewChange;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests that an idle group sends fewer heartbeats and still detects failures. */
final class QuiescenceTest {
  private static final Duration PAUSE = Duration.ofSeconds(2);
  private static final VsrConfig QUIESCENT =
      VsrConfig.defaults().with(VsrConfig.defaults().timing().withRest(PAUSE));

  /** Triggers one heartbeat and delivers replies from the given backups. */
  private static Commit runHeartbeatRound(VsrFixture primary, NodeId... responders) {
    primary.clearOutputs().tick();
    Commit beat = primary.lastSentTo(N2, Commit.class);
    for (NodeId backup : responders) {
      primary.answerHeartbeat(backup, beat, beat.op());
    }
    return beat;
  }

  private static VsrFixture idlePrimary(NodeId... responders) {
    VsrFixture primary = VsrFixture.servingPrimary(QUIESCENT, 1);
    for (int i = 0; i < 60; i++) {
      if (runHeartbeatRound(primary, responders).pauseNanos() > 0) {
        return primary;
      }
    }
    throw new AssertionError("the group did not become idle");
  }

  @Test
  void idlePrimaryAnnouncesHeartbeatDelay() {
    VsrFixture primary = idlePrimary(N2, N3);
    assertThat(runHeartbeatRound(primary, N2, N3).pauseNanos()).isEqualTo(PAUSE.toNanos());
    assertThat(primary.status().role()).isEqualTo(Role.LEADER);
  }

  @Test
  void commandEndsQuiescence() {
    VsrFixture primary = idlePrimary(N2, N3).propose("news").persist();
    assertThat(runHeartbeatRound(primary, N2, N3).pauseNanos()).isZero();
  }

  @Test
  void detectsQuorumLossAfterPause() {
    VsrFixture primary = idlePrimary(N2, N3);
    // The primary notices the missing replies only after the idle heartbeat interval has elapsed.
    runHeartbeatRound(primary);
    assertThat(runHeartbeatRound(primary).pauseNanos()).isZero();
    assertThat(primary.status().role()).isEqualTo(Role.LEADER);
    for (int i = 0; i < 20; i++) {
      primary.tick();
    }
    assertThat(primary.status().role()).isNotEqualTo(Role.LEADER);
  }

  private static VsrFixture backup() {
    VsrFixture backup = new VsrFixture().config(QUIESCENT).stored(1, 1, 1).start();
    for (int i = 0; i < 10; i++) {
      backup.receive(N2, commit(0)).persist().advanceClock(50);
    }
    return backup.receive(N2, commit(PAUSE.toNanos())).persist().clearOutputs();
  }

  private static Commit commit(long pauseNanos) {
    return new Commit(1, 1, 1, 0, 1, Long.MAX_VALUE, 0, pauseNanos);
  }

  @Test
  void backupExtendsTimeoutByHeartbeatDelay() {
    VsrFixture backup = backup().run(1_900).receive(N3, new StartViewChange(1, 2, false));
    assertThat(backup.sentTo(N3, StartViewChange.class)).isEmpty();
    assertThat(backup.run(600).sentTo(N3, StartViewChange.class)).isNotEmpty();
  }

  @Test
  void disconnectTriggersFailoverDuringPause() {
    VsrFixture backup = backup().step(new Event.Disconnected(N2)).run(1);
    assertThat(backup.sentTo(N3, StartViewChange.class)).isNotEmpty();
  }
}
