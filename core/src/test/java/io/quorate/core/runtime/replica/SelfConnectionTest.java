// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.apply.Applier;
import io.quorate.core.batch.Batcher;
import io.quorate.core.identity.Membership;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.Seat;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.runtime.apply.ResultHashFile;
import io.quorate.core.runtime.apply.ResultVerifier;
import io.quorate.core.runtime.apply.ScriptedStateMachine;
import io.quorate.core.runtime.shared.ApplyProgress;
import io.quorate.core.runtime.shared.HaltController;
import io.quorate.core.runtime.shared.MembershipTracker;
import io.quorate.core.runtime.shared.ReplicaEventQueue;
import io.quorate.core.runtime.shared.StateMachineVersionManager;
import io.quorate.core.time.ConsensusClock;
import io.quorate.core.verify.ResultHistoryFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests a replica that connects to itself, which a restarted S3 replica does if the store still
 * names it as the leader.
 */
final class SelfConnectionTest {
  private static final NodeId SELF = NodeId.of("n1");

  private final ScriptedStateMachine machine = new ScriptedStateMachine();
  private final Applier applier = machine.newApplier();
  private final Membership members = Membership.unknown(SELF, 1);
  private final Seat seat =
      new Seat(GroupId.of("g"), SELF, List.of(SELF), "", new SplittableRandom(1));
  private final MembershipTracker group = new MembershipTracker(members, null, seat);
  private final StateMachineVersionManager versions =
      new StateMachineVersionManager(
          SELF, machine, true, true, group, new ApplyProgress(applier), new Batcher(1024, 1));
  private final List<NodeId> queriedPeers = new ArrayList<>();
  private final ResultVerifier verifier =
      new ResultVerifier(
          new ResultVerifier.Setup(
              () -> 0,
              () -> false,
              SELF,
              true,
              true,
              new ResultHashFile(null),
              group::latest,
              (peer, any) -> queriedPeers.add(peer)),
          1,
          applier.history(),
          () -> new RoleChange(Role.LEADER, 1, SELF, "elected"),
          new HaltController(new ReplicaObserver() {}, (role, why) -> {}),
          () -> {});
  private final ReplicaEventQueue queue =
      new ReplicaEventQueue(RuntimeLimits.DEFAULT, new ConsensusMetrics());
  private final PeerListener listener =
      new PeerListener(
          seat,
          members,
          versions,
          verifier,
          queue,
          new ConsensusClock(SELF, null, 0, 0, false, new Now(0, 0)),
          () -> new Now(0, 0),
          signal -> {},
          () -> {},
          () -> {});

  @BeforeEach
  void start() {
    members.recordStartup(
        "", () -> new ReplicaStatus(SELF, Role.LEADER, "", 1, SELF, "", 1, 0, 0, 0, List.of()));
  }

  @Test
  void replicaDoesNotVerifyAgainstItself() {
    assertThat(listener.admit(SELF, listener.handshake(SELF), true, true)).isNull();
    applier.apply(new ResultHistoryFixture().apply(0), null);
    assertThat(verifier.allows(1)).isFalse();

    verifier.turn(new Now(0, 0));

    assertThat(queriedPeers).isEmpty();
    assertThat(verifier.verifiedIndex()).isEqualTo(1);
  }

  @Test
  void keepsOwnVersionAfterDisconnect() {
    assertThat(listener.admit(SELF, listener.handshake(SELF), true, true)).isNull();
    listener.lost(SELF);
    assertThat(versions.peers().supportedByAll(List.of(SELF))).isEqualTo(1);
  }
}
