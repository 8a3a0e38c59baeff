// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.recovery;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.apply.BackupSnapshotConverter;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.identity.DirectoryTools;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.Checksums;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.RecoveryStartPosition;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Backend;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.SmallFile;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.snapshot.SnapshotHeader;
import io.quorate.core.snapshot.SnapshotInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;

/**
 * The initial state of a group that is restored from a backup: the backup's snapshot under the new
 * group's name, without the old members, and with the last index advanced to {@code floor}.
 *
 * @param group the name of the new group
 * @param restore the restore number, which is the same for all members
 * @param floor the number above which indexes and epochs continue; see {@link
 *     RecoveryStartPosition}
 */
public record RestoredGroupState(GroupId group, long restore, long floor) {
  private static final String ID_INFIX = "restored-";

  /** Describes the new group's first snapshot, except for its size and checksum. */
  public SnapshotRef draft(SnapshotHeader backup) {
    SnapshotHeader header = header(backup);
    return header.draft(
        SnapshotRef.idOf(header.slot(), header.epoch(), ID_INFIX + Long.toHexString(restore)));
  }

  /** Converts the content of a backup into the new group's first snapshot. */
  public void copy(InputStream backup, OutputStream out) throws IOException {
    SnapshotInput content = new SnapshotInput(backup);
    BackupSnapshotConverter.copy(content, header(content.header()), out);
  }

  private SnapshotHeader header(SnapshotHeader old) {
    return new SnapshotHeader(
        group,
        old.stateMachine(),
        old.version(),
        old.slot(),
        old.epoch(),
        old.hash(),
        floor,
        old.timeFloorNanos(),
        new byte[0]);
  }

  /**
   * Returns true if a replica was restored from the same backup as {@code draft}, and has neither
   * voted nor stored an entry since. Nothing is lost if such a replica is restored again.
   */
  public static boolean isUnused(
      SnapshotRef draft, Backend backend, LogStore log, SnapshotStore snapshots)
      throws Backend.CannotRecover {
    List<SnapshotRef> found = snapshots.found();
    SnapshotRef only = found.size() == 1 ? found.getFirst() : null;
    if (only == null || !only.id().contains("-" + ID_INFIX) || !only.base().equals(draft.base())) {
      return false;
    }
    DurableState state = log.recover(only, 1);
    return state.headCertain()
        && state.head().slot() == only.slot()
        && Arrays.equals(state.hardState(), backend.afterRestore(only.base(), only.lastIndex()));
  }

  /**
   * Writes the members file of one replica. All members derive the same group id, which depends on
   * the new group's starting index. If two releases compute different starting indexes, their
   * replicas therefore reject each other instead of diverging.
   *
   * @param backupSha256 checksum of the backup's content
   */
  public void writeMembers(SmallFile file, List<NodeId> members, byte[] backupSha256) {
    byte[] origin = new ByteWriter().putLong(restore).putRaw(backupSha256).putLong(floor).toBytes();
    long id = Bytes.getLong(Checksums.sha256().digest(origin), 0);
    DirectoryTools.initialize(file, members, GroupIdentity.of(id));
  }
}
