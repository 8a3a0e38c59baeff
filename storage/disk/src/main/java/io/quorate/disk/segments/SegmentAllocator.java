// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.segments;

import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.runtime.ProcessResource;
import io.quorate.core.runtime.WorkerPool;
import io.quorate.disk.files.DiskSpace;
import io.quorate.disk.files.DurableFiles;
import io.quorate.disk.files.ErrorHints;
import io.quorate.node.files.FileDescriptors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Names, allocates and recycles the files in the log directory.
 *
 * <pre>
 * 0000000012-9f3ab210.segment       serial number and 32 random bits, together the incarnation
 * 0000000005-01c48e77.spare         fully allocated, to be reused with a new incarnation
 * 5d1f0a7be2c94386.allocating       a spare that is still being filled with zeros
 * reserve.spare                     a small spare for when the disk is full
 * </pre>
 *
 * <p>A file is filled with zeros and synced before it gets its final name. Later syncs then need no
 * metadata update, and a full disk is detected during allocation. The random bits prevent a file's
 * old content, or client data, from being mistaken for a write group.
 *
 * <p>The first segment is small, and later ones grow up to the configured size, so a mostly idle
 * log uses little space. The next file is allocated incrementally as the active one fills, so that
 * writing zeros never delays a sync for long.
 *
 * <p>When space is low, new files are limited to the space available to commands. {@code
 * reserve.spare} is used only as a last resort, so that a replica can still persist a vote if
 * another process has filled the disk.
 *
 * <p>Only the log's writer thread uses this class. At most one allocation step runs in the
 * background, with exclusive access to its file.
 */
final class SegmentAllocator {
  /**
   * Matches segment file names. It accepts any Unicode digits, because earlier releases formatted
   * the serial number by locale.
   */
  private static final Pattern SEGMENT = Pattern.compile("(\\p{Nd}{10})-([0-9a-f]{8})\\.segment");

  private static final String SPARE = ".spare";
  private static final String ALLOCATING = ".allocating";
  private static final long FIRST_SEGMENT_BYTES = 128 << 10;
  private static final long SECOND_SEGMENT_BYTES = 1 << 20;

  /** How much of a segment must be used before the next is allocated. An unused log stays below. */
  private static final long PREALLOCATE_AFTER_BYTES = 32 << 10;

  private static final String RESERVE = "reserve" + SPARE;
  private static final long RESERVE_BYTES = 256 << 10;

  /**
   * The executor for background allocation. It uses platform threads, because application code
   * could occupy all carrier threads and starve virtual threads.
   */
  private static final ProcessResource<WorkerPool> THREADS =
      ProcessResource.workers("quorate-preallocate", 4, Duration.ofSeconds(1));

  /** A preallocated file that can be used for a new segment. */
  private record SpareFile(Path path, long bytes) {}

  private final Path path;
  private final SegmentOptions options;
  private final Segment.ChannelOpener files;
  private final DiskSpace space;
  private final SecureRandom random = new SecureRandom();
  private final List<SpareFile> spares = new ArrayList<>();
  private final AtomicLong recycled = new AtomicLong();
  private long lastSerial;
  private long lastBytes;
  private boolean reserved;
  private @Nullable PreallocatedFile preallocation;
  private CompletableFuture<Void> step = CompletableFuture.completedFuture(null);

  /**
   * Whether background preallocation of the next segment failed. The allocation is then retried
   * only when the segment is needed.
   */
  private volatile boolean preallocationFailed;

  SegmentAllocator(Path path, SegmentOptions options, Segment.ChannelOpener files) {
    this.path = path;
    this.options = options;
    this.files = files;
    this.space = new DiskSpace(path);
  }

  /** Returns true if the directory contains segments. */
  static boolean exists(Path path) {
    if (!Files.isDirectory(path)) {
      return false;
    }
    try {
      return !segmentsIn(path).isEmpty();
    } catch (IOException e) {
      throw new StorageFault(
          "failed to list the files in %s: %s; %s"
              .formatted(path, e.getMessage(), ErrorHints.of(e)),
          e);
    }
  }

  private static List<SegmentFileName> segmentsIn(Path path) throws IOException {
    return DurableFiles.list(path).stream()
        .filter(file -> String.valueOf(file.getFileName()).endsWith(".segment"))
        .map(SegmentFileName::of)
        .sorted(Comparator.comparingLong(SegmentFileName::serial))
        .toList();
  }

  /** A parsed segment file name. */
  private record SegmentFileName(Path file, long serial, long salt) {
    /**
     * Parses a segment file name. Throws if it is malformed, because ignoring the file could
     * silently drop log entries.
     */
    static SegmentFileName of(Path file) {
      Matcher name = SEGMENT.matcher(String.valueOf(file.getFileName()));
      if (!name.matches()) {
        throw new StorageFault(
            ("the log in %s has a segment with an invalid file name, %s; set the"
                    + " environment variable LC_ALL=C.UTF-8, or restore the original name")
                .formatted(file.getParent(), file.getFileName()));
      }
      return new SegmentFileName(
          file, Long.parseLong(name.group(1)), Long.parseLong(name.group(2), 16));
    }
  }

  /** Opens all segments, the oldest first. */
  List<Segment> open(boolean readOnly) throws IOException {
    List<Segment> segments = new ArrayList<>();
    for (SegmentFileName name : segmentsIn(path)) {
      // Waiting would never end if the segments themselves use up the descriptors.
      FileDescriptors.requireSpare();
      lastSerial = name.serial;
      long incarnation = lastSerial << 32 | name.salt;
      Segment segment = Segment.open(files, name.file, incarnation, readOnly);
      lastBytes = segment.size();
      segments.add(segment);
    }
    return segments;
  }

  /** Creates the directory if necessary and collects the spare files left by an earlier process. */
  void prepare() throws IOException {
    DurableFiles.createDirectories(path);
    List<Path> found = DurableFiles.list(path);
    for (Path file : found) {
      if (file.toString().endsWith(ALLOCATING)) {
        Files.delete(file);
      } else if (file.endsWith(RESERVE)) {
        reserved = Files.size(file) == RESERVE_BYTES;
      } else if (file.toString().endsWith(SPARE)) {
        keepOrDelete(file, found.size());
      }
    }
    allocateReserve();
    DurableFiles.syncDirectory(path);
  }

  /**
   * Allocates a small emergency segment file for use when the disk is full. Does nothing if it
   * already exists or there is not enough space.
   */
  private void allocateReserve() throws IOException {
    if (reserved || space.freeBytesForCommands() < RESERVE_BYTES) {
      return;
    }
    try {
      PreallocatedFile begun = startAllocation(RESERVE_BYTES);
      begun.advance(RESERVE_BYTES);
      Files.move(begun.path(), path.resolve(RESERVE), StandardCopyOption.ATOMIC_MOVE);
      reserved = true;
    } catch (IOException e) {
      if (!DiskSpace.isFull(e)) {
        throw e;
      }
    }
  }

  /**
   * Returns the total size of the preallocated files that are not yet in use. This space remains
   * available even if the disk fills up.
   */
  private long preallocatedBytes() {
    @Nullable PreallocatedFile next = preallocation;
    return (next == null ? 0 : next.written()) + spares.stream().mapToLong(SpareFile::bytes).sum();
  }

  /**
   * Returns the bytes available for new segments, excluding reserved space. Also recreates the
   * emergency segment file if it has been used and there is enough free space.
   */
  long freeBytesForCommands() throws IOException {
    long freeBytes = space.freeBytesForCommands();
    if (!reserved && freeBytes >= space.marginBytes()) {
      allocateReserve();
    }
    return saturatedAdd(freeBytes, preallocatedBytes());
  }

  /** Returns the bytes available for new segments, including reserved space. */
  long freeBytes() {
    return saturatedAdd(space.freeBytes(), preallocatedBytes() + (reserved ? RESERVE_BYTES : 0));
  }

  private static long saturatedAdd(long free, long bytes) {
    return free > Long.MAX_VALUE - bytes ? Long.MAX_VALUE : free + bytes;
  }

  /** Keeps a full-size file for reuse if more spare files are needed, and deletes it otherwise. */
  private void keepOrDelete(Path spare, int sparesMax) throws IOException {
    if (spares.size() < sparesMax && Files.size(spare) == options.segmentBytes()) {
      spares.add(new SpareFile(spare, options.segmentBytes()));
    } else {
      Files.delete(spare);
    }
  }

  /**
   * Creates the next segment, with a capacity of at least {@code bytes}. Its directory entry is
   * synced before this method returns.
   */
  Segment createSegment(long bytes) throws IOException {
    SpareFile spare = acquireSpare(bytes);
    lastSerial++;
    int salt = random.nextInt();
    Path file = path.resolve(String.format(Locale.ROOT, "%010d-%08x.segment", lastSerial, salt));
    DurableFiles.rename(spare.path, file);
    lastBytes = spare.bytes;
    long incarnation = lastSerial << 32 | Integer.toUnsignedLong(salt);
    return FileDescriptors.open(file, () -> Segment.open(files, file, incarnation, false));
  }

  private SpareFile acquireSpare(long bytes) throws IOException {
    for (int i = spares.size() - 1; i >= 0; i--) {
      if (spares.get(i).bytes >= bytes) {
        SpareFile spare = spares.remove(i);
        return spare;
      }
    }
    @Nullable PreallocatedFile begun = stopAllocating();
    if (begun != null && begun.bytes() < bytes) {
      begun.discard();
      begun = null;
    }
    try {
      return finishAllocation(
          begun == null
              ? startAllocation(Math.max(nextSegmentBytes(), WriteGroupHeader.nextPage(bytes)))
              : begun);
    } catch (IOException e) {
      if (!DiskSpace.isFull(e)) {
        throw e;
      }
      if (!reserved || bytes > RESERVE_BYTES) {
        throw new NoSpace("the disk containing %s is full; free some space".formatted(path), e);
      }
      reserved = false;
      return new SpareFile(path.resolve(RESERVE), RESERVE_BYTES);
    }
  }

  private long nextSegmentBytes() {
    long grown =
        lastBytes == 0 ? FIRST_SEGMENT_BYTES : Math.max(SECOND_SEGMENT_BYTES, 2 * lastBytes);
    long wanted = Math.min(options.segmentBytes(), WriteGroupHeader.nextPage(grown));
    long pages =
        space.freeBytesForCommands() / WriteGroupHeader.PAGE_BYTES * WriteGroupHeader.PAGE_BYTES;
    return Math.min(wanted, Math.max(RESERVE_BYTES, pages));
  }

  private PreallocatedFile startAllocation(long bytes) throws IOException {
    return PreallocatedFile.begin(
        path.resolve(HexFormat.of().toHexDigits(random.nextLong()) + ALLOCATING), bytes);
  }

  private SpareFile finishAllocation(PreallocatedFile allocation) throws IOException {
    allocation.advance(allocation.bytes());
    Path file = allocation.path();
    Path spare = path.resolve(String.valueOf(file.getFileName()).replace(ALLOCATING, SPARE));
    Files.move(file, spare, StandardCopyOption.ATOMIC_MOVE);
    return new SpareFile(spare, allocation.bytes());
  }

  /**
   * Preallocates part of the next segment file, so that the file is ready by the time the active
   * segment is 75% full. The rest of a default segment can hold the largest command. This method
   * never waits for the disk or throws. Any error is reported later, when the file is needed.
   */
  void preallocate(long used, long capacity) {
    if (used < PREALLOCATE_AFTER_BYTES
        || !step.isDone()
        || preallocationFailed
        || options.spares() == 0) {
      return;
    }
    @Nullable PreallocatedFile next = preallocation;
    if (next == null && spares.isEmpty() && space.freeBytesForCommands() >= RESERVE_BYTES) {
      next = startPreallocation();
    }
    if (next == null) {
      return;
    }
    // The multiplication cannot overflow, because file sizes fit in 31 bits.
    long due = Math.min(next.bytes(), used * next.bytes() / (capacity * 3 / 4));
    if (next.written() < due) {
      PreallocatedFile stepping = next;
      step =
          CompletableFuture.runAsync(
              () -> advance(stepping, due), options.resources().get(THREADS));
    }
  }

  private @Nullable PreallocatedFile startPreallocation() {
    try {
      preallocation = startAllocation(nextSegmentBytes());
    } catch (IOException e) {
      preallocationFailed = true;
    }
    return preallocation;
  }

  private void advance(PreallocatedFile allocation, long through) {
    try {
      allocation.advance(through);
    } catch (IOException e) {
      preallocationFailed = true;
    }
  }

  /**
   * Waits for background allocation to finish its current step. Returns the file that was being
   * preallocated, or null if there is none. The caller takes ownership of the file.
   */
  private @Nullable PreallocatedFile stopAllocating() {
    step.join();
    @Nullable PreallocatedFile begun = preallocation;
    preallocation = null;
    if (begun != null && preallocationFailed) {
      begun.discard();
      begun = null;
    }
    preallocationFailed = false;
    return begun;
  }

  /**
   * Recycles obsolete segments as spare files. All of them may be kept even if they exceed the
   * configured number of spare files, because the log will probably need that many segments again
   * before the next compaction.
   */
  void recycle(List<Segment> segments) throws IOException {
    for (Segment segment : segments) {
      segment.close();
      Path spare = path.resolve(segment.toString().replace(".segment", SPARE));
      Files.move(segment.path(), spare, StandardCopyOption.ATOMIC_MOVE);
      recycled.incrementAndGet();
      keepOrDelete(spare, Math.max(options.spares(), segments.size()));
    }
  }

  /** Discards any unfinished allocation. */
  void close() {
    @Nullable PreallocatedFile begun = stopAllocating();
    if (begun != null) {
      begun.discard();
    }
  }

  /** Returns the number of segments recycled so far. Thread-safe. */
  long recycled() {
    return recycled.get();
  }
}
