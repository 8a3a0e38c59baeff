// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.segments;

import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.files.DiskSpace;
import io.quorate.disk.files.DurableFiles;
import io.quorate.disk.files.Mend;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of the log by their names.
 *
 * <pre>
 * 0000000012-9f3ab210.segment       serial number and 32 random bits: its incarnation
 * 0000000005-01c48e77.spare         full of bytes, to be overwritten under another incarnation
 * 5d1f0a7be2c94386.allocating       a spare whose zeros are not all written yet
 * reserve.spare                     a small one for when the disk is full
 * </pre>
 *
 * <p>A file is allocated by writing zeros and a sync before it gets a name that counts: a later
 * sync in it then changes nothing but data, and a full disk is met here. The random bits keep what
 * a file held before, or what a client sent, from passing for a group.
 *
 * <p>The first file of a log is small, and each is twice as long as the one before it until they
 * have their full size: a log that is hardly written to takes hardly any room. The next file is
 * allocated piece by piece while the log goes through the present one, so that its zeros delay no
 * sync for long.
 *
 * <p>Where room is short the files are no longer than what commands may take of it, and the reserve
 * is the last to be used: with it a replica can still vote, whoever filled the disk.
 *
 * <p>Used by the thread that writes the log. What runs beside it is one step of an allocation,
 * which has the file to itself until it is done.
 */
final class SegmentFolder {
  /** Earlier releases wrote the serial number in digits of the machine's language. */
  private static final Pattern SEGMENT = Pattern.compile("(\\p{Nd}{10})-([0-9a-f]{8})\\.segment");

  private static final String SPARE = ".spare";
  private static final String ALLOCATING = ".allocating";
  private static final long FIRST_BYTES = 1 << 20;
  private static final String RESERVE = "reserve" + SPARE;
  private static final long RESERVE_BYTES = 256 << 10;

  /** A file that may be overwritten. */
  private record Spare(Path path, long bytes) {}

  private final Path path;
  private final SegmentOptions options;
  private final Segment.Opener files;
  private final DiskSpace space;
  private final SecureRandom random = new SecureRandom();
  private final List<Spare> spares = new ArrayList<>();
  private final AtomicLong allocated = new AtomicLong();
  private final AtomicLong recycled = new AtomicLong();
  private volatile int spareCount;
  private long lastSerial;
  private long lastBytes;
  private boolean reserved;
  private @Nullable Allocation ahead;
  private CompletableFuture<Void> step = CompletableFuture.completedFuture(null);

  /** The next file could not be allocated ahead; not tried again before it is needed. */
  private volatile boolean aheadFailed;

  SegmentFolder(Path path, SegmentOptions options, Segment.Opener files) {
    this.path = path;
    this.options = options;
    this.files = files;
    this.space = new DiskSpace(path);
  }

  /** Whether there are segments in a folder. */
  static boolean exists(Path path) {
    if (!Files.isDirectory(path)) {
      return false;
    }
    try {
      return !segmentsIn(path).isEmpty();
    } catch (IOException e) {
      throw new StorageFault(
          "failed to list the files in %s: %s; %s".formatted(path, e.getMessage(), Mend.of(e)), e);
    }
  }

  private static List<Name> segmentsIn(Path path) throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return files
          .filter(file -> String.valueOf(file.getFileName()).endsWith(".segment"))
          .map(Name::of)
          .sorted(Comparator.comparingLong(Name::serial))
          .toList();
    }
  }

  /** What the name of a segment says. */
  private record Name(Path file, long serial, long salt) {
    /** Refuses a name that it cannot read: without that segment the log would be another one. */
    static Name of(Path file) {
      Matcher name = SEGMENT.matcher(String.valueOf(file.getFileName()));
      if (!name.matches()) {
        throw new StorageFault(
            ("the log in %s has a segment whose name cannot be read, %s: set LC_ALL=C.UTF-8 in the"
                    + " environment of this process, or give the file its name back")
                .formatted(file.getParent(), file.getFileName()));
      }
      return new Name(file, Long.parseLong(name.group(1)), Long.parseLong(name.group(2), 16));
    }
  }

  /** Opens all segments, the oldest first. */
  List<Segment> open(boolean readOnly) throws IOException {
    List<Segment> segments = new ArrayList<>();
    for (Name name : segmentsIn(path)) {
      lastSerial = name.serial;
      long incarnation = lastSerial << 32 | name.salt;
      Segment segment = Segment.open(files, name.file, incarnation, readOnly);
      lastBytes = segment.size();
      segments.add(segment);
    }
    return segments;
  }

  /** Takes stock of the spares that an earlier process left; the folder is made if it is not. */
  void prepare() throws IOException {
    DurableFiles.createDirectories(path);
    List<Path> found;
    try (Stream<Path> files = Files.list(path)) {
      found = files.toList();
    }
    for (Path file : found) {
      if (file.toString().endsWith(ALLOCATING)) {
        Files.delete(file);
      } else if (file.endsWith(RESERVE)) {
        reserved = Files.size(file) == RESERVE_BYTES;
      } else if (file.toString().endsWith(SPARE)) {
        keep(file, found.size());
      }
    }
    reserve();
    DurableFiles.syncDirectory(path);
  }

  /** Sets a small file aside for when the disk is full, unless there is one, or it is already. */
  private void reserve() throws IOException {
    if (reserved || space.forCommands() < RESERVE_BYTES) {
      return;
    }
    try {
      Allocation begun = allocation(RESERVE_BYTES);
      begun.advance(RESERVE_BYTES);
      Files.move(begun.finish(), path.resolve(RESERVE), StandardCopyOption.ATOMIC_MOVE);
      reserved = true;
    } catch (IOException e) {
      if (!DiskSpace.isFull(e)) {
        throw e;
      }
    }
  }

  /** Bytes of files that are there to be used, whatever becomes of the disk. */
  private long setAside() {
    @Nullable Allocation next = ahead;
    return (next == null ? 0 : next.written()) + spares.stream().mapToLong(Spare::bytes).sum();
  }

  /**
   * Bytes that files may get before commands would take what they are to leave alone. Puts back the
   * reserve once there is room.
   */
  long roomForCommands() throws IOException {
    long room = space.forCommands();
    if (!reserved && room >= space.margin()) {
      reserve();
    }
    return sum(room, setAside());
  }

  /** Bytes that files may get at all. */
  long room() {
    return sum(space.free(), setAside() + (reserved ? RESERVE_BYTES : 0));
  }

  private static long sum(long free, long bytes) {
    return free > Long.MAX_VALUE - bytes ? Long.MAX_VALUE : free + bytes;
  }

  /** Keeps a file of full size, unless there are enough. */
  private void keep(Path spare, int atMost) throws IOException {
    if (spares.size() < atMost && Files.size(spare) == options.segmentBytes()) {
      spares.add(new Spare(spare, options.segmentBytes()));
      spareCount = spares.size();
    } else {
      Files.delete(spare);
    }
  }

  /** A segment to be written next; its name is durable. */
  Segment next(long bytes) throws IOException {
    Spare spare = spareOf(bytes);
    lastSerial++;
    int salt = random.nextInt();
    Path file = path.resolve(String.format(Locale.ROOT, "%010d-%08x.segment", lastSerial, salt));
    DurableFiles.rename(spare.path, file);
    lastBytes = spare.bytes;
    return Segment.open(files, file, lastSerial << 32 | Integer.toUnsignedLong(salt), false);
  }

  private Spare spareOf(long bytes) throws IOException {
    for (int i = spares.size() - 1; i >= 0; i--) {
      if (spares.get(i).bytes >= bytes) {
        Spare spare = spares.remove(i);
        spareCount = spares.size();
        return spare;
      }
    }
    @Nullable Allocation begun = stopAllocating();
    if (begun != null && begun.bytes() < bytes) {
      begun.giveUp();
      begun = null;
    }
    try {
      return finished(begun == null ? allocation(Math.max(bytesOfNext(), bytes)) : begun);
    } catch (IOException e) {
      if (!DiskSpace.isFull(e)) {
        throw e;
      }
      if (!reserved || bytes > RESERVE_BYTES) {
        throw new NoSpace("the disk of %s is full: free some space there".formatted(path), e);
      }
      reserved = false;
      return new Spare(path.resolve(RESERVE), RESERVE_BYTES);
    }
  }

  private long bytesOfNext() {
    long wanted = Math.min(options.segmentBytes(), Math.max(FIRST_BYTES, 2 * lastBytes));
    long pages = space.forCommands() / GroupBlock.PAGE_BYTES * GroupBlock.PAGE_BYTES;
    return Math.min(wanted, Math.max(RESERVE_BYTES, pages));
  }

  private Allocation allocation(long bytes) throws IOException {
    return Allocation.begin(
        path.resolve(HexFormat.of().toHexDigits(random.nextLong()) + ALLOCATING), bytes);
  }

  private Spare finished(Allocation allocation) throws IOException {
    allocation.advance(allocation.bytes());
    Path file = allocation.finish();
    Path spare = path.resolve(String.valueOf(file.getFileName()).replace(ALLOCATING, SPARE));
    Files.move(file, spare, StandardCopyOption.ATOMIC_MOVE);
    allocated.incrementAndGet();
    return new Spare(spare, allocation.bytes());
  }

  /**
   * Has the next file allocated as far as the present one is used; all of it when that is half
   * full. Returns at once, and fails never: whoever needs the file is told why there is none.
   */
  void keepPace(long used, long of) {
    if (!step.isDone() || aheadFailed || options.spares() == 0) {
      return;
    }
    @Nullable Allocation next = ahead;
    if (next == null && spares.isEmpty() && space.forCommands() >= RESERVE_BYTES) {
      next = begunAhead();
    }
    if (next == null) {
      return;
    }
    long due = Math.min(next.bytes(), 2 * used * next.bytes() / of); // files have 31 bits
    if (next.written() < due) {
      Allocation stepping = next;
      step =
          CompletableFuture.runAsync(
              () -> advance(stepping, due), task -> Thread.ofVirtual().start(task));
    }
  }

  private @Nullable Allocation begunAhead() {
    try {
      ahead = allocation(bytesOfNext());
    } catch (IOException e) {
      aheadFailed = true;
    }
    return ahead;
  }

  private void advance(Allocation allocation, long through) {
    try {
      allocation.advance(through);
    } catch (IOException e) {
      aheadFailed = true;
    }
  }

  /** Waits for a step under way; what it was for is nobody's then. */
  private @Nullable Allocation stopAllocating() {
    step.join();
    @Nullable Allocation begun = ahead;
    ahead = null;
    if (begun != null && aheadFailed) {
      begun.giveUp();
      begun = null;
    }
    aheadFailed = false;
    return begun;
  }

  /**
   * Makes segments that are needed no more spares. As many as came free at once are kept, if that
   * is more than the options say: the log will need as many again before the next ones come free.
   */
  void recycle(List<Segment> segments) throws IOException {
    for (Segment segment : segments) {
      segment.close();
      Path spare = path.resolve(segment.toString().replace(".segment", SPARE));
      Files.move(segment.path(), spare, StandardCopyOption.ATOMIC_MOVE);
      recycled.incrementAndGet();
      keep(spare, Math.max(options.spares(), segments.size()));
    }
  }

  /** Gives up what is not allocated yet. */
  void close() {
    @Nullable Allocation begun = stopAllocating();
    if (begun != null) {
      begun.giveUp();
    }
  }

  /** Files allocated so far. Any thread. */
  long allocated() {
    return allocated.get();
  }

  /** Segments that became spares. Any thread. */
  long recycled() {
    return recycled.get();
  }

  /** Spares that are ready. Any thread. */
  int spares() {
    return spareCount;
  }
}
