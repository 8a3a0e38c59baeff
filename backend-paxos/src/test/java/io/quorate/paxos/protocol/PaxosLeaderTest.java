// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import static io.quorate.sim.fixture.ProtocolCoreFixture.N2;
import static io.quorate.sim.fixture.ProtocolCoreFixture.N3;

import io.quorate.api.NodeId;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.Heartbeat;
import io.quorate.paxos.message.PaxosMessage.Nack;
import io.quorate.paxos.message.PaxosMessage.TakeOver;
import io.quorate.sim.fixture.QuorumLeaderContract;
import java.util.List;

/** Runs the tests of the shared leader logic on Paxos. */
public final class PaxosLeaderTest extends QuorumLeaderContract<PaxosFixture> {

  @Override
  protected PaxosFixture leader(boolean leases) {
    var lease = new PaxosConfig.Leases(true, 0.1);
    PaxosConfig config = leases ? PaxosConfig.defaults().with(lease) : PaxosConfig.defaults();
    PaxosFixture leader = PaxosFixture.ofGroup(3).config(config).start().becomeLeader();
    return leader.receiveAccepted(N2, leader.status().lastSlot());
  }

  @Override
  protected List<Long> roundsSentTo(PaxosFixture leader, NodeId follower) {
    return leader.sentTo(follower, Heartbeat.class).stream().map(Heartbeat::round).toList();
  }

  @Override
  protected void acknowledge(PaxosFixture leader, NodeId follower, long slot, long round) {
    leader.receive(follower, new Accepted(leader.status().epoch(), slot, List.of(), round, false));
  }

  @Override
  protected void depose(PaxosFixture leader) {
    leader.receive(N3, new Nack(leader.status().epoch(), 9));
  }

  @Override
  protected Class<?> transferMessage() {
    return TakeOver.class;
  }
}
