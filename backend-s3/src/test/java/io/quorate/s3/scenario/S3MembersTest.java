// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Member;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.s3.S3Config;
import io.quorate.sim.cluster.SimNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that replicas join the group when they start and leave it when they stop. */
public final class S3MembersTest extends S3ScenarioTestBase {
  private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(5);
  private static final NodeId NEW_MEMBER = NodeId.of("n4");

  private SimNode start() {
    start(3, config().with(new S3Config.Members(Duration.ofMinutes(1), MEMBER_TIMEOUT)));
    s.run(Duration.ofSeconds(1)); // let the replicas discover each other
    return s.leader();
  }

  private List<String> membersKnownTo(SimNode node) {
    var known = s.cluster().oracle().configurationOf(node.id());
    return known == null
        ? List.of()
        : known.members().stream().map(Member::node).map(NodeId::value).toList();
  }

  /** Waits until all live replicas report the given members. */
  private void awaitMembers(Duration bound, String... names) {
    s.until(
        () ->
            s.cluster().nodes().stream()
                .filter(SimNode::isLive)
                .allMatch(node -> membersKnownTo(node).equals(List.of(names))),
        bound,
        "the members are " + List.of(names));
  }

  /**
   * A new member with no configured peers discovers the leader of an idle group instead of taking
   * over.
   */
  @Test
  public void newMemberFollowsLeaderOfIdleGroup() {
    SimNode leader = start();
    s.cluster().join(NEW_MEMBER);
    awaitMembers(Duration.ofSeconds(1), "n1", "n2", "n3", "n4");
    s.run(Duration.ofSeconds(20));
    assertThat(s.leader()).isSameAs(leader);
    assertThat(root().epoch()).isEqualTo(1);
    s.check();
  }

  /**
   * A new member must not suspect the leader, even if member discovery takes longer than the
   * failure timeout.
   */
  @Test
  public void newMemberDoesNotSuspectUndiscoveredLeader() {
    start();
    bucket().hold(r -> r.node().equals(NEW_MEMBER) && r.request() instanceof ObjectRequest.List, 2);
    s.cluster().join(NEW_MEMBER);
    s.run(Duration.ofSeconds(3));
    assertThat(root().epoch()).isEqualTo(1);
    s.check();
  }

  /** Checks the documented request cost of member discovery with the default settings. */
  @Test
  public void memberDiscoveryIsCheapWhenIdle() {
    start(3, S3Config.defaults());
    s.run(Duration.ofMinutes(2));
    var sent = recordRequests(s, request -> request.key().startsWith(keys().nodes()));

    s.run(Duration.ofMinutes(20));

    long lists = sent.stream().filter(each -> each.request() instanceof ObjectRequest.List).count();
    assertThat(lists).isBetween(3L, 6L);
    assertThat(sent.size() - lists).isBetween(9L, 18L);
    s.check();
  }

  /**
   * A new member that cannot reach the leader assumes that the leader has failed and takes over.
   * This must not lose any data.
   */
  @Test
  public void isolatedNewMemberTakesOver() {
    SimNode old = start();
    s.await(s.client(1).put(1, 11));
    s.cluster().join(NEW_MEMBER);
    s.isolate(s.cluster().node(NEW_MEMBER));
    awaitNewLeader(old);
    assertThat(root().leader().node()).isEqualTo(NEW_MEMBER);
    s.check();
  }

  @Test
  public void cleanShutdownRemovesMemberImmediately() {
    start();
    SimNode going = s.follower(1);
    going.order(new AdminCommand.Leave());
    s.until(
        () -> bucket().get(keys().node(going.id())) == null,
        TIMEOUT,
        "the member has deregistered");
    going.retire();
    awaitMembers(Duration.ofSeconds(2), membersExcept(going));
    s.check();
  }

  @Test
  public void crashedMemberExpires() {
    start();
    SimNode going = s.follower(1);
    going.retire();
    s.run(MEMBER_TIMEOUT.minusSeconds(1));
    assertThat(membersKnownTo(s.leader())).contains(going.id().value());
    awaitMembers(Duration.ofSeconds(3), membersExcept(going));
    assertThat(bucket().get(keys().node(going.id()))).isNull();
    s.check();
  }

  /** A live member whose registration expires during a network partition must be able to rejoin. */
  @Test
  public void partitionedMemberRegistersAgain() {
    start();
    SimNode cut = s.follower(1);
    s.isolate(cut);
    s.happens("store-cut " + cut.id());
    s.until(
        () -> !membersKnownTo(s.leader()).contains(cut.id().value()),
        TIMEOUT,
        "the member has expired");
    s.heal();
    awaitMembers(TIMEOUT, "n1", "n2", "n3");
    s.check();
  }

  /**
   * Replaces the current leader three times, each time with a new node that has no configured
   * peers.
   */
  @Test
  public void survivesReplacementOfAllNodes() {
    start();
    for (int i = 4; i <= 6; i++) {
      SimNode old = s.leader();
      s.cluster().join(NodeId.of("n" + i));
      s.puts(1, 5, 10);
      old.retire();
      awaitNewLeader(old);
      s.puts(1, 5, 10);
    }
    s.check();
  }

  @Test
  public void crashedMembersDoNotDelayAFailover() {
    SimNode leader = start(1, S3Config.defaults());
    for (int i = 10; i < 20; i++) {
      join("n" + i).retire();
    }
    SimNode survivor = join("n90");
    S3Config.Timing timing = S3Config.defaults().timing();

    leader.retire();

    s.until(
        () -> survivor.status().role() == Role.CANDIDATE,
        timing.failureTimeout().plus(timing.heartbeatInterval().multipliedBy(2)),
        "the takeover begins");
    s.check();
  }

  /** No process runs for as long as the member timeout. */
  @Test
  public void membersExpireWhileLeadersKeepCrashing() {
    SimNode leader =
        start(
            1,
            config()
                .with(new S3Config.Members(Duration.ofMinutes(1), MEMBER_TIMEOUT.multipliedBy(2))));
    for (int i = 10; i < 30; i++) {
      SimNode successor = join("n" + i);
      leader.retire();
      awaitNewLeader(leader);
      leader = successor;
    }

    assertThat(membersKnownTo(leader)).as("the members after the crash loop").hasSizeLessThan(8);
    s.check();
  }

  private SimNode join(String name) {
    s.cluster().join(NodeId.of(name));
    s.run(Duration.ofSeconds(2));
    return s.cluster().node(NodeId.of(name));
  }

  private String[] membersExcept(SimNode excluded) {
    return s.cluster().members().stream()
        .filter(id -> !id.equals(excluded.id()))
        .map(NodeId::value)
        .toArray(String[]::new);
  }
}
