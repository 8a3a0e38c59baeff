// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.core.events.EventRingBuffer;
import io.quorate.core.events.EventSnapshot;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;
import io.quorate.core.session.SessionTableExtension;
import io.quorate.core.session.SessionTableSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the sessions section of a snapshot, which also holds the retained events as a {@link
 * SessionTableExtension}.
 *
 * <p>A field in the table header indicates whether the snapshot includes the events. If it is set
 * and no row has an attachment, no event has ever been published. Earlier releases copy an
 * attachment into their own snapshots without updating it, but they always clear the field, so an
 * outdated attachment is never used.
 */
final class SessionSectionCodec {
  private static final int EVENT_FORMAT_AT = 28;
  private static final int EVENT_FORMAT = 1;
  private static final int SKIP_BYTES_MAX = 8192;

  private SessionSectionCodec() {}

  /**
   * Writes the sessions section of a snapshot. The events are omitted if they are null or the group
   * has no id yet.
   */
  static void write(OutputStream out, SessionTableSnapshot sessions, @Nullable EventSnapshot events)
      throws IOException {
    int eventRow = events == null || events.isInitial() ? -1 : sessions.attachmentRow();
    boolean included = eventRow >= 0 || (events != null && events.isInitial());
    CapturedSnapshot.writeRecord(out, withEventFormat(sessions.header(), included));
    for (int i = 0; i < sessions.count(); i++) {
      if (events != null && i == eventRow) {
        byte[] prefix = SessionTableExtension.prefix(sessions.encodeSession(i), events.sizeBytes());
        int length = prefix.length + events.sizeBytes();
        out.write(new ByteWriter().putInt(length).putRaw(prefix).toBytes());
        events.writeTo(out);
      } else {
        CapturedSnapshot.writeRecord(out, sessions.encodeSession(i));
      }
    }
  }

  /** Returns a copy of a table header that records whether the snapshot includes the events. */
  static byte[] withEventFormat(byte[] tableHeader, boolean includesEvents) {
    byte[] copy = tableHeader.clone();
    Bytes.putInt(copy, EVENT_FORMAT_AT, includesEvents ? EVENT_FORMAT : 0);
    return copy;
  }

  static boolean includesEvents(byte[] tableHeader) {
    return Bytes.getInt(tableHeader, EVENT_FORMAT_AT) == EVENT_FORMAT;
  }

  /**
   * Reads the next row of the session table, and strips any events that are attached to it.
   *
   * @param events receives the attached events, or null to skip them
   */
  static byte[] readRow(InputStream in, @Nullable EventRingBuffer events) throws IOException {
    int length = SnapshotLoader.readLength(in);
    byte[] prefix =
        SnapshotLoader.readFully(in, Math.min(length, SessionTableExtension.PREFIX_BYTES));
    int remaining = length - prefix.length;
    if (!SessionTableExtension.isPrefix(prefix)) {
      byte[] rest = SnapshotLoader.readFully(in, remaining);
      return new ByteWriter(length).putRaw(prefix).putRaw(rest).toBytes();
    }
    if (events != null) {
      EventSnapshot.read(in, remaining, events);
    } else {
      while (remaining > 0) {
        remaining -= SnapshotLoader.readFully(in, Math.min(remaining, SKIP_BYTES_MAX)).length;
      }
    }
    return SessionTableExtension.originalRow(prefix);
  }
}
