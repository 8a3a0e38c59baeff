// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import static io.quorate.core.identity.TestDirectory.ALL;
import static io.quorate.core.identity.TestDirectory.GROUP;
import static io.quorate.core.identity.TestDirectory.N1;
import static io.quorate.core.identity.TestDirectory.N2;
import static io.quorate.core.identity.TestDirectory.N3;
import static io.quorate.core.identity.TestDirectory.initial;
import static io.quorate.core.identity.TestDirectory.joining;
import static io.quorate.core.identity.TestDirectory.replacement;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.protocol.StopReason;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Handshakes with a group of three, whose leader n1 has recorded all directories at slot 2. */
final class AdmissionTest {
  private static final NodeId N4 = NodeId.of("n4");

  private final TestDirectory n1 = initial(N1, GROUP);
  private final TestDirectory n2 = initial(N2, GROUP);
  private final TestDirectory n3 = initial(N3, GROUP);

  @BeforeEach
  void recordDirectories() {
    n1.role = Role.LEADER;
    Stream.of(n1, n2, n3).forEach(each -> each.applyRecords(2, n1, n2, n3));
  }

  @Test
  void membersConnectAfterRestarts() {
    assertThat(n1.dial(n2)).isTrue();
    assertThat(n2.restart().dial(n1.restart())).isTrue();
  }

  @Test
  void initialDirectoryConnectsBeforeItsRecordUnlessThePeerHasMetAnother() {
    TestDirectory first = initial(N1, GROUP);
    TestDirectory second = initial(N2, GROUP);
    TestDirectory repeated = initial(N2, GROUP);

    assertThat(first.dial(second)).isTrue();
    assertThat(first.replica.directoryToRecord(N2, 1)).isEqualTo(second.replica.directoryId());
    assertThat(repeated.dial(first.restart())).isFalse();
    assertThat(first.dial(joining(N3, first))).isFalse();
  }

  @Test
  void repeatedInitStopsAtAMemberThatHasNeverMetTheName() {
    TestDirectory again = initial(N3, GROUP);

    assertThat(again.dial(n2)).isFalse();
    assertThat(again.stopReason()).isEqualTo(StopReason.DATA_LOST);
    assertThat(n3.dial(n2)).isTrue();
  }

  @Test
  void differentInitialVotersNeverConnect() {
    var other =
        new TestDirectory(N2, ALL, file -> DirectoryTools.initialize(file, List.of(N1, N2), GROUP));

    assertThat(other.dial(initial(N1, GROUP))).isFalse();
  }

  @Test
  void otherGroupChangesNothingOnEitherSide() {
    TestDirectory foreign = initial(N2, GroupIdentity.of(200));
    foreign.applyMembers(900, List.of(N2));
    byte[] before = n1.disk;

    assertThat(foreign.dial(n1)).isFalse();
    assertThat(n1.dial(foreign)).isFalse();
    assertThat(n1.disk).isEqualTo(before);
    assertThat(foreign.stopReason()).isNull();
  }

  @Test
  void recoveredGroupStopsOnlyAReplicaThatDialsIt() {
    forceRecovery(n1);

    assertThat(n1.dial(n2)).isFalse();
    assertThat(n2.stopReason()).isNull();
    assertThat(n2.dial(n1)).isFalse();
    assertThat(n2.restart().stopReason()).isEqualTo(StopReason.SUPERSEDED);

    DirectoryTools.readmit(n2.replica);
    assertThat(n2.restart().dial(n1)).isFalse();
    assertThat(n2.dial(n3)).isTrue();
  }

  @Test
  void declaredCopiesConnectOnlyToEachOther() {
    TestDirectory first = n1.copy();
    TestDirectory second = n2.copy();
    var addresses = new TreeMap<>(Map.of(N1, "x:1", N2, "y:1"));
    Stream.of(first, second).forEach(copy -> DirectoryTools.declareCopy(copy.replica, addresses));

    assertThat(first.dial(second)).isTrue();
    assertThat(first.dial(n3)).isFalse();
    assertThat(n3.dial(first)).isFalse();
    assertThat(n3.stopReason()).isNull();
  }

  @Test
  void oldCopyStopsAndItsPeerDoesNot() {
    TestDirectory old = n2.copy();
    assertThat(n2.restart().dial(n1)).isTrue();

    assertThat(old.dial(n1)).isFalse();
    assertThat(old.stopReason()).isEqualTo(StopReason.DATA_LOST);
    assertThat(n2.dial(n1)).isTrue();
  }

  @Test
  void leaderRecordsOnlyTheDirectoryAtTheAddressOfANewMember() {
    TestDirectory caller = joining(N4, n1);
    TestDirectory added = joining(N4, n1);
    n1.applyMembers(5, ALL, N4);

    assertThat(caller.dial(n1)).isFalse();
    assertThat(n1.replica.directoryToRecord(N4, 1)).isZero();
    assertThat(n1.dial(added)).isFalse();
    assertThat(n1.replica.directoryToRecord(N4, 1)).isEqualTo(added.replica.directoryId());
    assertThat(n1.replica.directoryToRecord(N4, 2)).isZero();

    n1.applyRecords(6, added);
    assertThat(n1.replica.takeReconnects()).contains(N4);
    assertThat(n1.dial(added)).isTrue();
    assertThat(added.restart().replica.isMember()).isTrue();
    assertThat(caller.dial(n1)).isFalse();
    assertThat(caller.replica.waitReason()).contains("the name is in use");
  }

  @Test
  void laggingMemberAcceptsTheNewHolderOfANameOnlyAfterThatHasTheLog() {
    TestDirectory next = joining(N3, n1);
    n1.applyMembers(5, List.of(N1, N2));
    n1.applyMembers(6, List.of(N1, N2), N3);
    n1.applyRecords(7, next);
    assertThat(n1.dial(next)).isTrue();

    assertThat(next.dial(n2)).isFalse();
    next.lastSlot = 7;
    assertThat(next.dial(n2)).isTrue();
    assertThat(n3.dial(n2)).isFalse();
    assertThat(n3.stopReason()).isEqualTo(StopReason.DATA_LOST);
  }

  @Test
  void removedMemberStillReachesAPeerThatHasNotAppliedTheRemoval() {
    Stream.of(n1, n3).forEach(each -> each.applyMembers(5, List.of(N1, N2)));

    assertThat(n3.dial(n2)).isTrue();
    assertThat(n3.dial(n1)).isFalse();
    assertThat(n3.stopReason()).isEqualTo(StopReason.REMOVED);
  }

  @Test
  void replacementDisconnectsTheOldDirectoryFromEachPeerThatItReaches() {
    assertThat(n2.dial(n3)).isTrue();
    TestDirectory next = replacement(N3, n1);
    assertThat(next.dial(n2)).isFalse();
    assertThat(next.dial(n1)).isFalse();
    assertThat(n1.replica.directoryToRecord(N3, 1)).isEqualTo(next.replica.directoryId());
    n1.applyRecords(5, next);
    assertThat(next.dial(n1)).isTrue();

    // The transport rejects this call, because the name is connected.
    var _ = n2.replica.admit(N3, next.replica.handshake(N2), false, false);

    assertThat(n2.replica.takeReconnects()).contains(N3);
    assertThat(n3.dial(n2)).isFalse();
    assertThat(next.dial(n2)).isTrue();
  }

  @Test
  void abandonedReplacementTakesTheNameNeitherFromAConnectedMemberNorFromItsSuccessor() {
    TestDirectory abandoned = replacement(N3, n1);
    assertThat(n1.dial(n3)).isTrue();
    var _ = n1.replica.admit(N3, abandoned.replica.handshake(N1), false, /* compatible= */ false);
    assertThat(n1.replica.directoryToRecord(N3, 1)).isEqualTo(n3.replica.directoryId());

    n1.applyRecords(5, replacement(N3, n1));
    assertThat(abandoned.dial(n1)).isFalse();
    assertThat(n1.replica.directoryToRecord(N3, 1)).isZero();
  }

  @Test
  void leaderAdmitsAReplacementAheadOfARecordThatDoesNotCommit() {
    n1.lastSlot += 2;
    TestDirectory next = replacement(N3, n1);
    for (int call = 0; call < 3; call++) {
      assertThat(next.dial(n1)).as("no membership change is pending").isFalse();
    }
    n1.replica.setBlockingChange(n1.commitSlot);
    for (int call = 0; call < 3; call++) {
      assertThat(next.dial(n1)).as("the change is committed, but not applied").isFalse();
    }
    n1.replica.setBlockingChange(n1.lastSlot);

    assertThat(next.dial(n2)).isFalse();
    var _ = next.dial(n1);
    assertThat(next.dial(n1)).isTrue();
    assertThat(next.dial(n2)).isTrue();
    assertThat(n3.dial(n2)).isFalse();

    assertThat(n1.replica.directoryToRecord(N3, 1)).isEqualTo(next.replica.directoryId());
  }

  @Test
  void replacementStopsIfTheChangeThatItWasAdmittedAheadOfRemovesIt() {
    long change = ++n1.lastSlot;
    n1.replica.setBlockingChange(change);
    TestDirectory next = replacement(N3, n1);
    var _ = next.dial(n1);
    assertThat(next.dial(n1)).isTrue();

    n1.applyMembers(change, List.of(N1, N2));

    assertThat(next.dial(n1)).isFalse();
    assertThat(next.stopReason()).isEqualTo(StopReason.REMOVED);
  }

  @Test
  void restartedLeaderDoesNotTakeAnOldChangeForAPendingOne() {
    n1.commitSlot = 0;
    n1.replica.setBlockingChange(1);
    TestDirectory next = replacement(N3, n1);

    for (int call = 0; call < 3; call++) {
      assertThat(next.dial(n1)).isFalse();
    }
  }

  @Test
  void earlyAdmissionOfADeposedLeaderDoesNotDisplaceALaterReplacement() {
    n1.lastSlot = 40;
    n1.replica.setBlockingChange(n1.lastSlot);
    TestDirectory first = replacement(N3, n1);
    var _ = first.dial(n1);
    assertThat(first.dial(n1)).isTrue();

    n2.applyRecords(12, first);
    TestDirectory second = replacement(N3, n2);
    Stream.of(n2, second).forEach(each -> each.applyRecords(14, second));

    assertThat(n1.dial(n2)).isTrue();
    assertThat(second.dial(n1)).isTrue();
    assertThat(first.dial(n2)).isFalse();
  }

  @Test
  void memberWithAFullDiskAcceptsOnlyTheDirectoriesThatItHasStored() {
    TestDirectory next = replacement(N3, n1);
    n1.applyRecords(5, next);
    assertThat(next.dial(n1)).isTrue();

    n2.isFull = true;
    assertThat(next.dial(n2)).isFalse();
    assertThat(n1.dial(n2)).isTrue();

    n2.isFull = false;
    assertThat(next.dial(n2)).isTrue();
    assertThat(n3.dial(n2.restart())).isFalse();
  }

  @Test
  void abandonedReplacementDoesNotTakeAVacantName() {
    TestDirectory leader = initial(N1, GROUP);
    leader.role = Role.LEADER;
    TestDirectory abandoned = replacement(N3, leader);
    leader.applyMembers(5, List.of(N1, N2));
    leader.applyMembers(6, List.of(N1, N2), N3);

    assertThat(abandoned.dial(leader)).isFalse();
    assertThat(leader.replica.directoryToRecord(N3, 1)).isZero();
  }

  @Test
  void recoveredGroupAtAnotherAddressStopsNothing() {
    assertThat(n2.dial(n1)).isTrue();
    TestDirectory staging = n1.copy();
    forceRecovery(staging);
    staging.address = "staging:1";

    assertThat(n2.dial(staging.restart())).isFalse();
    assertThat(n2.stopReason()).isNull();
  }

  @Test
  void handshakeThatLedToNoConnectionDoesNotBlockAReplacement() {
    assertThat(n1.dial(n3)).isTrue();
    TestDirectory next = replacement(N3, n1);

    assertThat(next.dial(n1)).isFalse();
    assertThat(n1.replica.directoryToRecord(N3, 1)).isEqualTo(next.replica.directoryId());
  }

  @Test
  void newMemberWithTheIdOfAnAncestorFollowsTheRecoveredGroup() {
    TestDirectory added = joining(N4, n1);
    forceRecovery(n1);

    assertThat(added.dial(n1)).isFalse();
    assertThat(added.stopReason()).isNull();
    assertThat(added.replica.identity()).isEqualTo(n1.replica.identity());
  }

  @Test
  void misdirectedCallStopsNothing() {
    n1.applyMembers(5, List.of(N1, N2));

    assertThat(n3.replica.admit(N1, n1.replica.handshake(N2), false, true)).isNotNull();
    assertThat(n3.stopReason()).isNull();
  }

  @Test
  void truncatedHandshakeIsRejected() {
    byte[] whole = n2.replica.handshake(N1);
    for (int length = 0; length < whole.length; length++) {
      assertThat(n1.replica.admit(N2, Arrays.copyOf(whole, length), true, true).reason())
          .contains("invalid handshake");
    }
  }

  private static void forceRecovery(TestDirectory survivor) {
    byte[] alone = Configuration.ofVoters(List.of(survivor.name)).encode();
    Entry entry = Entry.control(EntryKind.CONFIGURATION, 9, 3, 1, 0, ChainHash.ROOT, alone);
    DirectoryTools.forceSingleMember(survivor.replica, entry, 77, true);
  }
}
