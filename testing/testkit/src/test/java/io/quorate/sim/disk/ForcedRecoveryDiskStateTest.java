// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.identity.DirectoryTools;
import io.quorate.core.identity.Membership;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.LogHead;
import io.quorate.core.log.RecoveryStartPosition;
import io.quorate.core.log.Slab;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Backend;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import io.quorate.core.recovery.ForcedRecovery;
import io.quorate.core.session.GroupMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests forced recovery from disk states that random simulations rarely reach. */
class ForcedRecoveryDiskStateTest {
  private static final NodeId SELF = NodeId.of("n1");
  private static final List<NodeId> THREE = List.of(SELF, NodeId.of("n2"), NodeId.of("n3"));
  private static final long NOW = 1_800_000_000;
  private static final long FLOOR = NOW * RecoveryStartPosition.PER_SECOND;

  /** A minimal backend that supports forced recovery. */
  private static final Backend BACKEND =
      new Backend() {
        @Override
        public String name() {
          return "test";
        }

        @Override
        public Alone alone(NodeId self, DurableState found, long epoch) {
          byte[] only = Configuration.ofVoters(List.of(self)).encode();
          return new Alone(found.head().configure(found.head().epoch() + 1, only), new byte[1]);
        }

        @Override
        public ReplicaCore core(Seat seat) {
          throw new AssertionError("this test must not start a replica");
        }

        @Override
        public MessageCodec codec() {
          throw new AssertionError("this test must not start a replica");
        }
      };

  private final SimDisk disk = new SimDisk();
  private final SnapshotStore snapshots = disk.openSnapshots();
  private long epoch = 1;
  private LogHead head = LogHead.behind(LogBase.EMPTY, null);

  private Membership members() {
    return Membership.read(disk.members(), SELF, THREE, 0);
  }

  private ForcedRecovery plan() throws Backend.CannotRecover {
    return ForcedRecovery.plan(
        BACKEND, SELF, members(), disk.openLog(), snapshots, NOW, seal -> true);
  }

  private void append(CommandKind kind, long session, boolean committed) {
    append(kind, session, new byte[0], committed);
  }

  private void append(CommandKind kind, long session, byte[] payload, boolean committed) {
    Slab.Writer slab = new Slab.Writer(32);
    slab.append(kind, session, 1, 0, payload, 0, payload.length);
    long slot = head.slot() + 1;
    Entry entry =
        Entry.seal(slab.frame(), EntryKind.COMMANDS, slot, epoch, slot, 1, slot, head.hash());
    head = LogHead.of(entry);
    long note = committed ? slot : 0;
    disk.openLog()
        .write(List.of(new DurableWrite(slot, null, List.of(), 0, null, List.of(entry), note)));
  }

  private Entry entry(long slot) {
    return Objects.requireNonNull(disk.entry(slot));
  }

  @Test
  void onlySessionsOfUncommittedEntriesAreClosed() throws Backend.CannotRecover {
    append(CommandKind.OPEN_SESSION, 0, true);
    append(CommandKind.OPEN_SESSION, 0, true);
    append(CommandKind.SESSION, 2, false);
    append(CommandKind.OPEN_SESSION, 0, false);

    plan().execute(1);

    List<String> commands = new ArrayList<>();
    for (Slab.Cursor cursor = new Slab.Cursor().reset(entry(5)); cursor.advance(); ) {
      commands.add(cursor.kind() + " " + cursor.session());
    }
    assertThat(commands).containsExactly("CLOSE_SESSION 2", "CLOSE_SESSION 4");
    assertThat(entry(5).firstIndex()).isEqualTo(FLOOR + 1);
    assertThat(entry(6).firstIndex()).isEqualTo(FLOOR + 3);
  }

  // Closing its row would drop an ancestor of the group, and the events that snapshots attach to
  // it.
  @Test
  void uncommittedGroupIdIsKept() throws Backend.CannotRecover {
    append(CommandKind.OPEN_SESSION, 0, GroupMetadata.groupIdProposal(GroupIdentity.of(7)), false);

    plan().execute(1);

    assertThat(entry(2).kind()).isEqualTo(EntryKind.CONFIGURATION);
  }

  // Another survivor may have committed other entries in the slots that are uncommitted here.
  @Test
  void reportsEpochsFromTheCommitSlotOn() throws Backend.CannotRecover {
    append(CommandKind.PLAIN, 0, true);
    append(CommandKind.PLAIN, 0, true);
    append(CommandKind.PLAIN, 0, false);
    epoch = 3;
    append(CommandKind.PLAIN, 0, false);
    append(CommandKind.PLAIN, 0, false);

    assertThat(plan().entryEpochs()).isEqualTo(Map.of(2L, 1L, 4L, 3L));
  }

  @Test
  void rejectsCompactedLogWithoutSnapshot() {
    append(CommandKind.PLAIN, 0, true);
    LogBase compacted = new LogBase(1, 1, head.hash());
    append(CommandKind.PLAIN, 0, true);
    disk.openLog().write(List.of(new DurableWrite(3, null, List.of(), 0, compacted, List.of(), 0)));

    assertThatThrownBy(this::plan).hasMessageContaining("is damaged or missing");
  }

  @Test
  void onlyInterruptedRecoveryCanBeRepeated() throws Backend.CannotRecover {
    append(CommandKind.PLAIN, 0, true);
    DirectoryTools.forceSingleMember(
        members(), head.configure(2, Configuration.ofVoters(List.of(SELF)).encode()), 1, true);

    plan().execute(1);

    assertThat(entry(2).firstIndex()).isEqualTo(FLOOR + 1);
    assertThatThrownBy(this::plan).hasMessageContaining("is already the only member");
  }

  // Simulates a replica that crashed after it stored a snapshot, but before it truncated its log.
  @Test
  void aSnapshotThatIsAheadOfTheLogReplacesIt() throws Backend.CannotRecover {
    append(CommandKind.PLAIN, 0, true);
    ChainHash hash = new ChainHash(1, 2);
    SnapshotRef received =
        snapshots.save(
            new SnapshotRef("later", 50, 2, hash, 70, 80, new byte[0], 0, new byte[0]), out -> {});
    assertThat(plan().logEpoch()).isEqualTo(2);
    assertThat(plan().head().slot()).isEqualTo(50);
    assertThat(plan().commitSlot()).isEqualTo(50);
    assertThat(plan().entryEpochs()).isEqualTo(Map.of(50L, 2L));

    plan().execute(1);

    assertThat(disk.base()).isEqualTo(received.base());
    assertThat(entry(51).kind()).isEqualTo(EntryKind.CONFIGURATION);
    assertThat(entry(51).firstIndex()).isEqualTo(FLOOR + 1);
  }

  @Test
  void onlyTheValidSealAndLaterCommandsAreRemoved() throws Backend.CannotRecover {
    appendSealBetweenCommands(7); // This seal is rejected, because the next generation is 1.
    appendSealBetweenCommands(1);
    appendSealBetweenCommands(1);

    plan().execute(1);

    assertThat(commandKinds(1)).containsExactly("PLAIN", "SEAL", "PLAIN");
    assertThat(commandKinds(2)).containsExactly("PLAIN", "CHECKPOINT", "CHECKPOINT");
    assertThat(commandKinds(3)).containsExactly("CHECKPOINT", "CHECKPOINT", "CHECKPOINT");
    for (long slot = 2; slot <= 4; slot++) {
      assertThat(entry(slot).parentHash()).isEqualTo(entry(slot - 1).hash());
    }
  }

  private void appendSealBetweenCommands(int generation) {
    var backend = new BackendSpec("test", "");
    byte[] seal =
        new LogSeal(
                generation, new UUID(1, 1), backend, Configuration.ofVoters(THREE), backend, null)
            .encode();
    Slab.Writer slab = new Slab.Writer(256);
    slab.append(CommandKind.PLAIN, 0, 0, 0, new byte[0], 0, 0);
    slab.append(CommandKind.SEAL, 0, 0, 0, seal, 0, seal.length);
    slab.append(CommandKind.PLAIN, 0, 0, 0, new byte[0], 0, 0);
    long slot = head.slot() + 1;
    Entry entry =
        Entry.seal(
            slab.frame(),
            EntryKind.COMMANDS,
            slot,
            1,
            head.nextIndex(),
            3,
            head.timeFloorNanos(),
            head.hash());
    head = LogHead.of(entry);
    disk.openLog()
        .write(List.of(new DurableWrite(slot, null, List.of(), 0, null, List.of(entry), slot)));
  }

  private List<String> commandKinds(long slot) {
    List<String> kinds = new ArrayList<>();
    for (Slab.Cursor cursor = new Slab.Cursor().reset(entry(slot)); cursor.advance(); ) {
      kinds.add(cursor.kind().name());
    }
    return kinds;
  }
}
