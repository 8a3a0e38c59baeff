// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import static io.quorate.vsr.protocol.VsrFixture.N1;
import static io.quorate.vsr.protocol.VsrFixture.N2;
import static io.quorate.vsr.protocol.VsrFixture.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.Member;
import io.quorate.core.group.MemberChange;
import io.quorate.core.group.Part;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Event;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.message.VsrMessage.Commit;
import io.quorate.vsr.message.VsrMessage.GetMembers;
import io.quorate.vsr.message.VsrMessage.GetState;
import io.quorate.vsr.message.VsrMessage.Members;
import io.quorate.vsr.message.VsrMessage.Prepare;
import io.quorate.vsr.message.VsrMessage.RequestStartView;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.message.VsrMessage.StartViewChange;
import io.quorate.vsr.message.VsrMessage.StateChunk;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests reconfiguration (VRR §7). */
public final class MemberChangeTest {
  private static final NodeId N4 = NodeId.of("n4");
  private static final MemberChange LEARNER = new MemberChange.Add(N4, "d:1", true);

  /**
   * A new primary makes no membership change until it has committed the ops of earlier views,
   * because it does not yet know whether the previous change is committed.
   */
  @Test
  public void reconfigurationWaitsForInheritedOps() {
    VsrFixture primary =
        VsrFixture.newPrimary(VsrConfig.defaults(), 0, 1, 2).answerHeartbeat(N2, 0).persist();
    long early = primary.change(LEARNER);
    assertThat(primary.out().adminResults).containsEntry(early, "OVERLOADED");

    primary.acknowledge(N2, 3);
    long granted = primary.change(LEARNER);
    assertThat(primary.out().adminResults).doesNotContainKey(granted);
    primary.persist().acknowledge(N2, 4);
    assertThat(primary.out().adminResults).containsEntry(granted, "done");
  }

  /** A new set of voters starts in a new view, and no op is prepared during the transition. */
  @Test
  void newVotersStartInNewView() {
    VsrFixture primary = VsrFixture.servingPrimary(1, 2);
    primary.change(new MemberChange.Remove(N3));
    primary.persist().acknowledge(N2, 4).run(60).persist();
    assertThat(primary.status().lastSlot()).as("the removal takes two ops").isEqualTo(5);
    primary.propose("too late");
    assertThat(primary.status().lastSlot()).isEqualTo(5);
    assertThat(primary.status().epoch()).isEqualTo(3);

    primary.acknowledge(N2, 5).persist();
    assertThat(primary.status().epoch()).isEqualTo(1_000_000);
    for (NodeId other : new NodeId[] {N2, N3}) {
      assertThat(primary.lastSentTo(other, Members.class).members().configuration().voters())
          .containsExactly(N1, N2);
    }
  }

  /** A replica that never receives Members answers each StartView with another request. */
  @Test
  void answersRequestsForTheMembersWithOneStartViewPerHeartbeat() {
    VsrFixture primary = VsrFixture.servingPrimary(1, 2);
    primary.change(LEARNER);
    primary.persist().acknowledge(N2, 4).persist();
    int before = primary.sentTo(N4, StartView.class).size();

    primary.receive(N4, new GetMembers(0)).receive(N4, new GetMembers(0)).persist();
    assertThat(primary.sentTo(N4, StartView.class)).as("StartViews").hasSize(before + 1);
    assertThat(primary.sentTo(N4, Members.class)).hasSize(2);

    primary.run(60).receive(N4, new GetMembers(0)).persist();
    assertThat(primary.sentTo(N4, StartView.class)).hasSize(before + 2);
  }

  /** A learner that follows a backend switch late starts in the view after the group's. */
  @Test
  public void learnerInALaterViewNotifiesThePrimary() {
    List<Member> members =
        List.of(
            new Member(N1, Part.LEARNER, "a:1"),
            new Member(N2, Part.VOTER, "b:1"),
            new Member(N3, Part.VOTER, "c:1"));
    VsrFixture learner = new VsrFixture().start().persist();
    learner.receive(N2, new Members(0, new GroupView(1, new Configuration(members, 0)))).persist();
    learner.receive(N3, new StartViewChange(1, 2, false)).persist();

    learner.receive(N2, new Commit(0, 1, 1, 0, 1, Long.MAX_VALUE, 0, 0)).persist();

    assertThat(learner.sentTo(N2, RequestStartView.class))
        .as("the notification of the primary")
        .contains(new RequestStartView(1, 0));
  }

  /** A learner receives ops once its addition is committed, but does not count towards a quorum. */
  @Test
  void learnerReplicatesButDoesNotCountForQuorum() {
    VsrFixture primary = VsrFixture.servingPrimary(1, 2);
    primary.change(LEARNER);
    primary.persist().acknowledge(N2, 4).propose("x").persist();
    assertThat(primary.sentTo(N4, Prepare.class)).hasSize(1);
    primary.acknowledge(N4, 5);
    assertThat(primary.status().commitSlot()).as("a learner does not count").isEqualTo(4);
    primary.acknowledge(N2, 5);
    assertThat(primary.status().commitSlot()).isEqualTo(5);
  }

  /**
   * The primary sends nothing to a removed learner. It no longer tracks the learner's progress, so
   * a snapshot transfer would never finish.
   */
  @Test
  void stopsSendingToRemovedLearner() {
    VsrFixture primary =
        VsrFixture.servingPrimary(VsrConfig.defaults().with(new VsrConfig.Snapshots(4, 0)), 1, 2);
    SnapshotRef snapshot = VsrFixture.snapshotOf(8, 1, 2);
    primary.step(new Event.Applied(3)).step(new Event.SnapshotSaved(snapshot)).change(LEARNER);
    primary.persist().acknowledge(N2, 4, 2).run(50).persist();
    primary.receive(N4, new GetState(3, 1, Long.MAX_VALUE));
    assertThat(primary.out().chunkReads).hasSize(1);
    primary.change(new MemberChange.Remove(N4));
    primary.persist().acknowledge(N2, 5, 2);
    primary.step(new Event.SnapshotChunk(N4, snapshot, 0, new byte[4]));
    assertThat(primary.sentTo(N4, StateChunk.class)).isEmpty();

    primary.step(new Event.Applied(5));
    primary.step(new Event.SnapshotSaved(VsrFixture.snapshotOf(8, 1, 2, 3, 3)));
    primary.acknowledge(N2, 5, 4).run(50);
    assertThat(primary.status().firstSlot()).as("no ops are retained for the learner").isEqualTo(5);
  }

  @Test
  void rejectsTransferToLeavingVoter() {
    VsrFixture primary = VsrFixture.servingPrimary(1, 2);
    primary.change(new MemberChange.Remove(N3));
    long request = primary.persist().acknowledge(N2, 4).transfer(N3);
    assertThat(primary.out().adminResults).containsEntry(request, "UNSUPPORTED");
  }
}
