// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.greeting.Greeting;
import io.quorate.core.greeting.Handshake;
import io.quorate.core.greeting.Starts;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import io.quorate.core.protocol.ReplicaStatus;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class MembershipTest {
  private static final NodeId A = NodeId.of("a");
  private static final NodeId B = NodeId.of("b");
  private static final NodeId C = NodeId.of("c");
  private static final List<NodeId> ALL = List.of(A, B, C);

  private final SplittableRandom random = new SplittableRandom(1);

  /** A replica and its data directory, which survives restarts. */
  private final class TestNode {
    private final NodeId self;
    private byte @Nullable [] disk;
    private boolean full;
    private Runnable duringWrite = () -> {};
    private Runnable beforeNextStatus = () -> {};
    private long lastSlot;
    private Role role = Role.FOLLOWER;
    private List<ReplicaStatus.Peer> peers = List.of();
    private Membership replica;

    TestNode(NodeId self) {
      this.self = self;
      replica = start();
    }

    Membership start() {
      replica =
          Membership.read(
              new SmallFile() {
                @Override
                public byte @Nullable [] read() {
                  return disk;
                }

                @Override
                public void replace(byte[] bytes) {
                  duringWrite.run();
                  if (full) {
                    throw new StorageFault("full");
                  }
                  disk = bytes;
                }
              },
              self,
              ALL,
              random.nextLong());
      replica.recordStartup(this::status);
      return replica;
    }

    private ReplicaStatus status() {
      Runnable concurrent = beforeNextStatus;
      beforeNextStatus = () -> {};
      concurrent.run();
      return new ReplicaStatus(self, role, "", 1, null, "", 1, lastSlot, lastSlot, lastSlot, peers);
    }

    /** Performs a handshake, and returns true if both sides accept it. */
    boolean handshakeWith(TestNode other) {
      Handshake here = replica.handshake(other.self);
      String refusedThere = other.replica.admit(self, here, true, true);
      String refused = replica.admit(other.self, other.replica.handshake(self), true, true);

      return refused == null && refusedThere == null;
    }
  }

  private final TestNode a = new TestNode(A);
  private final TestNode b = new TestNode(B);

  @Test
  void handshakeNeitherWaitsForAWriteNorReportsIt() {
    List<Greeting> sent = new ArrayList<>();
    Runnable networkThread =
        () -> {
          a.replica.setLatestConfiguration(a.replica.configuration());
          assertThat(a.replica.exclusionReason()).isNull();
          sent.add(a.replica.handshake(B).greeting());
        };
    a.duringWrite =
        () ->
            assertThat(CompletableFuture.runAsync(networkThread, task -> new Thread(task).start()))
                .succeedsWithin(Duration.ofMinutes(1));

    assertThat(a.handshakeWith(b)).isTrue();

    assertThat(sent).singleElement().extracting(Greeting::receiver).isNull();
    assertThat(a.replica.handshakeFor(B).receiver()).isNotNull();
  }

  @Test
  void handshakeIsNotTornByAConcurrentAdmission() {
    assertThat(a.handshakeWith(b)).isTrue();
    b.start();
    a.beforeNextStatus = () -> assertThat(a.handshakeWith(b)).isTrue();

    assertThat(a.replica.handshake(B).greeting().receiver().last().id())
        .isEqualTo(b.replica.startId());
  }

  @Test
  void ignoresTheClaimsOfACallerThatExpectedAnotherReplica() {
    TestNode c = new TestNode(C);
    assertThat(a.handshakeWith(b) && a.handshakeWith(c)).isTrue();

    assertThat(c.replica.admit(A, a.replica.handshake(B), false, true)).contains("a expected b");
    assertThat(c.replica.onInboundHandshake(A, a.replica.handshakeFor(B)))
        .as("an earlier release")
        .contains("expected another replica");

    assertThat(a.handshakeWith(c)).isTrue();
  }

  @Test
  void acceptsPeersAfterAnyNumberOfRestarts() {
    for (int i = 0; i < 3 * Starts.KEPT_MAX; i++) {
      assertThat(a.handshakeWith(b)).isTrue();
      a.start();
      if (i % 3 == 0) {
        b.start();
      }
    }
    assertThat(a.replica.exclusionReason()).isNull();
    assertThat(b.replica.exclusionReason()).isNull();
  }

  @Test
  void outdatedDirectoryStaysExcludedAcrossRestarts() {
    byte @Nullable [] copy = a.disk;
    a.start();
    assertThat(a.handshakeWith(b)).isTrue();

    a.disk = copy;
    a.start();

    assertThat(a.handshakeWith(b)).isFalse();
    assertThat(a.replica.exclusionReason())
        .contains("empty or outdated: b has recorded start 2")
        .contains("quorate recover --lost-disk");
    assertThat(b.replica.exclusionReason()).isNull();
    for (int i = 0; i < 2 * Starts.KEPT_MAX; i++) {
      a.start();
      assertThat(a.replica.exclusionReason()).isNotNull();
      assertThat(a.handshakeWith(b)).isFalse();
    }
  }

  @Test
  void emptyDirectoryOfKnownPeerIsExcluded() {
    assertThat(a.handshakeWith(b)).isTrue();

    a.disk = null;
    a.start();
    b.start();

    assertThat(a.handshakeWith(b)).isFalse();
    assertThat(a.replica.exclusionReason()).contains("b has recorded start 1");
  }

  @Test
  void detectsCopyFromSameStartByShorterLog() {
    assertThat(a.handshakeWith(b)).isTrue();
    byte @Nullable [] copy = a.disk;
    b.role = Role.LEADER;
    b.lastSlot = 90;
    b.peers = List.of(new ReplicaStatus.Peer(A, "", 100, 0));
    b.replica.onDisconnect(A);
    b.role = Role.FOLLOWER;
    b.start();

    a.disk = copy;
    a.lastSlot = 89;
    a.start();
    assertThat(a.handshakeWith(b)).isFalse();
    assertThat(a.replica.exclusionReason())
        .contains("acknowledgement of slot 90", "ends at slot 89");

    a.disk = copy;
    a.lastSlot = 90;
    a.start();
    assertThat(a.handshakeWith(b)).isTrue();
  }

  @Test
  void acceptsRecoveredReplicaAndRejectsItsOldDisk() {
    assertThat(a.handshakeWith(b)).isTrue();
    final byte @Nullable [] old = a.disk;
    recover(a, 100);
    assertThat(a.handshakeWith(b)).isTrue();
    a.role = Role.FOLLOWER;
    a.start();
    assertThat(a.handshakeWith(b)).isTrue();

    a.disk = old;
    a.start();
    assertThat(a.handshakeWith(b)).isFalse();
  }

  @Test
  void acceptsRecoveredReplicaAfterClockMovesBack() {
    assertThat(a.handshakeWith(b)).isTrue();
    recover(a, 1_000_000);
    assertThat(a.handshakeWith(b)).isTrue();
    recover(a, 100);
    assertThat(a.handshakeWith(b)).as("it raises its creation stamp first").isFalse();

    assertThat(a.handshakeWith(b)).isTrue();
    a.role = Role.FOLLOWER;
    assertThat(a.handshakeWith(b)).isTrue();
    a.start();
    assertThat(a.handshakeWith(b)).isTrue();
  }

  @Test
  void creationStampThatAFullDiskCannotStoreIsNotAnnounced() {
    recover(a, 1_000_000);
    assertThat(a.handshakeWith(b)).isTrue();
    recover(a, 100);
    a.full = true;
    assertThat(a.handshakeWith(b)).isFalse();
    assertThat(a.handshakeWith(b)).isFalse();

    a.full = false;
    a.start();
    assertThat(a.handshakeWith(b)).isFalse();
    assertThat(a.handshakeWith(b)).isTrue();
  }

  @Test
  void twoReplacementsRaiseTheirCreationStampsAndConnect() {
    TestNode c = new TestNode(C);
    for (TestNode node : List.of(a, b)) {
      recover(node, 1_000_000);
      assertThat(node.handshakeWith(c)).isTrue();
      recover(node, 100);
    }
    assertThat(a.handshakeWith(b)).isTrue();

    assertThat(a.handshakeWith(c) || b.handshakeWith(c)).isFalse();
    assertThat(a.handshakeWith(c) && b.handshakeWith(c) && a.handshakeWith(b)).isTrue();
  }

  @Test
  void oldCopyOfAReplacedDiskIsExcludedAlthoughItIsRecovering() {
    recover(a, 100);
    assertThat(a.handshakeWith(b)).isTrue();
    byte @Nullable [] copy = a.disk;
    a.start();
    assertThat(a.handshakeWith(b)).isTrue();

    a.disk = copy;
    a.start();

    assertThat(a.handshakeWith(b)).isFalse();
    assertThat(a.replica.exclusionReason()).contains("b has recorded start 2");
  }

  @Test
  void diskReplacedAfterASealCountsAsLostEvenIfRecoveryHasCompleted() {
    recover(a, 100);
    assertThat(a.handshakeWith(b)).isTrue();
    var backend = new BackendSpec("vsr", "");
    LogSeal proposed =
        new LogSeal(1, new UUID(0, 1), backend, Configuration.ofVoters(ALL), backend, null)
            .withKnownStarts(new MembersFileConverter(B, b.disk).knownStarts());
    LogSeal seal = LogSeal.decode(proposed.encode()).appliedAt(7, 1);
    a.start();
    assertThat(new MembersFileConverter(A, a.disk).mayHaveLostDiskSince(seal)).isFalse();

    recover(a, 200);
    assertThat(a.handshakeWith(b)).isTrue();
    a.role = Role.FOLLOWER;
    a.start();
    assertThat(new MembersFileConverter(A, a.disk).mayHaveLostDiskSince(seal)).isTrue();
  }

  @Test
  void checkedDirectoryIsRecognizedAfterAnyNumberOfRestarts() {
    a.replica.storeGroupId(GroupIdentity.of(1));
    var wiped = new TestNode(A);
    var backend = new BackendSpec("vsr", "");
    LogSeal proposed =
        new LogSeal(1, new UUID(0, 1), backend, Configuration.ofVoters(ALL), backend, null)
            .withCheckedStarts(new MembersFileConverter(A, a.disk).knownStarts());
    LogSeal seal = LogSeal.decode(proposed.encode());

    assertThat(seal).isEqualTo(proposed);
    assertThat(new MembersFileConverter(A, null).wasReplacedSinceCheck(seal)).isTrue();
    for (int i = 0; i <= Starts.KEPT_MAX; i++) {
      a.start();
      assertThat(new MembersFileConverter(A, a.disk).wasReplacedSinceCheck(seal)).isFalse();
      wiped.start();
      assertThat(new MembersFileConverter(A, wiped.disk).wasReplacedSinceCheck(seal)).isTrue();
    }
  }

  private static void recover(TestNode machine, long wallSeconds) {
    SmallFile file =
        new SmallFile() {
          @Override
          public byte @Nullable [] read() {
            return null;
          }

          @Override
          public void replace(byte[] bytes) {
            machine.disk = bytes;
          }
        };
    Membership.writeAfterLostDisk(file, ALL, wallSeconds);
    machine.role = Role.RECOVERING;
    machine.start();
  }

  @Test
  void acceptsPeerOfOlderRelease() {
    assertThat(a.handshakeWith(b)).isTrue();

    assertThat(b.replica.onOutboundHandshake(A, Greeting.NOTHING)).isNull();
    a.start();
    assertThat(a.handshakeWith(b)).isTrue();
  }

  @Test
  void fullDiskDoesNotPreventHandshake() {
    assertThat(a.handshakeWith(b)).isTrue();
    b.full = true;
    a.start();
    assertThat(a.handshakeWith(b)).isTrue();
    b.start();
    assertThat(a.handshakeWith(b)).isTrue();
  }

  @Test
  void storedMembersOverrideConfiguredMembers() {
    SmallFile file = new MemoryFile(a.disk);

    Membership again = Membership.read(file, A, List.of(A), 1);

    assertThat(again.isNew()).isFalse();
    assertThat(again.configuration()).isEqualTo(Configuration.ofVoters(ALL));
  }

  /**
   * A lagging peer may not know yet that a replica was added. The replica must not conclude from
   * this that it was removed.
   */
  @Test
  void laggingPeerCannotRemoveReplicaThatLostItsDisk() {
    Configuration without = Configuration.ofVoters(List.of(A, C));
    assertThat(a.replica.onCommitted(48, without)).isTrue();
    recover(b, 1_700_000_000);
    b.start();
    assertThat(a.handshakeWith(b)).isFalse();
    assertThat(b.replica.exclusionReason()).isNull();

    assertThat(a.replica.onCommitted(51, Configuration.ofVoters(ALL))).isTrue();
    assertThat(b.handshakeWith(a)).isTrue();

    assertThat(a.replica.onCommitted(60, without)).isTrue();
    assertThat(a.handshakeWith(b)).isFalse();
    assertThat(b.replica.exclusionReason()).contains("removed from the group at slot 60");
  }

  @Test
  void forcedRecoveryRejectsFormerMembersAndOlderReleases() {
    assertThat(a.handshakeWith(b)).isTrue();
    byte[] alone = Configuration.ofVoters(List.of(A)).encode();
    a.replica.forceSingleMember(
        Entry.control(EntryKind.CONFIGURATION, 7, 3, 1, 0, ChainHash.ROOT, alone), 4711);

    for (int i = 0; i < 2; i++) {
      assertThat(a.replica.onOutboundHandshake(B, b.replica.handshakeFor(A)))
          .contains(
              "b has outdated data that predates a forced recovery ('quorate recover"
                  + " --force-members')");
      assertThat(b.replica.onOutboundHandshake(A, a.replica.handshakeFor(B)))
          .contains("has replaced this replica's history, according to a");
      assertThat(a.replica.onOutboundHandshake(C, Greeting.NOTHING))
          .contains("c has outdated data that predates a forced recovery");
      a.start();
      b.start();
    }
    assertThat(a.replica.exclusionReason()).isNull();
    assertThat(b.replica.exclusion().kind()).isEqualTo(Exclusion.Kind.SUPERSEDED);
  }

  @Test
  void removedReplicaStopsAndJoiningReplicaWaits() {
    NodeId d = NodeId.of("d");
    Configuration after = Configuration.ofVoters(List.of(A, C, d));
    Membership joining = Membership.read(new MemoryFile(null), d, List.of(), 7);
    joining.recordStartup(a::status);
    assertThat(handshake(joining, d, a)).contains("d is not a member yet");

    a.replica.setLatestConfiguration(
        after); // The new configuration is in the log, but is not committed yet.
    assertThat(handshake(joining, d, a)).isNull();
    assertThat(a.handshakeWith(b)).isTrue();
    assertThat(joining.isMember()).isFalse();

    assertThat(a.replica.onCommitted(60, after)).isTrue();
    assertThat(joining.onCommitted(2, Configuration.ofVoters(ALL))).isTrue();
    assertThat(joining.onCommitted(60, after)).isTrue();
    assertThat(joining.isMember()).isTrue();
    assertThat(a.handshakeWith(b)).isFalse();
    assertThat(b.replica.exclusionReason()).contains("removed from the group at slot 60");
    assertThat(a.replica.exclusionReason()).isNull();

    TestNode behind = new TestNode(C); // This node has not seen the membership change.
    assertThat(handshake(joining, d, behind)).isNull();
  }

  private static @Nullable String handshake(Membership one, NodeId name, TestNode other) {
    Greeting here = one.handshakeFor(other.self);
    Greeting there = other.replica.handshakeFor(name);
    String refused = one.onOutboundHandshake(other.self, there);
    String refusedThere = other.replica.onOutboundHandshake(name, here);
    return refused == null ? refusedThere : refused;
  }

  private static final class MemoryFile implements SmallFile {
    private byte @Nullable [] bytes;

    MemoryFile(byte @Nullable [] bytes) {
      this.bytes = bytes;
    }

    @Override
    public byte @Nullable [] read() {
      return bytes;
    }

    @Override
    public void replace(byte[] content) {
      bytes = content;
    }
  }

  @Test
  void corruptMembersFileFailsStartup() {
    byte[] whole = a.disk == null ? new byte[0] : a.disk;
    String text = new String(whole, StandardCharsets.UTF_8);
    a.disk = text.replace("first=1", "first=2").getBytes(StandardCharsets.UTF_8);

    assertThatThrownBy(a::start)
        .isInstanceOf(StorageFault.class)
        .hasMessageContaining("the file is damaged")
        .hasMessageContaining("recover --lost-disk");
  }
}
