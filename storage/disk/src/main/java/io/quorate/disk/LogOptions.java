// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.check.Check;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.disk.segments.SegmentOptions;
import org.jspecify.annotations.Nullable;

/**
 * Storage options for a log.
 *
 * @param kind the format, or null to use the existing log's format ({@link LogStorageType#SEGMENTS}
 *     for a new log)
 * @param sync whether each write group is synced before it counts as durable. If false, writes
 *     survive a process crash but not a machine crash.
 * @param memtableBytes the amount of data that RocksDB buffers before it writes a table file, and
 *     the size of one write-ahead log
 * @param recycledLogFiles the number of retired write-ahead logs or segments kept for reuse.
 *     Syncing is cheaper if the file does not grow.
 * @param segmentBytes the size of one segment
 * @param resources the owner of the threads that allocate segments
 */
public record LogOptions(
    @Nullable LogStorageType kind,
    boolean sync,
    long memtableBytes,
    int recycledLogFiles,
    long segmentBytes,
    ProcessResources resources) {
  /**
   * The defaults: segments for a new log, sync enabled, two recycled files, and 64 MiB memtables
   * and segments.
   */
  public static final LogOptions DEFAULT =
      new LogOptions(null, true, 64L << 20, 2, 64L << 20, ProcessResources.SHARED);

  /** Rejects invalid segment sizes, and memtable sizes that RocksDB would silently adjust. */
  public LogOptions {
    Check.that(
        memtableBytes >= 64 << 10,
        "memtable size must be at least 64 KiB, was %s bytes",
        memtableBytes);
    Check.that(
        recycledLogFiles >= 0,
        "the number of recycled log files must not be negative, was %s",
        recycledLogFiles);
    Check.that(
        segmentBytes >= SegmentOptions.BYTES_MIN && segmentBytes <= SegmentOptions.BYTES_MAX,
        "segment size must be between 64 KiB and 1 GiB, was %s bytes",
        segmentBytes);
  }

  /** Returns a copy with the given format. */
  public LogOptions withKind(LogStorageType other) {
    return new LogOptions(other, sync, memtableBytes, recycledLogFiles, segmentBytes, resources);
  }

  /** Returns a copy with the given memtable size. */
  public LogOptions withMemtableBytes(long bytes) {
    return new LogOptions(kind, sync, bytes, recycledLogFiles, segmentBytes, resources);
  }

  /** Returns a copy with the given segment size. */
  public LogOptions withSegmentBytes(long bytes) {
    return new LogOptions(kind, sync, memtableBytes, recycledLogFiles, bytes, resources);
  }

  /** Returns a copy that uses the threads of the given owner. */
  public LogOptions withResources(ProcessResources owner) {
    return new LogOptions(kind, sync, memtableBytes, recycledLogFiles, segmentBytes, owner);
  }

  SegmentOptions segments() {
    return new SegmentOptions(sync, segmentBytes, recycledLogFiles, resources);
  }
}
