// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.core.events.EventRetentionConfig;
import io.quorate.core.events.EventRingBuffer;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.session.SessionTable;
import io.quorate.core.snapshot.CorruptSnapshot;
import io.quorate.core.snapshot.SnapshotHeader;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.core.snapshot.SnapshotOutput;
import io.quorate.core.snapshot.SnapshotSection;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/** Converts the snapshot in a backup into the first snapshot of a new group. */
public final class BackupSnapshotConverter {
  private BackupSnapshotConverter() {}

  /**
   * Copies a snapshot with a new header. The snapshot's group id is kept as a former id, so that
   * the new group gets its own id and still accepts the sessions in the snapshot. The retained
   * events are followed by a gap, so that watchers notice the restore.
   *
   * @throws CorruptSnapshot if the snapshot is damaged
   */
  public static void copy(SnapshotInput from, SnapshotHeader header, OutputStream out)
      throws IOException {
    SnapshotOutput to = new SnapshotOutput(out, header, from.sections().getLast());
    copySessions(from, to, header.lastIndex());
    for (SnapshotSection section : afterSessions(from)) {
      copySection(section, from, to);
    }
    from.finish();
    to.finish();
  }

  /** Reads and verifies a whole snapshot, and returns the history that it belongs to. */
  public static GroupHistory verify(SnapshotInput snapshot) throws IOException {
    var events = new EventRingBuffer(EventRetentionConfig.DEFAULT);
    SessionTable sessions =
        SnapshotLoader.readSessions(snapshot, SessionLimits.DEFAULT, events).sessions();
    for (SnapshotSection section : afterSessions(snapshot)) {
      snapshot.openSection(section).close();
    }
    snapshot.finish();
    return sessions.identity().history();
  }

  private static List<SnapshotSection> afterSessions(SnapshotInput snapshot) {
    return snapshot.sections().subList(1, snapshot.sections().size());
  }

  private static void copySessions(SnapshotInput from, SnapshotOutput to, long lastIndex)
      throws IOException {
    try (InputStream in = from.openSection(SnapshotSection.SESSIONS);
        OutputStream out = to.openSection(SnapshotSection.SESSIONS)) {
      SessionSectionCodec.copyForRestore(in, out, lastIndex);
    } catch (IllegalArgumentException e) {
      throw new CorruptSnapshot(String.valueOf(e.getMessage()));
    }
  }

  private static void copySection(SnapshotSection section, SnapshotInput from, SnapshotOutput to)
      throws IOException {
    try (InputStream in = from.openSection(section);
        OutputStream out = to.openSection(section)) {
      var _ = in.transferTo(out);
    }
  }
}
