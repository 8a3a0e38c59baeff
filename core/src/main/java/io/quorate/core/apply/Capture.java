// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.outbox.FrozenOutbox;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.session.FrozenSessions;
import io.quorate.core.snapshot.SnapshotHeader;
import io.quorate.core.snapshot.SnapshotOutput;
import io.quorate.core.snapshot.SnapshotSection;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The state at one slot, cut by {@link Applier#capture}; to be written by another thread while
 * further entries are applied. Close it, written or not.
 */
public final class Capture implements AutoCloseable, SnapshotStore.Content {
  private final SnapshotHeader header;
  private final FrozenSessions sessions;
  private final SnapshotSource state;
  private final @Nullable FrozenOutbox outbox;
  private boolean closed;

  Capture(
      SnapshotHeader header,
      FrozenSessions sessions,
      SnapshotSource state,
      @Nullable FrozenOutbox outbox) {
    this.header = header;
    this.sessions = sessions;
    this.state = state;
    this.outbox = outbox;
  }

  /** Last slot that the state includes. */
  public long slot() {
    return header.slot();
  }

  /** Returns the index of the last command that the state includes. */
  public long lastIndex() {
    return header.lastIndex();
  }

  /** What {@link SnapshotStore#save} wants as a draft: everything but size and sum. */
  public SnapshotRef draft(String id) {
    return header.draft(id);
  }

  /**
   * Writes the whole snapshot; once.
   *
   * @throws StateNotSaved the user's source failed, the replica did not
   */
  @Override
  public void writeTo(OutputStream out) throws IOException {
    SnapshotOutput snapshot = new SnapshotOutput(out, header, outbox != null);
    try (OutputStream section = snapshot.section(SnapshotSection.SESSIONS)) {
      writeRecord(section, sessions.header());
      for (int i = 0; i < sessions.count(); i++) {
        writeRecord(section, sessions.session(i));
      }
    }
    writeState(snapshot);
    if (outbox != null) {
      try (OutputStream section = snapshot.section(SnapshotSection.OUTBOX)) {
        for (int i = 0; i < outbox.count(); i++) {
          writeRecord(section, outbox.record(i));
        }
      }
    }
    snapshot.finish();
  }

  private void writeState(SnapshotOutput snapshot) throws IOException {
    StateSection section = new StateSection(snapshot.section(SnapshotSection.STATE));
    try (section) {
      state.writeTo(section);
    } catch (Throwable e) { // of the user's code, or what it made of a failure of ours
      IOException ours = section.failure();
      if (ours != null) {
        throw ours;
      }
      throw new StateNotSaved(header.stateMachine(), e);
    }
  }

  /** Frees what the user's view holds. */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      try {
        state.close();
      } catch (RuntimeException ofTheUser) {
        return; // the snapshot is complete, or was given up, whatever it still holds
      }
    }
  }

  static void writeRecord(OutputStream out, byte[] record) throws IOException {
    byte[] length = new byte[4];
    Bytes.putInt(length, 0, record.length);
    out.write(length);
    out.write(record);
  }
}
