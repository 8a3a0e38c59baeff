// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a backend uses the correct quorums during membership changes. */
public interface MemberStories {
  /** The timeout for expected events. */
  Duration SOON = Duration.ofSeconds(10);

  /**
   * How long to wait when checking that an entry does not commit. The wait must end before a leader
   * without a quorum steps down.
   */
  Duration AT_ONCE = Duration.ofMillis(140);

  /** Returns a group of three replicas that has just elected a leader. */
  Scenario group();

  /** Checks that an entry stored only on the leader and on learners is not committed. */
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
    s.until(
        () -> node(s, "n5").disk().lastSlot() > committed,
        SOON,
        "a learner has replicated the write");
    s.run(AT_ONCE);
    assertThat(leader.commitSlot())
        .as("commit slot while only one of three voters has the entry")
        .isEqualTo(committed);
    s.untilAnotherLeads(SOON, leader);
    s.heal();
    s.await(write);
    s.check();
  }

  /**
   * Checks that a member replacement does not commit if only the leader and the new member have
   * stored the new configuration. The other two replicas are a majority of the old voters and can
   * elect a leader that lacks the change.
   */
  @Test
  default void nothingIsDecidedWithoutTheOldVoters() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode leader = s.leader();
    SimNode removed = s.follower(1);
    s.happens("replace " + removed.id() + " n4");
    s.until(
        () -> requireNonNull(leader.membership()).roster().holderOf(NodeId.of("n4")) != 0,
        SOON,
        "the directory of n4 is recorded");
    s.partition(leader, node(s, "n4"));
    awaitNextConfiguration(s, "the promotion of n4 is proposed");
    s.run(AT_ONCE);
    assertThat(isVoter(s, "n4")).as("n4 is promoted without a quorum of the old voters").isFalse();
    s.untilAnotherLeads(SOON, leader);
    s.await(s.client(2).put(1, 12));
    s.heal();
    s.until(() -> !isMember(s, removed.id().value()), SOON, "the membership change is complete");
    s.check();
  }

  /**
   * Checks that a member replacement does not commit if the new configuration is stored by a
   * majority of the old voters but only a minority of the new voters.
   */
  @Test
  default void nothingIsDecidedWithoutTheNewVoters() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode leader = s.leader();
    SimNode removed = s.follower(1);
    s.happens("replace " + removed.id() + " n4");
    s.until(() -> isMember(s, "n4"), SOON, "n4 is joining");
    awaitNextConfiguration(s, "the promotion of n4 is proposed");
    s.partition(leader, removed);
    s.run(AT_ONCE);
    assertThat(isVoter(s, "n4")).as("n4 is promoted without a quorum of the new voters").isFalse();
    s.heal();
    s.until(() -> !isMember(s, removed.id().value()), SOON, "the membership change is complete");
    s.check();
  }

  /** Checks that the old voters do not keep a leader that cannot complete a change. */
  @Test
  default void leaderThatCannotReachTheNewVotersIsReplaced() {
    for (boolean onlyRepliesAreLost : new boolean[] {false, true}) {
      Scenario s = group();
      s.await(s.client(1).put(1, 10));
      SimNode leader = s.leader();
      SimNode remaining = s.follower(2);
      s.happens("replace " + s.follower(1).id() + " n4");
      s.until(() -> isMember(s, "n4"), SOON, "n4 is joining");
      awaitNextConfiguration(s, "the promotion of n4 is proposed");
      for (SimNode voter : List.of(remaining, node(s, "n4"))) {
        s.cutOneWay(voter, leader);
        if (!onlyRepliesAreLost) {
          s.cutOneWay(leader, voter);
        }
      }

      s.until(
          s.client(1).put(1, 11)::succeeded,
          SOON.multipliedBy(2),
          "the other voters commit a write");
      s.heal();
      s.check();
    }
  }

  /**
   * Checks that a majority of an old configuration cannot elect a leader. One replica is replaced
   * while it is partitioned. Another restarts and can reach only the replaced replica.
   */
  @Test
  default void aRestartBringsNoOldVotersBack() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode removed = s.follower(1);
    SimNode remaining = s.follower(2);
    s.isolate(removed);
    s.happens("replace " + removed.id() + " n4");
    s.until(() -> !isMember(s, removed.id().value()), SOON, "n4 has replaced the follower");
    s.await(s.client(1).put(1, 11));
    SimNode leader = s.leader();
    s.untilCommitted(leader);
    s.crash(remaining);
    s.cluster().network().heal();
    s.partition(removed, remaining);
    s.restart(remaining);
    s.run(Duration.ofSeconds(3));
    assertThat(remaining.isLeader() || removed.isLeader())
        .as("a majority of the old configuration elected a leader")
        .isFalse();
    assertThat(s.leader()).isSameAs(leader);
    s.await(s.client(2).put(1, 12));
    s.check();
  }

  /**
   * Checks that a replica removed during a partition causes no election, and stops once it
   * reconnects.
   */
  @Test
  default void whoWasRemovedDisturbsNobody() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode leader = s.leader();
    SimNode removed = s.follower(1);
    s.isolate(removed);
    s.happens("remove " + removed.id());
    s.until(() -> !isMember(s, removed.id().value()), SOON, "the follower is removed");
    s.run(Duration.ofSeconds(3));
    long elections = s.count("leader.elected");
    s.heal();
    s.until(removed::isGone, SOON, "the removed replica stops");
    s.run(Duration.ofSeconds(1));
    assertThat(s.leader()).isSameAs(leader);
    assertThat(s.count("leader.elected")).isEqualTo(elections);
    s.check();
  }

  /**
   * Checks that two of the three new voters can elect a leader. The leader and the replaced replica
   * crash as soon as the change commits, before the others learn of the commit.
   */
  @Test
  default void theNewVotersNeedNoOldOne() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode leader = s.leader();
    SimNode removed = s.follower(1);
    s.happens("replace " + removed.id() + " n4");
    s.until(() -> !isMember(s, removed.id().value()), SOON, "n4 has replaced the follower");

    s.crash(leader);
    s.crash(removed);

    s.untilAnotherLeads(SOON, leader);
    s.await(s.client(2).put(1, 11));
    s.check();
  }

  /**
   * Checks that a leader that is being removed transfers leadership, and that its successor
   * completes the change.
   */
  @Test
  default void aLeaderThatIsRemovedHandsOver() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode leader = s.leader();
    s.happens("remove " + leader.id());
    Pending write = s.client(1).put(1, 11);
    s.until(leader::isGone, SOON, "the removed leader stops");
    s.await(write);
    s.check();
    assertThat(s.cluster().leader()).isNotSameAs(leader);
  }

  /**
   * Checks that the only voter of a group can be replaced. The new member must become a voter and
   * take over leadership before the old one is removed.
   */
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
    s.until(() -> !isMember(s, leader.id().value()), SOON, "the original voter is removed");
    assertThat(committedConfiguration(s).voters()).containsExactly(NodeId.of("n4"));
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
    return committedConfiguration(s).has(NodeId.of(name));
  }

  private static boolean isVoter(Scenario s, String name) {
    return committedConfiguration(s).isVoter(NodeId.of(name));
  }

  /** Returns the committed configuration, or the initial members if the log contains none. */
  private static Configuration committedConfiguration(Scenario s) {
    Configuration members = s.cluster().oracle().members();
    return members == null ? Configuration.ofVoters(s.cluster().members()) : members;
  }

  /** Runs until a leader has appended the next configuration but has not yet replicated it. */
  private static void awaitNextConfiguration(Scenario s, String what) {
    long before = s.count("members.proposed");
    s.until(() -> s.count("members.proposed") > before, SOON, what);
  }
}
