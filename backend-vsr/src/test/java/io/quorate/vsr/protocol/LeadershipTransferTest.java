// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import static io.quorate.vsr.protocol.VsrFixture.N2;
import static io.quorate.vsr.protocol.VsrFixture.N3;
import static io.quorate.vsr.protocol.VsrFixture.summary;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.vsr.message.VsrMessage.Commit;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.message.VsrMessage.StartViewChange;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests leadership transfer, which VSR implements as a change to the next view in which the target
 * replica is the primary (VRR §4.2).
 */
final class LeadershipTransferTest {

  // The primary skips ahead to the next view that the target leads, so leadership can be
  // transferred to any voter.
  @Test
  void proposesNextViewOfTarget() {
    VsrFixture n1 = VsrFixture.servingPrimary().acknowledge(N3, 1);
    n1.transfer(N3);
    assertThat(n1.sentTo(N2, StartViewChange.class))
        .containsExactly(new StartViewChange(3, 5, true));
  }

  // The primary suspends heartbeats during a transfer, because they would make the backups withdraw
  // their votes for the next view.
  @Test
  void resendsVoteAndSuspendsHeartbeats() {
    VsrFixture n1 = VsrFixture.servingPrimary();
    n1.transfer(N2);
    n1.clearOutputs().run(120);
    assertThat(n1.sentTo(N3, StartViewChange.class))
        .hasSize(2)
        .containsOnly(new StartViewChange(3, 4, true));
    assertThat(n1.sentTo(N3, Commit.class)).isEmpty();
    assertThat(n1.status().role()).isEqualTo(Role.LEADER);
  }

  @Test // The leadership transfer request completes when a quorum has voted for the new view.
  void completesAdminRequestAfterTransfer() {
    VsrFixture n1 = VsrFixture.servingPrimary();
    long request = n1.transfer(N2);
    assertThat(n1.sentTo(N2, StartViewChange.class))
        .isEqualTo(n1.sentTo(N3, StartViewChange.class))
        .containsExactly(new StartViewChange(3, 4, true));
    assertThat(n1.out().adminResults).isEmpty();
    n1.receive(N2, new StartViewChange(3, 4, false)).persist();
    assertThat(n1.out().adminResults).containsEntry(request, "done");
    assertThat(n1.status().epoch()).isEqualTo(4);
    assertThat(n1.lastSentTo(N2, DoViewChange.class).lastNormalView()).isEqualTo(3);
  }

  @Test // The transfer target becomes primary without waiting for a view-change timeout.
  void targetBecomesPrimaryImmediately() {
    VsrFixture n1 = new VsrFixture().stored(1, 1, 1).start();
    n1.receive(N2, new Commit(1, 1, 1, 0, 1, Long.MAX_VALUE, 0, 0)).persist();
    n1.receive(N2, new StartViewChange(1, 3, true)).persist();
    n1.receive(N2, new DoViewChange(3, 1, 1, summary(1), 1, List.of(), List.of())).persist();
    assertThat(n1.status().role()).isEqualTo(Role.LEADER);
    assertThat(n1.lastSentTo(N3, StartView.class).view()).isEqualTo(3);
  }

  @Test // The primary resumes normal operation if the transfer target does not take over in time.
  void abortsTransferAfterTimeout() {
    VsrFixture n1 = VsrFixture.servingPrimary();
    long request = n1.transfer(N2);
    for (int i = 0; i < 7; i++) {
      n1.run(50).acknowledge(N3, 1);
    }
    assertThat(n1.out().adminResults).containsEntry(request, "INDETERMINATE");
    assertThat(n1.isSaturated()).isFalse();
    n1.clearOutputs().run(50).propose("goes on");
    assertThat(n1.status().lastSlot()).isEqualTo(2);
    assertThat(n1.sentTo(N2, Commit.class)).isNotEmpty();
    n1.receive(N2, new StartViewChange(3, 4, false));
    assertThat(n1.status().role()).as("a late vote is ignored").isEqualTo(Role.LEADER);
  }

  @Test // The transfer fails if the view ends before the target has caught up.
  void transferFailsIfViewEnds() {
    VsrFixture n1 = VsrFixture.servingPrimary();
    long request = n1.transfer(N3);
    n1.receive(N2, new Commit(4, 1, 1, 0, 1, Long.MAX_VALUE, 0, 0));
    assertThat(n1.out().adminResults).containsEntry(request, "NOT_READY");
  }
}
