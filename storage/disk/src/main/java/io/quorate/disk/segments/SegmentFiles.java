// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.segments;

import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.disk.files.ErrorHints;
import io.quorate.disk.files.LogFiles;
import io.quorate.disk.files.MetadataRecord;
import io.quorate.disk.segments.SegmentIndex.Location;
import io.quorate.disk.segments.SegmentIndex.LocationRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * A log stored in segment files. Each write group is appended to the last file with one sync.
 *
 * <p>After a failed write, all further writes are rejected because the state on disk is unknown.
 *
 * <p>Groups are not padded to whole pages, which would use five times the space for a small
 * command. A torn page write can therefore damage the previous group.
 */
public final class SegmentFiles implements LogFiles {
  private static final int READ_BATCH_SLOTS = 1024;
  private static final long READ_BATCH_BYTES = 1 << 20;
  private static final int SPAN_BYTES = 256 << 10;
  private static final String MISSING = "the entry is missing";

  /** An I/O operation. */
  private interface IoOperation<T extends @Nullable Object> {
    T run() throws IOException;
  }

  private final Path path;
  private final SegmentOptions options;
  private final SegmentAllocator allocator;
  private final SegmentIndex index = new SegmentIndex();
  private final boolean readOnly;
  private final ReentrantReadWriteLock guard = new ReentrantReadWriteLock();

  private volatile long number;
  private long syncedNumber;
  private @Nullable Segment active;
  private @Nullable SegmentAppender appender; // Null until the active segment is first written.
  private long position;
  private boolean broken;
  private boolean closed;

  private SegmentFiles(
      Path path, SegmentOptions options, boolean readOnly, Segment.ChannelOpener opener) {
    this.path = path;
    this.options = options;
    this.allocator = new SegmentAllocator(path, options, opener);
    this.readOnly = readOnly;
  }

  /** Returns true if the directory contains segments. */
  public static boolean exists(Path path) {
    return SegmentAllocator.exists(path);
  }

  /**
   * Opens and scans the segments in a directory, which may be empty. This method blocks.
   *
   * @param markerSequence the last {@link #sequence()} known to be synced. A torn group after it is
   *     treated as never acknowledged.
   * @throws StorageFault if the segments cannot be read or have unrecoverable data loss
   */
  public static SegmentFiles open(Path path, SegmentOptions options, long markerSequence) {
    return open(path, options, markerSequence, FileChannel::open);
  }

  static SegmentFiles open(
      Path path, SegmentOptions options, long markerSequence, Segment.ChannelOpener opener) {
    SegmentFiles files = new SegmentFiles(path, options, false, opener);
    files.open(markerSequence);
    return files;
  }

  /** Opens existing segments without modifying them. */
  public static SegmentFiles openReadOnly(Path path, long markerSequence) {
    SegmentOptions none =
        new SegmentOptions(false, SegmentOptions.BYTES_MIN, 0, ProcessResources.SHARED);
    SegmentFiles files = new SegmentFiles(path, none, true, FileChannel::open);
    files.open(markerSequence);
    return files;
  }

  private void open(long markerSequence) {
    List<Segment> segments = new ArrayList<>();
    boolean opened = false;
    try {
      if (!readOnly) {
        allocator.prepare();
      }
      segments.addAll(allocator.open(readOnly));
      SegmentRecovery scan = SegmentRecovery.recover(segments, index, markerSequence);
      if (!readOnly) {
        scan.failIfGap(path);
        scan.makeDurable(segments, options.sync());
      }
      number = scan.lastGroupNumber();
      syncedNumber = scan.lastSyncedGroupNumber();
      active = scan.active();
      position = scan.end();
      opened = true;
    } catch (IOException e) {
      throw fault("open the log", e);
    } finally {
      if (!opened) {
        closeAll(segments);
      }
    }
  }

  private <T extends @Nullable Object> T runGuarded(String operation, IoOperation<T> call) {
    guard.readLock().lock();
    try {
      if (closed) {
        throw new StorageFault("cannot " + operation + ": the log in " + path + " is closed");
      }
      return call.run();
    } catch (IOException e) {
      throw fault(operation, e);
    } finally {
      guard.readLock().unlock();
    }
  }

  private StorageFault fault(String operation, IOException e) {
    String reason = e.getMessage() == null ? e.toString() : e.getMessage();
    return new StorageFault(
        "failed to %s in %s: %s; %s".formatted(operation, path, reason, ErrorHints.of(e)), e);
  }

  @Override
  public Path path() {
    return path;
  }

  @Override
  public byte @Nullable [] record(MetadataRecord record) {
    return this.<byte @Nullable []>runGuarded("read a record", () -> index.record(record));
  }

  @Override
  public byte @Nullable [] entry(long slot) {
    return this.<byte @Nullable []>runGuarded(
        "read slot " + slot, () -> read(index.location(slot, /* copy= */ false)));
  }

  @Override
  public byte @Nullable [] header(long slot) {
    return this.<byte @Nullable []>runGuarded(
        "read a header copy", () -> tryRead(index.location(slot, /* copy= */ true)));
  }

  @Override
  public boolean isRepaired(long slot) {
    return index.isRepaired(slot);
  }

  @Override
  public byte @Nullable [] repaired(long slot) {
    return this.<byte @Nullable []>runGuarded(
        "read a repaired entry", () -> tryRead(index.repaired(slot, /* header= */ false)));
  }

  @Override
  public byte @Nullable [] repairedHeader(long slot) {
    return this.<byte @Nullable []>runGuarded(
        "read a repaired header copy", () -> tryRead(index.repaired(slot, /* header= */ true)));
  }

  private byte @Nullable [] read(@Nullable Location location) throws IOException {
    if (location == null) {
      return null;
    }
    try {
      byte[] bytes = new byte[location.length()];
      location.segment().read(location.offset(), bytes);
      return bytes;
    } finally {
      index.release(location);
    }
  }

  /** Reads the bytes at a location, treating unreadable data as missing. */
  private byte @Nullable [] tryRead(@Nullable Location location) throws IOException {
    try {
      return read(location);
    } catch (ClosedChannelException e) {
      throw e;
    } catch (IOException e) {
      return null;
    }
  }

  @Override
  public void visitSlots(long from, long through, boolean ahead, SlotVisitor visitor) {
    runGuarded(
        "read the log from slot " + from,
        () -> {
          long next = from;
          long version = -1;
          while (next <= through) {
            LocationRange locations =
                index.locations(next, through, false, READ_BATCH_SLOTS, READ_BATCH_BYTES);
            try {
              if (version >= 0 && version != locations.version()) {
                // Stop, because the log was truncated concurrently. Later slots may now hold
                // entries that do not follow those already visited.
                return false;
              }
              version = locations.version();
              if (!visit(locations, visitor)) {
                return false;
              }
              next += locations.locations().size();
            } finally {
              index.release(locations);
            }
          }
          return true;
        });
  }

  @Override
  public @Nullable DamagedRange visitUntilDamage(
      long from, long through, boolean ahead, Visitor visitor) {
    return visitPresent(from, through, /* copies= */ false, visitor);
  }

  @Override
  public @Nullable DamagedRange visitHeaders(long from, long through, Visitor visitor) {
    return visitPresent(from, through, /* copies= */ true, visitor);
  }

  private @Nullable DamagedRange visitPresent(
      long from, long through, boolean copies, Visitor visitor) {
    return this.<@Nullable DamagedRange>runGuarded(
        "read the log from slot " + from,
        () -> {
          @Nullable DamagedRange[] damaged = {null};
          long next = Math.max(from, index.first());
          long last = Math.min(through, index.last());
          boolean more = true;
          while (next <= last && more) {
            LocationRange locations =
                index.locations(next, last, copies, READ_BATCH_SLOTS, READ_BATCH_BYTES);
            try {
              more =
                  visit(
                      locations,
                      (slot, bytes, damage) -> {
                        if (bytes == null && !MISSING.equals(damage)) {
                          damaged[0] = new DamagedRange(slot, slot, String.valueOf(damage));
                          return false;
                        }
                        return bytes == null || visitor.visit(slot, bytes);
                      });
              next += locations.locations().size();
            } finally {
              index.release(locations);
            }
          }
          return damaged[0];
        });
  }

  /** Visits the given locations, coalescing nearby ones into a single read. */
  private static boolean visit(LocationRange locations, SlotVisitor visitor) throws IOException {
    List<@Nullable Location> all = locations.locations();
    byte[] span = new byte[0];
    long spanAt = 0;
    @Nullable Segment spanOf = null;
    for (int i = 0; i < all.size(); i++) {
      long slot = locations.first() + i;
      @Nullable Location location = all.get(i);
      if (location == null) {
        if (!visitor.visit(slot, null, MISSING)) {
          return false;
        }
        continue;
      }
      byte @Nullable [] bytes = null;
      String damage = "";
      try {
        long spanEnd = spanAt + span.length;
        if (location.segment() != spanOf
            || location.offset() < spanAt
            || location.offset() + location.length() > spanEnd) {
          int length = spanFrom(all, i);
          spanOf = null;
          span = new byte[length];
          location.segment().read(location.offset(), span);
          spanAt = location.offset();
          spanOf = location.segment();
        }
        int at = (int) (location.offset() - spanAt);
        bytes = Arrays.copyOfRange(span, at, at + location.length());
      } catch (ClosedChannelException e) {
        throw e;
      } catch (IOException e) {
        spanOf = null;
        try {
          bytes = new byte[location.length()];
          location.segment().read(location.offset(), bytes);
        } catch (IOException again) {
          bytes = null;
          damage = "read failed: " + again.getMessage();
        }
      }
      if (!visitor.visit(slot, bytes, bytes == null ? damage : null)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns how many bytes to read so that a single read covers the location at index {@code begin}
   * and the locations that closely follow it.
   */
  private static int spanFrom(List<@Nullable Location> all, int begin) {
    Location first = Objects.requireNonNull(all.get(begin));
    long end = first.offset() + first.length();
    for (int i = begin + 1; i < all.size(); i++) {
      @Nullable Location location = all.get(i);
      if (location == null
          || location.segment() != first.segment()
          || location.offset() < end
          || location.offset() + location.length() - first.offset() > SPAN_BYTES) {
        break;
      }
      end = location.offset() + location.length();
    }
    return (int) (end - first.offset());
  }

  @Override
  public long write(BatchBuilder builder) {
    return runGuarded(
        "write",
        () -> {
          if (readOnly || broken) {
            throw new StorageFault(
                "the log in %s rejects writes: it is read-only or an earlier write failed"
                    .formatted(path));
          }
          SegmentWriteBatch group = new SegmentWriteBatch(index.last());
          if (!builder.fill(group)) {
            return -1L;
          }
          broken = true;
          try {
            long bytes = write(group);
            broken = false;
            return bytes;
          } catch (NoSpace full) {
            // The log is still usable, because NoSpace is thrown before anything is written.
            broken = false;
            throw full;
          }
        });
  }

  private long write(SegmentWriteBatch group) throws IOException {
    Segment segment = active;
    int groupBytes = group.groupBytes(recordsOf(group));
    position = WriteGroupHeader.startOffset(position, groupBytes);
    if (segment == null || position + groupBytes > segment.size()) {
      segment = roll(group);
    }
    if (position == 0) {
      group.compactThrough(index.baseSlot());
    }
    WriteGroupHeader block =
        new WriteGroupHeader(
            segment.incarnation(), number + 1, (int) position, group, recordsOf(group));

    if (appender == null) {
      appender = new SegmentAppender(segment, options.sync());
    }
    appender.append(encode(block, group), position, block.groupBytes);
    index.apply(block, segment);
    number = block.number;
    position = block.end();
    allocator.preallocate(position, segment.size());
    return block.groupBytes;
  }

  /**
   * Returns the metadata records to store with a write group. The first group of a segment includes
   * all records, so that older segments can be deleted. Later groups include only the changed ones.
   */
  private Map<MetadataRecord, byte[]> recordsOf(SegmentWriteBatch group) {
    return position == 0 ? allRecords(group) : group.records();
  }

  private Map<MetadataRecord, byte[]> allRecords(SegmentWriteBatch group) {
    EnumMap<MetadataRecord, byte[]> all = new EnumMap<>(MetadataRecord.class);
    all.putAll(index.records());
    all.putAll(group.records());
    return all;
  }

  private Segment roll(SegmentWriteBatch group) throws IOException {
    Segment next = allocator.createSegment(group.groupBytes(allRecords(group)));
    index.add(next);
    closeAppender();
    active = next;
    position = 0;
    return next;
  }

  private void closeAppender() {
    if (appender != null) {
      appender.close();
      appender = null;
    }
  }

  private static List<ByteBuffer> encode(WriteGroupHeader block, SegmentWriteBatch group) {
    List<ByteBuffer> parts = new ArrayList<>();
    parts.add(padded(block.encode(/* leading= */ true), block.bodyOffset() - block.offset));
    group.forEachBody(body -> parts.add(ByteBuffer.wrap(body)));
    parts.add(padded(new byte[0], block.trailerOffset() - block.bodyOffset() - group.bodyBytes()));
    parts.add(padded(block.encode(/* leading= */ false), block.end() - block.trailerOffset()));
    return parts;
  }

  private static ByteBuffer padded(byte[] bytes, long length) {
    return ByteBuffer.wrap(Arrays.copyOf(bytes, Math.toIntExact(length)));
  }

  @Override
  public void dropThrough(long slot) {
    runGuarded(
        "recycle truncated log segments",
        () -> {
          allocator.recycle(index.retire(slot, active));
          return true;
        });
  }

  @Override
  public long freeBytesForCommands() {
    return runGuarded(
        "check the free space", () -> plusActiveSegment(allocator.freeBytesForCommands()));
  }

  @Override
  public long freeBytes() {
    return runGuarded("check the free space", () -> plusActiveSegment(allocator.freeBytes()));
  }

  /**
   * Adds the unused space in the active segment to the given number of bytes, unless the sum would
   * overflow.
   */
  private long plusActiveSegment(long otherBytes) {
    @Nullable Segment segment = active;
    long left = segment == null ? 0 : segment.size() - position;
    return otherBytes > Long.MAX_VALUE - left ? otherBytes : otherBytes + left;
  }

  @Override
  public void releaseResources() {
    index.segments().forEach(segment -> segment.file().markIdle());
    if (appender != null) {
      appender.markIdle();
    }
  }

  @Override
  public long sequence() {
    return number;
  }

  @Override
  public long syncedSequence() {
    return Math.max(syncedNumber, number);
  }

  @Override
  public SortedMap<String, String> statistics() {
    SortedMap<String, String> counts = new TreeMap<>();
    List<Segment> segments = index.segments();
    counts.put("segments", Integer.toString(segments.size()));
    counts.put("segments.recycled", Long.toString(allocator.recycled()));
    return counts;
  }

  /**
   * Returns the location of an entry or its header copy, for tests that inject corruption. If the
   * entry has been repaired, the location of the repaired version is returned.
   */
  Location locate(long slot, boolean copy) {
    @Nullable Location location = copy ? null : index.repaired(slot, /* header= */ false);
    location = location == null ? index.location(slot, copy) : location;
    if (location == null) {
      throw new IllegalArgumentException("slot " + slot + " is not in the log");
    }
    index.release(location);
    return location;
  }

  @Override
  public void close() {
    guard.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        allocator.close();
        closeAppender();
        closeAll(index.segments());
      }
    } finally {
      guard.writeLock().unlock();
    }
  }

  private static void closeAll(List<Segment> segments) {
    for (Segment segment : segments) {
      try {
        segment.close();
      } catch (IOException ignored) {
        // A failed close loses no data, because all acknowledged writes have already been synced.
      }
    }
  }
}
