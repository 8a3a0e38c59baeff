// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Who decides while the members of a group change, whatever its protocol makes of it. A test class
 * of a backend says how such a group begins; JUnit runs the rest.
 */
public interface MemberStories {
  /** How long anything may take that must happen. */
  Duration SOON = Duration.ofSeconds(10);

  /** Shorter than any leader leads on without a majority. */
  Duration AT_ONCE = Duration.ofMillis(140);

  /** Three replicas that have just begun to follow a leader. */
  Scenario group();

  /** Learners have the whole log, and what only they have beside the leader is not committed. */
  @Test
  default void learnersHaveNoVote() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode leader = s.leader();
    join(s, "add-learner n4", "n4");
    join(s, "add-learner n5", "n5");
    s.untilEqual();
    s.partition(leader, node(s, "n4"), node(s, "n5"));
    long committed = leader.commitSlot();
    Pending write = s.client(1).put(1, 11);
    s.until(() -> node(s, "n5").disk().lastSlot() > committed, SOON, "a learner has the write");
    s.run(AT_ONCE);
    assertThat(leader.commitSlot()).as("known to one voter of three").isEqualTo(committed);
    s.untilAnotherLeads(SOON, leader);
    s.heal();
    s.await(write);
    s.check();
  }

  /**
   * A replica takes the place of another one while only the leader hears of it: the two others are
   * a majority of the old voters, elect somebody else, and know nothing of any change.
   */
  @Test
  default void nothingIsDecidedWithoutTheOldVoters() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode leader = s.leader();
    SimNode gone = s.follower(1);
    s.happens("replace " + gone.id() + " n4");
    s.isolate(node(s, "n4"));
    s.until(() -> isMember(s, "n4"), SOON, "n4 is joining");
    s.untilCommitted(leader);
    s.cluster().network().heal();
    s.partition(leader, node(s, "n4"));
    untilAnotherChange(s, "n4 has caught up, and is to vote");
    s.run(AT_ONCE);
    assertThat(isVoter(s, "n4")).as("two of three old voters are away").isFalse();
    s.untilAnotherLeads(SOON, leader);
    s.await(s.client(2).put(1, 12));
    s.heal();
    s.until(() -> !isMember(s, gone.id().value()), SOON, "the change is done");
    s.check();
  }

  /**
   * The same the other way round: the old voters agree on the change, but one of the new ones never
   * hears of it, nor has it what was written before.
   */
  @Test
  default void nothingIsDecidedWithoutTheNewVoters() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode leader = s.leader();
    SimNode gone = s.follower(1);
    s.happens("replace " + gone.id() + " n4");
    s.until(() -> isMember(s, "n4"), SOON, "n4 is joining");
    untilAnotherChange(s, "n4 has caught up, and is to vote");
    s.partition(leader, gone);
    s.run(AT_ONCE);
    assertThat(isVoter(s, "n4")).as("known to one of three new voters").isFalse();
    s.heal();
    s.until(() -> !isMember(s, gone.id().value()), SOON, "the change is done");
    s.check();
  }

  /**
   * A replica is replaced while it is away, and does not know it. Another one restarts, and hears
   * of nobody but that one: together they were a majority once.
   */
  @Test
  default void aRestartBringsNoOldVotersBack() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode gone = s.follower(1);
    SimNode stays = s.follower(2);
    s.isolate(gone);
    s.happens("replace " + gone.id() + " n4");
    s.until(() -> !isMember(s, gone.id().value()), SOON, "n4 has taken its place");
    s.await(s.client(1).put(1, 11));
    SimNode leader = s.leader();
    s.untilCommitted(leader);
    s.crash(stays);
    s.cluster().network().heal();
    s.partition(gone, stays);
    s.restart(stays);
    s.run(Duration.ofSeconds(3));
    assertThat(stays.isLeader() || gone.isLeader()).as("a majority of once leads").isFalse();
    assertThat(s.leader()).isSameAs(leader);
    s.await(s.client(2).put(1, 12));
    s.check();
  }

  /** Who was removed while it was away campaigns in vain, and stops once it hears of others. */
  @Test
  default void whoWasRemovedDisturbsNobody() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode leader = s.leader();
    SimNode gone = s.follower(1);
    s.isolate(gone);
    s.happens("remove " + gone.id());
    s.until(() -> !isMember(s, gone.id().value()), SOON, "it is removed");
    s.run(Duration.ofSeconds(3));
    long elections = s.count("leader.elected");
    s.heal();
    s.until(gone::isGone, SOON, "it hears that it was removed");
    s.run(Duration.ofSeconds(1));
    assertThat(s.leader()).isSameAs(leader);
    assertThat(s.count("leader.elected")).isEqualTo(elections);
    s.check();
  }

  /**
   * The machine that was replaced is switched off as soon as the leader says that it may be, and
   * the leader dies before the others have heard so. Two of the three new voters are left.
   */
  @Test
  default void theNewVotersNeedNoOldOne() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode leader = s.leader();
    SimNode gone = s.follower(1);
    s.happens("replace " + gone.id() + " n4");
    s.until(() -> !isMember(s, gone.id().value()), SOON, "n4 has taken its place");

    s.crash(leader);
    s.crash(gone);

    s.untilAnotherLeads(SOON, leader);
    s.await(s.client(2).put(1, 11));
    s.check();
  }

  /** A leader that is to go lets another one lead, who finishes the change. */
  @Test
  default void aLeaderThatIsRemovedHandsOver() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode leader = s.leader();
    s.happens("remove " + leader.id());
    Pending write = s.client(1).put(1, 11);
    s.until(leader::isGone, SOON, "it has stopped");
    s.await(write);
    s.check();
    assertThat(s.cluster().leader()).isNotSameAs(leader);
  }

  /** Nobody else could lead the change: so the newcomer votes first, and then takes over. */
  @Test
  default void theOnlyVoterIsReplaced() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode leader = s.leader();
    for (SimNode other : List.of(s.follower(1), s.follower(2))) {
      s.happens("remove " + other.id());
      s.until(() -> !isMember(s, other.id().value()), SOON, other.id() + " is removed");
      s.await(s.client(1).put(1, 11));
    }
    s.happens("replace " + leader.id() + " n4");
    s.until(() -> !isMember(s, leader.id().value()), SOON, "the only voter has gone");
    assertThat(committed(s).voters()).containsExactly(NodeId.of("n4"));
    s.await(s.client(1).put(1, 12));
    s.check();
  }

  private static void join(Scenario s, String change, String name) {
    s.happens(change);
    s.until(() -> isMember(s, name), SOON, name + " is a member");
  }

  private static SimNode node(Scenario s, String name) {
    return s.cluster().node(NodeId.of(name));
  }

  private static boolean isMember(Scenario s, String name) {
    return committed(s).has(NodeId.of(name));
  }

  private static boolean isVoter(Scenario s, String name) {
    return committed(s).isVoter(NodeId.of(name));
  }

  /** The members as the log has them; until it names any, those who founded the group. */
  private static Configuration committed(Scenario s) {
    Configuration members = s.cluster().oracle().members();
    return members == null ? Configuration.ofVoters(s.cluster().members()) : members;
  }

  /** Until a leader has appended the next configuration, and nobody else has it. */
  private static void untilAnotherChange(Scenario s, String what) {
    long before = s.count("members.proposed");
    s.until(() -> s.count("members.proposed") > before, SOON, what);
  }
}
