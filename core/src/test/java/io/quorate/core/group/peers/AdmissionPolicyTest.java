// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import static io.quorate.core.group.peers.TestDirectory.ALL;
import static io.quorate.core.group.peers.TestDirectory.N1;
import static io.quorate.core.group.peers.TestDirectory.N2;
import static io.quorate.core.group.peers.TestDirectory.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.greeting.Handshake;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.Member;
import io.quorate.core.group.Part;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Sequences of operator actions that reuse names and addresses. */
final class AdmissionPolicyTest {
  private static final GroupIdentity GROUP = GroupIdentity.of(100);
  private static final GroupIdentity OTHER = GroupIdentity.of(200);

  private final TestDirectory n1 = new TestDirectory(N1, ALL).in(GROUP);
  private final TestDirectory n2 = new TestDirectory(N2, ALL).in(GROUP);
  private final TestDirectory n3 = new TestDirectory(N3, ALL).in(GROUP);

  @Test
  void claimAboutAnEarlierHolderOfTheNameHasNoEffect() {
    assertThat(n1.dial(n2) && n1.dial(n3)).isTrue();
    var rebuilt = new TestDirectory(N1, List.of());
    assertThat(rebuilt.dial(n3)).isFalse();
    assertThat(rebuilt.state()).isEqualTo("waits");

    n2.replica.onCommitted(10, Configuration.ofVoters(List.of(N2, N3)));
    n2.replica.onCommitted(20, Configuration.ofVoters(ALL));

    assertThat(rebuilt.dial(n2)).isTrue();
    assertThat(n3.dial(rebuilt)).as("n3 could win its vote in the old configuration").isFalse();
    rebuilt.lastSlot = 20;
    assertThat(n3.restart().dial(rebuilt.restart())).isTrue();
    assertThat(n1.restart().dial(n3)).isFalse();
    assertThat(n1.state()).isEqualTo("DATA_LOST");
  }

  @Test
  void peerThatNeverMetAWipedMemberCannotOverruleOneThatDid() {
    assertThat(n1.dial(n2)).isTrue();
    var wiped = new TestDirectory(N1, List.of());

    assertThat(wiped.dial(n2)).isFalse();
    assertThat(wiped.restart().dial(n3)).isFalse();
    assertThat(wiped.replica.isMember()).isFalse();
    assertThat(n1.dial(n3)).as("the original disk is mounted again").isTrue();
  }

  @Test
  void unrelatedChangeDoesNotMakeAWipedMemberTheLaterHolder() {
    assertThat(n1.dial(n2)).isTrue();
    var changed = Configuration.ofVoters(List.of(N1, N2, N3, NodeId.of("n4")));
    n2.replica.onCommitted(20, changed);
    n3.replica.onCommitted(20, changed);

    var refusedFirst = new TestDirectory(N1, List.of());
    assertThat(refusedFirst.dial(n2) || refusedFirst.dial(n3)).isFalse();

    var admittedFirst = new TestDirectory(N1, List.of());
    assertThat(admittedFirst.dial(n3)).isTrue();
    assertThat(admittedFirst.dial(n2)).isFalse();
    assertThat(admittedFirst.replica.exclusion()).isNull();
  }

  @Test
  void lateMessageOfARemovedPeerDoesNotReserveItsName() {
    assertThat(n1.dial(n2)).isTrue();
    removeAndAddN1(n2);
    n2.replica.setConnected(N1, true);

    assertThat(n2.replica.admittedDirectory(N1)).isNull();
  }

  @Test
  void higherCreationStampReplacesALostDiskButNotALaterMember() {
    TestDirectory removed = replaceDisk(1000);
    assertThat(removed.dial(n2)).isTrue();
    removed.role = Role.FOLLOWER;
    removeAndAddN1(n2);
    removeAndAddN1(n3);
    var rebuilt = new TestDirectory(N1, List.of());
    assertThat(rebuilt.dial(n2) && rebuilt.dial(n3)).isTrue();

    assertThat(removed.restart().dial(n2)).isFalse();
    assertThat(rebuilt.dial(n2)).isTrue();

    TestDirectory recovered = replaceDisk(2000);
    assertThat(recovered.dial(n2)).isTrue();
    recovered.role = Role.FOLLOWER;
    assertThat(recovered.restart().dial(n3)).isTrue();
  }

  @Test
  void callerFromAnotherGroupDoesNotKeepAJoiningReplicaWaiting() {
    TestDirectory foreign = new TestDirectory(N2, ALL).in(OTHER);
    record(5000, new TestDirectory(N1, ALL), foreign);
    var joining = new TestDirectory(N1, List.of());
    assertThat(foreign.dial(joining)).isFalse();

    removeAndAddN1(n2);
    assertThat(joining.dial(n2)).isTrue();
  }

  @Test
  void slotOfAnOlderHistoryDoesNotKeepAJoiningReplicaWaiting() {
    record(5000, n1, n3);
    n2.forceRecovery(10);
    n2.replica.onCommitted(20, Configuration.ofVoters(ALL));
    var joining = new TestDirectory(N1, List.of());

    assertThat(joining.dial(n3)).isFalse();
    assertThat(joining.restart().dial(n2)).isTrue();
    assertThat(joining.replica.isEarlierHolderOnlyVoter(Configuration.ofVoters(List.of(N1)), 20))
        .isFalse();
  }

  @Test
  void leaderOfAnotherGroupDoesNotEraseAReportedSlot() {
    assertThat(n1.dial(n2)).isTrue();
    TestDirectory foreign = new TestDirectory(N2, ALL).in(OTHER);
    assertThat(new TestDirectory(N1, ALL).in(OTHER).dial(foreign)).isTrue();
    foreign.role = Role.LEADER;
    var wiped = new TestDirectory(N1, List.of());

    assertThat(wiped.dial(n2) || foreign.dial(wiped) || wiped.dial(n3)).isFalse();
  }

  @Test
  void addedMachineWithAnotherHistoryDoesNotStopTheGroup() {
    n1.replica.onCommitted(
        20,
        new Configuration(
            List.of(new Member(N1, Part.VOTER, ""), new Member(N2, Part.JOINING, "n2:1")), 0));

    for (TestDirectory added : List.of(n2, new TestDirectory(N2, ALL).in(OTHER))) {
      added.forceRecovery(9);
      assertThat(n1.dial(added)).isFalse();
      assertThat(n1.state()).isEmpty();
    }
  }

  @Test
  void removedMachineCannotTakeItsNameBackFromAnotherAddress() {
    n2.replica.onCommitted(10, Configuration.ofVoters(List.of(N2)));
    n2.replica.onCommitted(
        20,
        new Configuration(
            List.of(new Member(N1, Part.VOTER, "new:1"), new Member(N2, Part.VOTER, "")), 0));

    assertThat(n1.dial(n2)).isFalse();
    assertThat(new TestDirectory(N1, List.of()).dial(n2)).as("a leftover --join").isFalse();
    n2.role = Role.LEADER;
    assertThat(n2.dial(new TestDirectory(N1, List.of()))).isTrue();
  }

  @Test
  void followerOfARecoveredGroupCannotClaimAnEmptyDirectory() {
    n2.forceRecovery(10);
    n2.replica.onCommitted(20, Configuration.ofVoters(ALL));
    var joining = new TestDirectory(N1, List.of());

    assertThat(n2.dial(joining)).isFalse();
    assertThat(joining.dial(n2)).isTrue();
  }

  @Test
  void excludedReplicaCannotAdmitAJoiningOne() {
    assertThat(n1.dial(n2)).isTrue();
    var wiped = new TestDirectory(N1, ALL);
    assertThat(wiped.dial(n2)).isFalse();
    var joining = new TestDirectory(N3, List.of());

    assertThat(wiped.dial(joining)).isFalse();
    assertThat(joining.replica.isMember()).isFalse();
  }

  @Test
  void replayNeitherRestoresNorDropsRecords() {
    record(5, n1, n2);
    n2.replica.onCommitted(10, Configuration.ofVoters(List.of(N2, N3)));
    n2.replica.onCommitted(20, Configuration.ofVoters(ALL));
    record(5, n1, n2.restart());
    var rebuilt = new TestDirectory(N1, List.of());
    rebuilt.lastSlot = 20;
    assertThat(rebuilt.dial(n2) && rebuilt.dial(n3)).isTrue();

    n3.replica.onCommitted(10, Configuration.ofVoters(List.of(N2, N3)));
    n3.replica.onCommitted(20, Configuration.ofVoters(ALL));

    assertThat(new TestDirectory(N1, List.of()).dial(n3)).isFalse();
  }

  @Test
  void memberThatConnectedAfterItsRemovalDoesNotKeepItsName() {
    n2.replica.onCommitted(10, Configuration.ofVoters(List.of(N2, N3)));
    n2.replica.setLatestConfiguration(
        Configuration.ofVoters(ALL)); // As Paxos does after a restart.
    assertThat(n1.dial(n2)).isTrue();

    n2.replica.onCommitted(20, Configuration.ofVoters(ALL));

    assertThat(new TestDirectory(N1, List.of()).dial(n2)).isTrue();
  }

  @Test
  void memberThatReplaysOldConfigurationsAdmitsNoOne() {
    n2.replica.onCommitted(10, Configuration.ofVoters(List.of(N1, N2)));
    n2.replica.onCommitted(20, Configuration.ofVoters(ALL));
    var joined = new TestDirectory(N3, List.of());
    assertThat(joined.dial(new TestDirectory(N1, List.of()))).isFalse();
    assertThat(joined.dial(n2)).isTrue();
    joined.replica.onCommitted(10, Configuration.ofVoters(List.of(N1, N2)));
    var wiped = new TestDirectory(N1, List.of());

    assertThat(wiped.dial(joined) || joined.dial(wiped)).isFalse();
    assertThat(wiped.replica.isMember()).isFalse();
  }

  @Test
  void logExposesAWipedMemberToAPeerThatNeverMetIt() {
    record(5, n1, n3);
    var wiped = new TestDirectory(N1, ALL);

    assertThat(wiped.dial(n3.restart())).isFalse();
    assertThat(wiped.state()).isEqualTo("DATA_LOST");
  }

  @Test
  void logOrdersReplacedDisksWhateverTheClock() {
    TestDirectory first = replaceDisk(2000);
    assertThat(first.dial(n3)).isTrue();
    first.role = Role.FOLLOWER;
    record(5, first, n3);
    TestDirectory second = replaceDisk(1000);
    assertThat(second.dial(n2)).isTrue();
    second.role = Role.FOLLOWER;

    assertThat(second.dial(n3)).isFalse();
    assertThat(second.replica.exclusion()).isNull();
    record(9, second, n2);

    assertThat(second.dial(n3)).isTrue();
    assertThat(first.dial(n2)).isFalse();
    assertThat(first.state()).isEqualTo("DATA_LOST");
  }

  @Test
  void replacementOutranksADirectoryThatAPeerKnowsOnlyFromTheLog() {
    record(5, replaceDisk(2000), n2);
    TestDirectory second = replaceDisk(1000);

    assertThat(second.dial(n2)).isFalse();
    assertThat(second.dial(n2)).isTrue();

    assertThat(n2.replica.admittedDirectory(N1).creationStamp()).isGreaterThan(2000);
  }

  @Test
  void firstReplicaStopsWhenItsFormerGroupCalls() {
    assertThat(n1.dial(n2)).isTrue();
    TestDirectory empty = new TestDirectory(N1, List.of(N1)).in(OTHER);

    assertThat(n2.restart().dial(empty)).isFalse();

    assertThat(empty.restart().state()).isEqualTo("DUPLICATE_GROUP");
    assertThat(n2.state()).isEmpty();
    empty.replica.readmit();
    assertThat(n2.dial(empty.restart())).isFalse();
    assertThat(empty.state()).isEmpty();
  }

  @Test
  void firstReplicaStopsWhenItsFormerGroupCallsFromAnObjectStore() {
    n2.onObjectStore().in(GROUP).role = Role.LEADER;
    TestDirectory empty = new TestDirectory(N1, List.of(N1)).in(OTHER);
    n2.replica.setLatestConfiguration(Configuration.ofVoters(ALL));
    n2.dialIncompatible(empty);
    assertThat(empty.state()).as("n1 has never registered at this address").isEmpty();

    n2.replica.setLatestConfiguration(
        new Configuration(List.of(new Member(N1, Part.VOTER, "n1:1")), 0));
    TestDirectory ofThree = new TestDirectory(N1, ALL).in(OTHER);
    n2.dialIncompatible(ofThree);
    n2.dialIncompatible(empty);

    assertThat(ofThree.state()).isEmpty();
    assertThat(empty.state()).isEqualTo("DUPLICATE_GROUP");
  }

  @Test
  void callerWithAWrongAddressCannotStopAGroup() {
    assertThat(n1.dial(n2)).isTrue();
    n2.role = Role.LEADER;
    TestDirectory production = new TestDirectory(N1, List.of(N1)).in(OTHER);
    production.replica.setAddress("production:1");

    assertThat(n2.dial(production)).isFalse();
    assertThat(production.state()).isEmpty();
  }

  @Test
  void oldMachineOfADeletedGroupCannotStopItsSuccessor() {
    assertThat(n1.dial(n3)).isTrue();
    TestDirectory successor = new TestDirectory(N1, List.of(N1, N2)).in(OTHER);

    assertThat(n3.dial(successor)).isFalse();
    assertThat(successor.state()).isEmpty();
  }

  /** A second group that was created by mistake has the same files, so it cannot stop either. */
  @Test
  void oldMachineCannotStopASuccessorThatKnowsItsNamesakeOnlyFromTheLog() {
    assertThat(n1.dial(n3)).isTrue();
    TestDirectory successor = new TestDirectory(N1, ALL).in(OTHER);
    record(5, new TestDirectory(N3, ALL).in(OTHER), successor);

    assertThat(successor.dial(n3) || n3.dial(successor)).isFalse();
    assertThat(successor.state()).isEmpty();
  }

  @Test
  void descendantStopsAReplicaOnlyFromAMembersAddress() {
    assertThat(n1.dial(n2)).isTrue();
    n1.forceRecovery(7);

    assertThat(n1.restart().dial(n2)).isFalse();
    assertThat(n2.state()).isEmpty();
    assertThat(n2.dial(n1)).isFalse();
    assertThat(n2.restart().state()).isEqualTo("SUPERSEDED");

    n2.replica.readmit();
    assertThat(n2.restart().dial(n1)).isFalse();
    assertThat(n2.dial(n3)).isTrue();
  }

  @Test
  void newMemberKeepsTheRecoveredHistoryWhileItReplaysTheOldId() {
    n1.forceRecovery(7);
    n1.replica.onCommitted(9, Configuration.ofVoters(ALL));
    var joined = new TestDirectory(N2, List.of());
    assertThat(joined.dial(n1)).isTrue();

    joined.in(GROUP).restart();

    assertThat(joined.replica.history()).isEqualTo(n1.replica.history());
    assertThat(joined.dial(n1)).isTrue();
  }

  @Test
  void activeFeatureLevelRejectsOnlyReleasesThatCannotReadIt() {
    n1.replica.requireFeatureLevel(1);

    assertThat(n1.replica.onInboundHandshake(N2, n2.replica.handshakeFor(N1)))
        .contains("Upgrade n2");
    assertThat(n2.dial(n1)).isTrue();
  }

  @Test
  void extensionMayBeLongerButNotShorter() {
    Handshake sent = n2.replica.handshake(N1);
    int length = sent.extension().length;
    // Release 93c39806 sends neither the addressee nor the fields after it.
    int released =
        length
            - 2 * Long.BYTES
            - 6 * Integer.BYTES
            - (1 + ALL.size()) * (Integer.BYTES + N1.value().length());
    for (int cut = 1; cut < length + 8; cut++) {
      var received = new Handshake(sent.greeting(), Arrays.copyOf(sent.extension(), cut));
      assertThat(n1.replica.admit(N2, received, true, true) == null)
          .isEqualTo(cut >= length || cut == released);
    }
  }

  private static void removeAndAddN1(TestDirectory peer) {
    peer.replica.onCommitted(10, Configuration.ofVoters(List.of(N2, N3)));
    peer.replica.onCommitted(20, Configuration.ofVoters(ALL));
  }

  private static TestDirectory replaceDisk(long wallSeconds) {
    var replacement = new TestDirectory(N1, ALL);
    Membership.writeAfterLostDisk(replacement, ALL, wallSeconds, GroupHistory.of(GROUP));
    replacement.role = Role.RECOVERING;
    return replacement.restart();
  }

  /** Applies the log's record of a directory on its own replica and on one peer. */
  private static void record(long slot, TestDirectory member, TestDirectory peer) {
    MemberDirectory directory = member.replica.admittedDirectory(member.name).heldAt(slot);
    for (TestDirectory each : List.of(member, peer)) {
      each.replica.requireFeatureLevel(1);
      each.replica.onDirectoriesApplied(slot, Map.of(member.name, directory));
    }
  }
}
