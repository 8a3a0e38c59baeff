// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import static io.quorate.s3.scenario.S3ScenarioFixture.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.Member;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.s3.S3Config;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.objectstore.StoreOptions;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests that replicas join the group when they start and leave it when they stop. */
public final class S3MembersTest {
  private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(5);
  private static final NodeId NEW_MEMBER = NodeId.of("n4");

  private static S3ScenarioFixture start() {
    S3Config config =
        S3ScenarioFixture.config()
            .with(new S3Config.Members(Duration.ofMinutes(1), MEMBER_TIMEOUT));
    S3ScenarioFixture started = S3ScenarioFixture.start(3, config, StoreOptions.CALM);
    started.scenario().run(Duration.ofSeconds(1)); // let the replicas discover each other
    return started;
  }

  private static List<String> membersKnownTo(Scenario s, SimNode node) {
    var known = s.cluster().oracle().configurationOf(node.id());
    return known == null
        ? List.of()
        : known.members().stream().map(Member::node).map(NodeId::value).toList();
  }

  /** Waits until all live replicas report the given members. */
  private static void awaitMembers(Scenario s, Duration bound, String... names) {
    s.until(
        () ->
            s.cluster().nodes().stream()
                .filter(SimNode::isLive)
                .allMatch(node -> membersKnownTo(s, node).equals(List.of(names))),
        bound,
        "the members are " + List.of(names));
  }

  /**
   * A new member with no configured peers discovers the leader of an idle group instead of taking
   * over.
   */
  @Test
  public void newMemberFollowsLeaderOfIdleGroup() {
    S3ScenarioFixture b = start();
    Scenario s = b.scenario();
    SimNode leader = s.leader();
    s.cluster().join(NEW_MEMBER);
    awaitMembers(s, Duration.ofSeconds(1), "n1", "n2", "n3", "n4");
    s.run(Duration.ofSeconds(20));
    assertThat(s.leader()).isSameAs(leader);
    assertThat(b.root().epoch()).isEqualTo(1);
    s.check();
  }

  /**
   * A new member must not suspect the leader, even if member discovery takes longer than the
   * failure timeout.
   */
  @Test
  public void newMemberDoesNotSuspectUndiscoveredLeader() {
    S3ScenarioFixture b = start();
    Scenario s = b.scenario();
    b.bucket()
        .hold(r -> r.node().equals(NEW_MEMBER) && r.request() instanceof ObjectRequest.List, 2);
    s.cluster().join(NEW_MEMBER);
    s.run(Duration.ofSeconds(3));
    assertThat(b.root().epoch()).isEqualTo(1);
    s.check();
  }

  /** Checks the documented request cost of member discovery with the default settings. */
  @Test
  public void memberDiscoveryIsCheapWhenIdle() {
    S3ScenarioFixture b = S3ScenarioFixture.start(3, S3Config.defaults(), StoreOptions.CALM);
    Scenario s = b.scenario();
    s.run(Duration.ofMinutes(2));
    AtomicInteger lists = new AtomicInteger();
    AtomicInteger reads = new AtomicInteger();
    b.bucket()
        .hold(
            request -> {
              boolean members = request.key().startsWith(b.keys().nodes());
              boolean list = request.request() instanceof ObjectRequest.List;
              (list ? lists : reads).addAndGet(members ? 1 : 0);
              return false;
            },
            1);
    s.run(Duration.ofMinutes(20));
    assertThat(lists).hasValueBetween(3, 6);
    assertThat(reads).hasValueBetween(9, 18);
    s.check();
  }

  /**
   * A new member that cannot reach the leader assumes that the leader has failed and takes over.
   * This must not lose any data.
   */
  @Test
  public void isolatedNewMemberTakesOver() {
    S3ScenarioFixture b = start();
    Scenario s = b.scenario();
    SimNode old = s.leader();
    s.await(s.client(1).put(1, 11));
    s.cluster().join(NEW_MEMBER);
    s.isolate(s.cluster().node(NEW_MEMBER));
    b.awaitNewLeader(old);
    assertThat(b.root().leader().node()).isEqualTo(NEW_MEMBER);
    s.check();
  }

  @Test
  public void cleanShutdownRemovesMemberImmediately() {
    S3ScenarioFixture b = start();
    Scenario s = b.scenario();
    SimNode going = s.follower(1);
    going.order(new AdminCommand.Leave());
    s.until(
        () -> b.bucket().get(b.keys().node(going.id())) == null,
        TIMEOUT,
        "the member has deregistered");
    going.retire();
    awaitMembers(s, Duration.ofSeconds(2), membersExcept(s, going));
    s.check();
  }

  @Test
  public void crashedMemberExpires() {
    S3ScenarioFixture b = start();
    Scenario s = b.scenario();
    SimNode going = s.follower(1);
    going.retire();
    s.run(MEMBER_TIMEOUT.minusSeconds(1));
    assertThat(membersKnownTo(s, s.leader())).contains(going.id().value());
    awaitMembers(s, Duration.ofSeconds(3), membersExcept(s, going));
    assertThat(b.bucket().get(b.keys().node(going.id()))).isNull();
    s.check();
  }

  /** A live member whose registration expires during a network partition must be able to rejoin. */
  @Test
  public void partitionedMemberRegistersAgain() {
    S3ScenarioFixture b = start();
    Scenario s = b.scenario();
    SimNode cut = s.follower(1);
    s.isolate(cut);
    s.happens("store-cut " + cut.id());
    s.until(
        () -> !membersKnownTo(s, s.leader()).contains(cut.id().value()),
        TIMEOUT,
        "the member has expired");
    s.heal();
    awaitMembers(s, TIMEOUT, "n1", "n2", "n3");
    s.check();
  }

  /**
   * Replaces the current leader three times, each time with a new node that has no configured
   * peers.
   */
  @Test
  public void survivesReplacementOfAllNodes() {
    S3ScenarioFixture b = start();
    Scenario s = b.scenario();
    for (int i = 4; i <= 6; i++) {
      SimNode old = s.leader();
      s.cluster().join(NodeId.of("n" + i));
      s.puts(1, 5, 10);
      old.retire();
      b.awaitNewLeader(old);
      s.puts(1, 5, 10);
    }
    s.check();
  }

  private static String[] membersExcept(Scenario s, SimNode excluded) {
    return s.cluster().members().stream()
        .filter(id -> !id.equals(excluded.id()))
        .map(NodeId::value)
        .toArray(String[]::new);
  }

  @Test
  void frequentRestartsLeadToASnapshot() {
    S3ScenarioFixture b = S3ScenarioFixture.start(1);
    Scenario s = b.scenario();
    SimNode node = s.leader();
    for (int epoch = 1; epoch < 16; epoch++) {
      assertThat(b.root().snapshot()).isNull();
      s.crash(node);
      s.restart(node);
      s.run(Duration.ofSeconds(2));
    }
    assertThat(b.root().snapshot()).isNotNull();
    s.check();
  }
}
