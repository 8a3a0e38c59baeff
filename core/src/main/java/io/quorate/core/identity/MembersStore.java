// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import io.quorate.api.NodeId;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds the {@link MembershipRecord}, and writes it to the members file. Readers never block.
 * Writers must hold the lock of the {@link Membership}.
 */
final class MembersStore {
  private final @Nullable SmallFile file;
  private final boolean isNew;
  private final boolean historyDigests;
  private volatile MembershipRecord record;
  private Roster written;

  private MembersStore(
      @Nullable SmallFile file, boolean isNew, boolean historyDigests, MembershipRecord record) {
    this.file = file;
    this.isNew = isNew;
    this.historyDigests = historyDigests;
    this.record = record;
    written = record.roster();
  }

  static MembersStore withoutFile() {
    return new MembersStore(null, false, false, MembershipRecord.initial(List.of()));
  }

  /** Reads the file. If there is none, the record has the given members. */
  static MembersStore read(SmallFile file, NodeId self, List<NodeId> members) {
    byte @Nullable [] bytes = file.read();
    if (bytes == null) {
      return new MembersStore(file, true, false, MembershipRecord.initial(members));
    }
    try {
      MembershipRecord record = MembersFileCodec.decode(self, bytes);
      return new MembersStore(file, false, MembersFileCodec.hasHistoryDigests(bytes), record);
    } catch (MembersFileMigration.Undecidable e) {
      throw new StorageFault(String.valueOf(e.getMessage()), e);
    } catch (RuntimeException e) {
      throw new StorageFault(
          "cannot read the members file: "
              + e.getMessage()
              + ". The replica cannot start safely without it. Move the data directory aside"
              + " and run 'quorate recover --lost-disk'"
              + Membership.SEE_DOCS,
          e);
    }
  }

  MembershipRecord record() {
    return record;
  }

  /** Replaces the record in memory. The next write stores it. */
  void stage(MembershipRecord changed) {
    record = changed;
  }

  boolean hasFile() {
    return file != null;
  }

  boolean isNew() {
    return isNew;
  }

  boolean hasHistoryDigests() {
    return historyDigests;
  }

  /** Gives a directory without an id the one that its storage has, or else its first start id. */
  void assignDirectoryId(long startId) {
    if (file != null && record.directory().id() == 0) {
      long first = record.starts().isEmpty() ? startId : record.starts().ids().getFirst();
      long id = file.directoryId() == 0 ? first : file.directoryId();
      stage(record.edit(next -> next.directory = next.directory.withId(id)));
    }
  }

  void recordStartup(long startId) {
    if (file == null || record.exclusion() != null) {
      return;
    }
    try {
      write(record.edit(next -> next.starts = next.starts.with(startId)));
    } catch (StorageFault e) {
      if (record.starts().isEmpty()) {
        throw e;
      }
      // The new startup could not be persisted, so keep using the previous startup's id. Peers may
      // then fail to detect that this directory was replaced by an older copy, but they will never
      // report data loss by mistake.
    }
  }

  /** Replaces the record, or throws {@link StorageFault} and keeps the old one. */
  void write(MembershipRecord changed) {
    if (file != null) {
      file.replace(MembersFileCodec.encode(changed, historyDigests));
    }
    record = changed;
    written = changed.roster();
  }

  /** Replaces the record even if the write fails, so that a full disk does not block peers. */
  void persist(MembershipRecord changed) {
    if (changed.equals(record)) {
      return;
    }
    try {
      write(changed);
    } catch (StorageFault e) {
      record = changed; // The next change writes it again.
    }
  }

  /** Ensures that a restart cannot bring back an earlier directory of a peer, or returns false. */
  boolean dropPredecessorOf(NodeId peer, boolean isReplacement) {
    boolean hadOther = isReplacement || written.holderOf(peer) != 0;
    if (hadOther && written.holderOf(peer) != record.roster().holderOf(peer)) {
      try {
        write(record);
      } catch (StorageFault e) {
        return false;
      }
    }
    return true;
  }
}
