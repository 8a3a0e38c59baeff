// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import static io.quorate.sim.fixture.ProtocolCoreFixture.N2;

import io.quorate.api.NodeId;
import io.quorate.sim.fixture.QuorumLeaderContract;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.message.VsrMessage.Commit;
import io.quorate.vsr.message.VsrMessage.CommitOk;
import io.quorate.vsr.message.VsrMessage.StartViewChange;
import java.time.Duration;
import java.util.List;

/** Runs the tests of the shared leader logic on VSR. */
final class VsrLeaderTest extends QuorumLeaderContract<VsrFixture> {

  @Override
  protected VsrFixture leader(boolean leases) {
    var safeguards = new VsrConfig.Safeguards(true, 0.1, Duration.ofMillis(500), 0, 0);
    VsrConfig config = leases ? VsrConfig.defaults().with(safeguards) : VsrConfig.defaults();
    return VsrFixture.servingPrimary(config, 1);
  }

  @Override
  protected List<Long> roundsSentTo(VsrFixture leader, NodeId follower) {
    return leader.sentTo(follower, Commit.class).stream().map(Commit::round).toList();
  }

  @Override
  protected void acknowledge(VsrFixture leader, NodeId follower, long slot, long round) {
    leader.receive(follower, new CommitOk(3, slot, leader.hashOf(slot), 0, round, false));
  }

  @Override
  protected void depose(VsrFixture leader) {
    leader.receive(N2, new Commit(4, 2, 2, 0, 1, Long.MAX_VALUE, 0, 0));
  }

  @Override
  protected Class<?> transferMessage() {
    return StartViewChange.class;
  }
}
