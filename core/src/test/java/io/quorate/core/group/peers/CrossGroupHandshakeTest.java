// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.greeting.Handshake;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.port.SmallFile;
import io.quorate.core.protocol.ReplicaStatus;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests handshakes between replicas that belong to different groups with the same group and node
 * names.
 */
final class CrossGroupHandshakeTest {
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");
  private static final NodeId N3 = NodeId.of("n3");
  private static final NodeId N4 = NodeId.of("n4");
  private static final List<NodeId> ALL = List.of(N1, N2, N3);
  private static final GroupIdentity PRODUCTION = GroupIdentity.of(100);
  private static final GroupIdentity TEST = GroupIdentity.of(200);

  private final SplittableRandom random = new SplittableRandom(1);

  /** A data directory and the replica that runs on it. */
  private final class Node implements SmallFile {
    private final NodeId self;
    private byte @Nullable [] disk;
    private Membership replica;

    Node(NodeId self, GroupIdentity id) {
      this.self = self;
      replica = start();
      replica.storeGroupId(id);
    }

    Membership start() {
      return start(ALL);
    }

    /** Starts on an empty directory as a joining replica. */
    void startToJoin() {
      disk = null;
      start(List.of());
    }

    private Membership start(List<NodeId> members) {
      replica = Membership.read(this, self, members, random.nextLong());
      replica.recordStartup(
          () -> new ReplicaStatus(self, Role.FOLLOWER, "", 1, null, "", 1, 0, 0, 0, List.of()));
      return replica;
    }

    /**
     * Performs a handshake. Returns the reason why this replica rejects the other, or null if it
     * accepts it.
     */
    @Nullable String handshake(Node other) {
      Handshake ours = replica.handshake(other.self);
      Handshake theirs = other.replica.handshake(self);
      var _ = other.replica.admit(self, ours, true, true);
      return replica.admit(other.self, theirs, true, true);
    }

    @Override
    public byte @Nullable [] read() {
      return disk;
    }

    @Override
    public void replace(byte[] bytes) {
      disk = bytes;
    }
  }

  /** Returns n1 and n2 of a group, after a handshake between them. */
  private List<Node> group(GroupIdentity id) {
    Node n1 = new Node(N1, id);
    Node n2 = new Node(N2, id);
    assertThat(n1.handshake(n2)).isNull();
    return List.of(n1, n2);
  }

  /**
   * Replaces n1 with n4 in the member's group, and returns n4 after a handshake with the member.
   */
  private Node joined(Node member, GroupIdentity id) {
    Node n4 = new Node(N4, id);
    Configuration changed = Configuration.ofVoters(List.of(N2, N3, N4));
    member.replica.onCommitted(60, changed);
    n4.replica.onCommitted(60, changed);
    assertThat(n4.handshake(member)).isNull();
    return n4;
  }

  private static void forceRecovery(Node survivor, long slot, long lineage) {
    byte[] alone = Configuration.ofVoters(List.of(survivor.self)).encode();
    survivor.replica.forceSingleMember(
        Entry.control(EntryKind.CONFIGURATION, slot, 3, 1, 0, ChainHash.ROOT, alone), lineage);
  }

  private static void assertRejectedWithoutStateChange(Node production, Node other, String reason) {
    byte @Nullable [] before = production.disk;

    assertThat(production.handshake(other)).contains(reason);

    assertThat(production.disk).isEqualTo(before);
    assertThat(production.replica.exclusionReason()).isNull();
  }

  @Test
  void groupIdSurvivesRestart() {
    assertThat(new Node(N1, PRODUCTION).start().identity()).isEqualTo(PRODUCTION);
  }

  @Test
  void replicaOfAnotherGroupIsRejected() {
    List<Node> production = group(PRODUCTION);
    Node other = group(TEST).getFirst();

    assertRejectedWithoutStateChange(production.getLast(), other, "n1 belongs to another group");

    assertThat(other.replica.exclusionReason()).isNull();
    assertThat(production.getFirst().handshake(production.getLast())).isNull();
  }

  @Test
  void groupsWithoutIdsAreDistinguishedByStartHistory() {
    assertRejectedWithoutStateChange(
        group(GroupIdentity.UNKNOWN).getLast(),
        group(GroupIdentity.UNKNOWN).getFirst(),
        "n2 has recorded start 1");
  }

  @Test
  void restoredGroupCannotExcludeOriginalGroup() {
    Node restored = new Node(N1, GroupIdentity.UNKNOWN);
    RestoredMembershipWriter.write(restored, N1, ALL, 1_800_000_000, new byte[32]);
    restored.start();

    assertRejectedWithoutStateChange(group(PRODUCTION).getLast(), restored, "another group");
  }

  @Test
  void ignoresNewerMembershipFromDifferentGroup() {
    Node other = new Node(NodeId.of("n4"), TEST);
    other.replica.onCommitted(900, Configuration.ofVoters(List.of(other.self)));

    assertRejectedWithoutStateChange(group(PRODUCTION).getLast(), other, "another group");
  }

  @Test
  void newMemberWithoutGroupIdCannotExcludeReplica() {
    Node n4 = joined(new Node(N2, GroupIdentity.UNKNOWN), GroupIdentity.UNKNOWN);

    assertRejectedWithoutStateChange(group(PRODUCTION).getLast(), n4, "did not send a group id");
  }

  @Test
  void ignoresNewerMembershipFromGroupWithoutId() {
    Node other = new Node(N4, GroupIdentity.UNKNOWN);
    other.replica.onCommitted(900, Configuration.ofVoters(List.of(N4)));

    assertRejectedWithoutStateChange(group(PRODUCTION).getLast(), other, "did not send a group id");
  }

  @Test
  void recoveredPeerWithoutGroupIdCannotExcludeReplica() {
    Node recovered = new Node(N1, GroupIdentity.UNKNOWN);
    Membership.writeAfterLostDisk(recovered, ALL, 1_800_000_000);
    recovered.start();
    assertThat(recovered.handshake(new Node(N2, GroupIdentity.UNKNOWN))).isNull();

    assertRejectedWithoutStateChange(
        group(PRODUCTION).getLast(), recovered, "did not send a group id");
  }

  @Test
  void survivorWithoutGroupIdExcludesEmptyAndStaleReplicas() {
    List<Node> group = group(GroupIdentity.UNKNOWN);
    Node survivor = group.getFirst();
    Node n2 = group.getLast();
    n2.replica.storeGroupId(PRODUCTION);
    byte @Nullable [] copy = n2.disk;
    n2.start();
    assertThat(survivor.handshake(n2)).isNull();

    n2.disk = copy;
    n2.start();
    assertThat(n2.handshake(survivor)).contains("n1 has recorded start 2");
    assertThat(new Node(N2, TEST).handshake(survivor)).contains("n1 has recorded start 2");
  }

  @Test
  void survivorExcludesRebootstrappedMajority() {
    Node survivor = group(PRODUCTION).getFirst();
    Node n2 = new Node(N2, TEST);
    assertThat(n2.handshake(new Node(N3, TEST))).isNull();

    assertRejectedWithoutStateChange(survivor, n2, "another group");

    assertThat(n2.start().exclusionReason()).contains("n1 has recorded start 1");
  }

  @Test
  void survivorExcludesEmptyReplicasAfterForcedRecovery() {
    for (GroupIdentity id : List.of(TEST, GroupIdentity.UNKNOWN)) {
      Node survivor = group(PRODUCTION).getFirst();
      forceRecovery(survivor, 7, 4711);
      survivor.replica.onCommitted(9, Configuration.ofVoters(ALL));
      Node joined = new Node(N2, PRODUCTION);
      joined.startToJoin();
      assertThat(survivor.handshake(joined)).isNull();
      Node empty = new Node(N2, id);

      assertRejectedWithoutStateChange(
          survivor,
          empty,
          id.isKnown()
              ? "n2 belongs to another group"
              : "n2 has outdated data that predates a forced recovery");

      assertThat(empty.start().exclusionReason()).contains("n1 has recorded start 1");
    }
  }

  @Test
  void restoredReplicaIsNotReportedAsOutdatedAfterForcedRecovery() {
    Node lost = group(PRODUCTION).getLast();
    forceRecovery(lost, 7, 4711);
    Node restored = new Node(N1, GroupIdentity.UNKNOWN);
    RestoredMembershipWriter.write(restored, N1, ALL, 1_800_000_000, new byte[32]);
    restored.start();

    assertRejectedWithoutStateChange(restored, lost, "n2 belongs to another group");
    assertRejectedWithoutStateChange(lost, restored, "n1 belongs to another group");
  }

  @Test
  void survivorOfSecondForcedRecoveryIsNotReportedAsOutdated() {
    List<Node> group = group(PRODUCTION);
    forceRecovery(group.getFirst(), 7, 4711);
    forceRecovery(group.getLast(), 9, 4713);

    assertRejectedWithoutStateChange(group.getFirst(), group.getLast(), "different runs");
    assertRejectedWithoutStateChange(group.getLast(), group.getFirst(), "different runs");
  }

  @Test
  void inboundPeerCannotExcludeGroupWithUnstartedMember() {
    Node other = group(TEST).getFirst();
    Node n2 = new Node(N2, PRODUCTION);

    assertThat(n2.replica.onInboundHandshake(N1, other.replica.handshakeFor(N2)))
        .contains("another group");

    assertThat(n2.start().exclusionReason()).isNull();
  }

  @Test
  void survivorExcludesStaleReplicasWithDifferentGroupId() {
    List<Node> group = group(GroupIdentity.UNKNOWN);
    Node survivor = group.getFirst();
    Node n2 = group.getLast();
    byte @Nullable [] copy = n2.disk;
    n2.start().storeGroupId(PRODUCTION);
    survivor.replica.storeGroupId(PRODUCTION);
    assertThat(survivor.handshake(n2)).isNull();

    n2.disk = copy;
    n2.start().storeGroupId(TEST);

    assertThat(survivor.handshake(n2)).isNotNull();
    assertThat(n2.replica.exclusionReason()).contains("n1 has recorded start 2");
  }

  @Test
  void replicasOfDifferentBucketsRejectEachOther() {
    Membership production = Membership.registered(N2, 2);
    Membership other = Membership.registered(N1, 1);
    production.storeGroupId(PRODUCTION);
    assertThat(production.onOutboundHandshake(N1, other.handshakeFor(N2))).isNull();

    other.storeGroupId(TEST);

    assertThat(production.onOutboundHandshake(N1, other.handshakeFor(N2)))
        .contains("another group");
  }
}
