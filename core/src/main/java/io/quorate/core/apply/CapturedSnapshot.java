// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.cbor.LayoutObserver;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.core.events.EventSnapshot;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.outbox.FrozenOutbox;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.session.SessionTableSnapshot;
import io.quorate.core.snapshot.SnapshotHeader;
import io.quorate.core.snapshot.SnapshotOutput;
import io.quorate.core.snapshot.SnapshotSection;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A point-in-time view of the replicated state, created by {@link Applier#capture}. Another thread
 * writes it while further entries are applied. It must be closed even if it is not written.
 */
public final class CapturedSnapshot implements AutoCloseable, SnapshotStore.Content {
  private final SnapshotHeader header;
  private final SessionTableSnapshot sessions;
  private final ControlState control;
  private final SnapshotSource state;
  private final SnapshotRecords written;
  private final MachineSection machine;
  private final @Nullable FrozenOutbox outbox;
  private final @Nullable EventSnapshot events;

  CapturedSnapshot(
      SnapshotHeader header,
      SessionTableSnapshot sessions,
      ControlState control,
      SnapshotSource state,
      SnapshotRecords written,
      MachineSection machine,
      @Nullable FrozenOutbox outbox,
      @Nullable EventSnapshot events) {
    this.header = header;
    this.sessions = sessions;
    this.control = control;
    this.state = state;
    this.written = written;
    this.machine = machine;
    this.outbox = outbox;
    this.events = events;
  }

  /** Returns the last slot that the state includes. */
  public long slot() {
    return header.slot();
  }

  /** Returns the index of the last command that the state includes. */
  public long lastIndex() {
    return header.lastIndex();
  }

  /**
   * Returns the snapshot reference to pass to {@link SnapshotStore#save}. Its size and checksum are
   * not set yet.
   */
  public SnapshotRef draft(String id) {
    return header.draft(id);
  }

  /**
   * Writes the whole snapshot. May be called only once.
   *
   * @throws SnapshotFailedException if the user's snapshot source fails, which is not fatal to the
   *     replica
   */
  @Override
  public void writeTo(OutputStream out) throws IOException {
    SnapshotOutput snapshot = new SnapshotOutput(out, header, SnapshotSection.MACHINE);
    try (OutputStream section = snapshot.openSection(SnapshotSection.SESSIONS)) {
      SessionSectionCodec.write(section, sessions, events);
      TaggedSections.write(section, control);
    }
    // After a failure, the section is not closed, because that would write to a broken stream.
    OutputStream stateSection = snapshot.openSection(SnapshotSection.STATE);
    LayoutObserver outer = written.enter();
    try {
      state.writeTo(stateSection);
    } finally {
      LayoutObserver.exit(outer);
    }
    stateSection.close();
    try (OutputStream section = snapshot.openSection(SnapshotSection.OUTBOX)) {
      for (int i = 0; outbox != null && i < outbox.count(); i++) {
        writeRecord(section, outbox.record(i));
      }
    }
    try (OutputStream section = snapshot.openSection(SnapshotSection.MACHINE)) {
      section.write(machine.encode());
    }
    snapshot.finish();
  }

  /** Closes the user's snapshot source. Thread-safe and idempotent. */
  @Override
  public void close() {
    state.close();
  }

  static void writeRecord(OutputStream out, byte[] record) throws IOException {
    byte[] length = new byte[4];
    Bytes.putInt(length, 0, record.length);
    out.write(length);
    out.write(record);
  }
}
