// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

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

  private MembersStore(
      @Nullable SmallFile file, boolean isNew, boolean historyDigests, MembershipRecord record) {
    this.file = file;
    this.isNew = isNew;
    this.historyDigests = historyDigests;
    this.record = record;
  }

  static MembersStore withoutFile() {
    return new MembersStore(null, false, false, MembershipRecord.initial(List.of()));
  }

  /** Reads the file. If there is none, the record has the given members. */
  static MembersStore read(SmallFile file, List<NodeId> members) {
    byte @Nullable [] bytes = file.read();
    if (bytes == null) {
      return new MembersStore(file, true, false, MembershipRecord.initial(members));
    }
    try {
      return new MembersStore(
          file, false, MembersFileCodec.hasHistoryDigests(bytes), MembersFileCodec.decode(bytes));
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

  /** Adds a startup to the record, and gives a new directory its id. */
  void recordStartup(long startId) {
    if (file == null || record.exclusion() != null) {
      return;
    }
    MembershipRecord changed = record.with(record.starts().with(startId));
    LocalDirectory own = record.directory();
    if (own.id() == 0) {
      long id = file.directoryId() == 0 ? changed.starts().ids().getFirst() : file.directoryId();
      changed = changed.with(new LocalDirectory(id, own.status(), own.slot()));
    }
    try {
      write(changed);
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
  }

  /** Replaces the record even if the write fails, so that a full disk does not block peers. */
  void persist(MembershipRecord changed) {
    if (changed.equals(record)) {
      return;
    }
    try {
      write(changed);
    } catch (StorageFault e) {
      // The record is written again on its next change. Peers must not see a creation stamp that
      // a restart would undo, because the directory would then look like an old copy.
      record = changed.with(record.starts());
    }
  }
}
