// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.GroupId;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.api.statemachine.StateMachineNames;
import io.quorate.core.events.EventRingBuffer;
import io.quorate.core.log.Bytes;
import io.quorate.core.outbox.FrozenOutbox;
import io.quorate.core.outbox.Outbox;
import io.quorate.core.session.GroupMetadata;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.session.SessionTable;
import io.quorate.core.snapshot.CorruptSnapshot;
import io.quorate.core.snapshot.SnapshotHeader;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.core.snapshot.SnapshotMismatchException;
import io.quorate.core.snapshot.SnapshotSection;
import java.io.IOException;
import java.io.InputStream;

/** Checks the compatibility of snapshots, and reads their sessions, events, timers and effects. */
final class SnapshotLoader {
  /** The content of the sessions section, except for the events. */
  record Tables(SessionTable sessions, ControlState control) {}

  private SnapshotLoader() {}

  /** Rejects a snapshot from another group, another state machine or a newer version. */
  static void verifyOwner(SnapshotHeader header, GroupId group, StateMachine stateMachine)
      throws SnapshotMismatchException {
    if (!header.group().equals(group)) {
      throw new SnapshotMismatchException(
          "snapshot belongs to group "
              + header.group()
              + ", but this replica belongs to group "
              + group);
    }
    String written =
        "snapshot was written by state machine "
            + header.stateMachine()
            + " version "
            + header.version();
    if (!StateMachineNames.matches(header.stateMachine(), stateMachine.name())) {
      throw new SnapshotMismatchException(
          written
              + ", but this replica runs "
              + stateMachine.name()
              + ". "
              + StateMachineNames.mismatchAdvice(header.stateMachine()));
    }
    if (header.version() > stateMachine.version()) {
      throw new SnapshotMismatchException(
          written
              + ", but this replica runs "
              + stateMachine.name()
              + " version "
              + stateMachine.version()
              + ". Use an application release that supports version "
              + header.version());
    }
  }

  /** Rejects a snapshot whose active version is higher than the state machine supports. */
  static void verifyVersion(SessionTable restored, StateMachine stateMachine)
      throws SnapshotMismatchException {
    if (restored.version() > Math.max(GroupMetadata.INITIAL_VERSION, stateMachine.version())) {
      throw new SnapshotMismatchException(
          StateMachineInvoker.unsupportedVersionMessage(
              stateMachine, restored.version(), "this snapshot"));
    }
  }

  /** Returns the format version for a new snapshot, or throws if no snapshot may be written now. */
  static int snapshotVersion(StateMachine stateMachine, int active, boolean autoUpgrade) {
    int format;
    try {
      format = stateMachine.snapshotVersion();
    } catch (Exception | Error e) {
      throw new SnapshotFailedException(stateMachine.name(), e);
    }
    if (format > stateMachine.version()) {
      throw new SnapshotFailedException(
          "snapshotVersion() is "
              + format
              + ", which is greater than version(), so no replica could read the snapshot");
    }
    if (!autoUpgrade && format > active) {
      throw SnapshotFailedException.postponed(
          "snapshots are postponed, because a snapshot of version "
              + format
              + " would prevent a rollback to the active version "
              + active
              + ". Run 'quorate admin upgrade', or override snapshotVersion()");
    }
    return format;
  }

  /** Reads the timers and side effects, or returns an empty outbox if the snapshot has none. */
  static Outbox readOutbox(SnapshotInput snapshot) throws IOException {
    if (!snapshot.has(SnapshotSection.OUTBOX)) {
      return new Outbox();
    }
    try (InputStream section = snapshot.openSection(SnapshotSection.OUTBOX)) {
      byte[] length = section.readNBytes(4);
      if (length.length == 0) {
        return new Outbox();
      }
      var loader = new FrozenOutbox.Loader(readFully(section, lengthOf(length)));
      while (loader.wantsMore()) {
        loader.load(readRecord(section));
      }
      if (section.read() != -1) {
        throw new CorruptSnapshot(
            "the snapshot has unexpected trailing bytes after the timers and effects");
      }
      return loader.outbox();
    } catch (IllegalArgumentException e) {
      throw new CorruptSnapshot(String.valueOf(e.getMessage()));
    }
  }

  /** Reads the sessions section, and loads the retained events into an empty buffer. */
  static Tables readSessions(SnapshotInput snapshot, SessionLimits limits, EventRingBuffer events)
      throws IOException {
    try (InputStream section = snapshot.openSection(SnapshotSection.SESSIONS)) {
      byte[] header = readRecord(section);
      SessionTable restored = SessionTable.ofHeader(header);
      if (!restored.limits().equals(limits)) {
        throw new SnapshotMismatchException(
            "session limits differ: the snapshot has "
                + restored.limits()
                + ", but this replica has "
                + limits);
      }
      boolean hasEvents = SessionSectionCodec.includesEvents(header);
      if (!SessionSectionCodec.isComplete(header)) {
        events.restart(snapshot.header().lastIndex()); // Attached events replace this position.
      }
      for (int left = SessionTable.countOf(header); left > 0; left--) {
        restored.load(SessionSectionCodec.readRow(section, hasEvents ? events : null));
      }
      return new Tables(restored, TaggedSections.read(section));
    } catch (IllegalArgumentException e) {
      throw new CorruptSnapshot(String.valueOf(e.getMessage()));
    }
  }

  static byte[] readRecord(InputStream section) throws IOException {
    return readFully(section, readLength(section));
  }

  static int readLength(InputStream section) throws IOException {
    return lengthOf(section.readNBytes(4));
  }

  private static int lengthOf(byte[] prefix) throws CorruptSnapshot {
    int length = prefix.length < 4 ? -1 : Bytes.getInt(prefix, 0);
    if (length < 0) {
      throw new CorruptSnapshot("a snapshot section is truncated");
    }
    return length;
  }

  static byte[] readFully(InputStream section, int length) throws IOException {
    byte[] record = section.readNBytes(length);
    if (record.length < length) {
      throw new CorruptSnapshot("a snapshot section is truncated");
    }
    return record;
  }
}
