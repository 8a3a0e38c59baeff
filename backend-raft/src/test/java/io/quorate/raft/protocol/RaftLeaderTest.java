// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import static io.quorate.sim.fixture.ProtocolCoreFixture.N3;

import io.quorate.api.NodeId;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.message.RaftMessage.AppendEntries;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.StaleTerm;
import io.quorate.raft.message.RaftMessage.TimeoutNow;
import io.quorate.sim.fixture.QuorumLeaderContract;
import java.util.List;

/** Runs the tests of the shared leader logic on Raft. */
public final class RaftLeaderTest extends QuorumLeaderContract<RaftFixture> {

  @Override
  protected RaftFixture leader(boolean leases) {
    var safeguards = new RaftConfig.Safeguards(true, true, true, 0.1);
    RaftConfig config = leases ? RaftConfig.defaults().with(safeguards) : RaftConfig.defaults();
    return RaftFixture.ofThree().config(config).start().advanceClock(200).becomeLeaderAndCommit();
  }

  @Override
  protected List<Long> roundsSentTo(RaftFixture leader, NodeId follower) {
    return leader.sentTo(follower, AppendEntries.class).stream().map(AppendEntries::round).toList();
  }

  @Override
  protected void acknowledge(RaftFixture leader, NodeId follower, long slot, long round) {
    leader.receive(follower, new AppendOk(leader.status().epoch(), slot, round, false, false));
  }

  @Override
  protected void depose(RaftFixture leader) {
    leader.receive(N3, new StaleTerm(9));
  }

  @Override
  protected Class<?> transferMessage() {
    return TimeoutNow.class;
  }
}
