// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import static io.quorate.core.identity.TestDirectory.GROUP;
import static io.quorate.core.identity.TestDirectory.N1;
import static io.quorate.core.identity.TestDirectory.N2;
import static io.quorate.core.identity.TestDirectory.N3;
import static io.quorate.core.identity.TestDirectory.empty;
import static io.quorate.core.identity.TestDirectory.initial;
import static io.quorate.core.identity.TestDirectory.joining;
import static io.quorate.core.identity.TestDirectory.survey;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.protocol.StopReason;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class GroupDiscoveryTest {
  private final TestDirectory n1 = empty(N1);
  private final TestDirectory n2 = empty(N2);
  private final TestDirectory n3 = empty(N3);

  /** Takes random steps with old reports and restarts. One disk is replaced in half of the runs. */
  @Test
  void createsAtMostOneGroupInAnyOrder() {
    for (int seed = 0; seed < 300; seed++) {
      var random = new SplittableRandom(seed);
      List<TestDirectory> all = new ArrayList<>(List.of(empty(N1), empty(N2), empty(N3)));
      if (seed % 2 == 0) {
        all.add(empty(N3));
      }
      List<IdentityReport> sent = new ArrayList<>();
      for (int step = 0; step < 60; step++) {
        TestDirectory next = all.get(random.nextInt(all.size()));
        SortedMap<NodeId, IdentityReport> reports = new TreeMap<>();
        for (int i = 0; i < 4 && !sent.isEmpty(); i++) {
          IdentityReport old = sent.get(random.nextInt(sent.size()));
          reports.put(old.node(), old);
        }
        reports.remove(next.name);
        var survey =
            new PeerSurvey(new TreeMap<>(), reports, GroupIdentity.UNKNOWN, Tombstone.NONE);
        (random.nextInt(4) == 0 ? next.restart() : next).replica.discover(false, survey);
        sent.add(next.report());
      }
      List<TestDirectory> created =
          all.stream().filter(each -> !each.replica.awaitsGroupId()).toList();
      assertThat(created.stream().map(each -> each.name))
          .as("seed %s", seed)
          .doesNotHaveDuplicates();
      assertThat(created.stream().map(each -> each.replica.identity()).distinct())
          .hasSizeLessThan(2);
      if (all.size() == 3) {
        settle(GroupIdentity.UNKNOWN, all.toArray(TestDirectory[]::new));
        assertThat(all.getFirst().dial(all.getLast())).as("seed %s", seed).isTrue();
      }
    }
  }

  @Test
  void silentMemberPreventsTheCreationEvenWithAGivenId() {
    settle(GROUP, n1, n2);
    assertThat(n1.replica.waitReason()).contains("n3 does not respond");

    settle(GROUP, n1, n2, n3);
    assertThat(n1.replica.identity()).isEqualTo(GROUP);
  }

  @Test
  void emptyMajorityWaitsForTheSurvivor() {
    settle(GroupIdentity.UNKNOWN, n1, n2);
    n1.replica.discover(false, survey(GroupIdentity.UNKNOWN, n2, initial(N3, GROUP)));

    assertThat(n1.replica.waitReason()).contains("n3 has the data of group " + GROUP);
  }

  @Test
  void emptyVoterStopsWhenItFindsItsGroup() {
    TestDirectory leader = initial(N1, GROUP);
    leader.role = Role.LEADER;

    n3.replica.discover(false, survey(GroupIdentity.UNKNOWN, leader, initial(N2, GROUP)));

    assertThat(n3.restart().stopReason()).isEqualTo(StopReason.DATA_LOST);
    assertThat(n3.replica.awaitsGroupId()).isTrue();
  }

  @Test
  void newMemberNeedsAMajorityOfItsAddressesAndALeader() {
    var joining = new TestDirectory(NodeId.of("n4"), List.of(), file -> {});
    TestDirectory foreign = initial(N3, GroupIdentity.of(200));
    foreign.role = Role.LEADER;
    TestDirectory first = initial(N1, GROUP);
    TestDirectory second = initial(N2, GROUP);

    joining.replica.discover(false, survey(GroupIdentity.UNKNOWN, first, second, foreign));
    assertThat(joining.replica.waitReason()).contains("group-id");

    first.role = Role.LEADER;
    joining.replica.discover(false, survey(GroupIdentity.UNKNOWN, first, second, foreign));
    assertThat(joining.replica.identity()).isEqualTo(GROUP);
    assertThat(joining.restart().replica.formerAddresses()).contains("n1:1");
  }

  @Test
  void membersWithDataGetAnIdOnlyTogetherOrByTheSetting() {
    n1.lastSlot = 5;
    n2.lastSlot = 5;
    settle(GroupIdentity.UNKNOWN, n1, n2, n3);
    assertThat(n1.replica.waitReason()).contains("n3 has no data", "group-id");

    settle(GROUP, n1, n2, n3);
    assertThat(n1.dial(n2)).isTrue();
    assertThat(n3.stopReason()).isEqualTo(StopReason.DATA_LOST);
  }

  @Test
  void onlyVoterAsksForTheIdIfItsLogHasPromotedAnother() {
    n1.applyMembers(5, List.of(N1), N2);
    settle(GROUP, n1);
    assertThat(n1.replica.awaitsGroupId()).as("it can commit an id by itself").isTrue();

    n1.replica.setLatestConfiguration(Configuration.ofVoters(List.of(N1, N2)));
    settle(GroupIdentity.UNKNOWN, n1);
    assertThat(n1.report().acceptedList()).isZero();
    assertThat(n1.replica.waitReason()).contains("adding a voter", "group-id");

    settle(GROUP, n1);
    assertThat(n1.replica.identity()).isEqualTo(GROUP);
  }

  @Test
  void initIsRefusedUnlessTheGroupStillWaitsForThisMember() {
    TestDirectory first = initial(N1, GROUP);
    assertThat(survey(GroupIdentity.UNKNOWN, n1, n2).objectionToInitializing(N3)).isNull();
    assertThat(survey(GROUP, first).objectionToInitializing(N3)).isNull();
    assertThat(survey(GroupIdentity.UNKNOWN, first).objectionToInitializing(N3))
        .contains("already exists");

    first.applyRecords(2, initial(N3, GROUP));
    assertThat(survey(GROUP, first).objectionToInitializing(N3)).contains("--lost-disk");
  }

  @Test
  void idOfADestroyedGroupIsNotUsedAgain() {
    PeerSurvey all = survey(GROUP, n2, n3);
    var reused = new PeerSurvey(all.configured(), all.reports(), GROUP, Tombstone.NONE.with(GROUP));

    assertThat(n1.replica.discover(false, reused)).isFalse();
    assertThat(n1.replica.waitReason())
        .isEqualTo(reused.objectionToInitializing(N1))
        .contains("another id");
  }

  @Test
  void emptyDirectoryThatIsNoMemberNeedsJoin() {
    TestDirectory only = initial(N1, GROUP);
    only.applyMembers(5, List.of(N1));

    assertThat(n2.replica.discover(false, survey(GROUP, only))).isFalse();
    assertThat(n2.replica.waitReason()).contains("--join");
  }

  private static void settle(GroupIdentity given, TestDirectory... running) {
    for (int round = 0; round < 3; round++) {
      for (TestDirectory each : running) {
        var others =
            Stream.of(running).filter(other -> other != each).toArray(TestDirectory[]::new);
        each.replica.discover(each.lastSlot > 0, survey(given, others));
      }
    }
  }

  @Test
  void emptyDirectoryThatWasStartedWithoutJoinCanStillJoin() {
    TestDirectory member = TestDirectory.initial(N1, GROUP);
    TestDirectory added = TestDirectory.empty(NodeId.of("n4"));
    added.replica.discover(false, survey(GROUP, member));
    assertThat(added.replica.waitReason()).contains("--join");

    added.restart().replica.joinIfUnused();
    added.replica.discover(false, survey(GROUP, member));

    assertThat(added.replica.identity()).isEqualTo(GROUP);
    assertThat(added.replica.isMember()).isFalse();
  }
}
