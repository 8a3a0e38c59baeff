// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.core.events.EventRingBuffer;
import io.quorate.core.events.EventSnapshot;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.Bytes;
import io.quorate.core.session.GroupMetadata;
import io.quorate.core.session.SessionTable;
import io.quorate.core.session.SessionTableSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the sessions section of a snapshot, which also holds the retained events as {@link
 * GroupMetadata}.
 *
 * <p>A field in the table header indicates whether the snapshot includes the events. If it is
 * {@code COMPLETE} and no row has an attachment, no event has ever been published. Earlier releases
 * copy an attachment into their own snapshots without updating it, but they always clear the field,
 * so an outdated attachment is never used.
 */
final class SessionSectionCodec {
  private static final int EVENT_FORMAT_AT = 28;
  private static final int COPY_BYTES_MAX = 8192;

  private static final int OMITTED = 0;
  private static final int COMPLETE = 1;

  /** Earlier releases treat this as {@link #OMITTED}, so they never deliver a gap as an event. */
  private static final int WITH_GAPS = 2;

  private SessionSectionCodec() {}

  /**
   * Writes the sessions section of a snapshot. The events are omitted if they are null or the group
   * has no id yet.
   */
  static void write(OutputStream out, SessionTableSnapshot sessions, @Nullable EventSnapshot events)
      throws IOException {
    int eventRow = events == null || events.isInitial() ? -1 : sessions.attachmentRow();
    boolean included = eventRow >= 0 || (events != null && events.isInitial());
    int format = events != null && events.hasGap() ? WITH_GAPS : COMPLETE;
    CapturedSnapshot.writeRecord(
        out, withEventFormat(sessions.header(), included ? format : OMITTED));
    for (int i = 0; i < sessions.count(); i++) {
      if (events != null && i == eventRow) {
        writePrefix(out, sessions.encodeSession(i), events.sizeBytes());
        events.writeTo(out);
      } else {
        CapturedSnapshot.writeRecord(out, sessions.encodeSession(i));
      }
    }
  }

  private static void writePrefix(OutputStream out, byte[] row, int eventBytes) throws IOException {
    byte[] prefix = GroupMetadata.eventsPrefix(row, eventBytes);
    out.write(new ByteWriter().putInt(prefix.length + eventBytes).putRaw(prefix).toBytes());
  }

  /**
   * Copies the section for a restored group, and adds a gap after the events.
   *
   * @param lastIndex the index above which the restored group continues
   */
  static void copyForRestore(InputStream in, OutputStream out, long lastIndex) throws IOException {
    byte[] table = SnapshotLoader.readRecord(in);
    var _ = SessionTable.ofHeader(table);
    CapturedSnapshot.writeRecord(
        out, withEventFormat(table, includesEvents(table) ? WITH_GAPS : OMITTED));
    for (int left = SessionTable.countOf(table); left > 0; left--) {
      Row row = Row.read(in);
      byte[] converted = GroupMetadata.afterRestore(row.session);
      if (row.eventBytes > 0 && includesEvents(table)) {
        byte[] gap = EventSnapshot.encodeGap(lastIndex);
        writePrefix(out, converted, row.eventBytes + gap.length);
        copy(in, row.eventBytes, out);
        out.write(gap);
      } else {
        CapturedSnapshot.writeRecord(out, converted);
        copy(in, row.eventBytes, null);
      }
    }
  }

  private static byte[] withEventFormat(byte[] tableHeader, int format) {
    byte[] copy = tableHeader.clone();
    Bytes.putInt(copy, EVENT_FORMAT_AT, format);
    return copy;
  }

  static boolean includesEvents(byte[] tableHeader) {
    return isComplete(tableHeader) || Bytes.getInt(tableHeader, EVENT_FORMAT_AT) == WITH_GAPS;
  }

  /** Returns true if the section includes the events, and they have no gap. */
  static boolean isComplete(byte[] tableHeader) {
    return Bytes.getInt(tableHeader, EVENT_FORMAT_AT) == COMPLETE;
  }

  /**
   * Reads the next row of the session table, and strips any events that are attached to it.
   *
   * @param events receives the attached events, or null to skip them
   */
  static byte[] readRow(InputStream in, @Nullable EventRingBuffer events) throws IOException {
    Row row = Row.read(in);
    if (events != null && row.eventBytes > 0) {
      EventSnapshot.read(in, row.eventBytes, events);
    } else {
      copy(in, row.eventBytes, null);
    }
    return row.session;
  }

  /** Copies bytes, or skips them if {@code out} is null. */
  private static void copy(InputStream in, int bytes, @Nullable OutputStream out)
      throws IOException {
    for (int left = bytes; left > 0; left -= COPY_BYTES_MAX) {
      byte[] chunk = SnapshotLoader.readFully(in, Math.min(left, COPY_BYTES_MAX));
      if (out != null) {
        out.write(chunk);
      }
    }
  }

  /** An encoded session, and the size of the attached events that follow it in the stream. */
  private record Row(byte[] session, int eventBytes) {
    static Row read(InputStream in) throws IOException {
      int length = SnapshotLoader.readLength(in);
      byte[] prefix =
          SnapshotLoader.readFully(in, Math.min(length, GroupMetadata.EVENTS_PREFIX_BYTES));
      int remaining = length - prefix.length;
      if (GroupMetadata.isEventsPrefix(prefix)) {
        return new Row(GroupMetadata.rowWithoutEvents(prefix), remaining);
      }
      byte[] rest = SnapshotLoader.readFully(in, remaining);
      return new Row(new ByteWriter(length).putRaw(prefix).putRaw(rest).toBytes(), 0);
    }
  }
}
