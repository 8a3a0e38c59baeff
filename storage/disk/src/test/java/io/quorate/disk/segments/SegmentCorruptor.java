// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.segments;

import io.quorate.core.log.Entry;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.disk.files.MetadataRecord;
import io.quorate.disk.segments.SegmentIndex.Location;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Injects corruption into closed segment files. In all methods, {@code markerSequence} is the
 * sequence number from the sync marker.
 */
public final class SegmentCorruptor {
  private SegmentCorruptor() {}

  /** Flips a bit in a stored entry, or in its repaired version if there is one. */
  public static void flipFrame(Path log, long markerSequence, long slot, int offset)
      throws IOException {
    flip(locate(log, markerSequence, slot, false), offset);
  }

  /** Flips a bit in a header copy. */
  public static void flipHeaderCopy(Path log, long markerSequence, long slot) throws IOException {
    flip(locate(log, markerSequence, slot, true), 20);
  }

  /** Simulates a misdirected write by overwriting a slot with another slot's entry. */
  public static void misdirect(Path log, long markerSequence, long slot, long other)
      throws IOException {
    Location from = locate(log, markerSequence, other, false);
    Location to = locate(log, markerSequence, slot, false);
    overwrite(
        to.segment().path(),
        to.offset(),
        read(from.segment().path(), from.offset(), from.length()));
  }

  /** Flips a bit of the hard state in both metadata blocks, keeping the blocks' checksums valid. */
  public static void flipHardState(Path log) throws IOException {
    Group last = null;
    for (Group group : groups(log)) {
      last = group.block.records.containsKey(MetadataRecord.HARD_STATE) ? group : last;
    }
    byte[] hardState = last.block.records.get(MetadataRecord.HARD_STATE);
    hardState[0] ^= 4;
    overwrite(last.path, last.block.offset, last.block.encode(true));
    overwrite(last.path, last.block.trailerOffset(), last.block.encode(false));
  }

  /** Corrupts one or both metadata blocks of the write group that contains the slot. */
  public static void corruptBlocks(Path log, long slot, boolean leading, boolean trailing)
      throws IOException {
    corrupt(groupOf(log, slot), leading, trailing);
  }

  /** Corrupts both metadata blocks of the last write group. */
  public static void corruptLastBlocks(Path log) throws IOException {
    corrupt(groups(log).getLast(), true, true);
  }

  private static void corrupt(Group group, boolean leading, boolean trailing) throws IOException {
    if (leading) {
      flip(group.path, group.block.offset + 30);
    }
    if (trailing) {
      flip(group.path, group.block.trailerOffset() + 30);
    }
  }

  /** Returns the end offset of the write group that contains the slot. */
  public static long endOf(Path log, long slot) throws IOException {
    return groupOf(log, slot).block.end();
  }

  private static Group groupOf(Path log, long slot) throws IOException {
    for (Group group : groups(log)) {
      if (slot >= group.block.firstSlot
          && slot < group.block.firstSlot + group.block.frameBytes.length) {
        return group;
      }
    }
    throw new AssertionError("no write group contains slot " + slot);
  }

  /** Appends a torn write: a random prefix of a write group, or a random subset of its sectors. */
  public static void appendTornWrite(Path log, long seed) throws IOException {
    Random random = new Random(seed);
    List<Segment> segments = new SegmentAllocator(log, options(), FileChannel::open).open(true);
    SegmentIndex index = new SegmentIndex();
    try {
      SegmentRecovery scan = SegmentRecovery.recover(segments, index, Long.MAX_VALUE);
      if (scan.active() == null) {
        return;
      }
      byte[] torn = buildTornWrite(random, index, scan);
      if (scan.end() + torn.length <= scan.active().size()) {
        overwrite(scan.active().path(), scan.end(), torn);
      }
    } finally {
      for (Segment segment : segments) {
        segment.close();
      }
    }
  }

  private static byte[] buildTornWrite(Random random, SegmentIndex index, SegmentRecovery scan) {
    SegmentWriteBatch group = new SegmentWriteBatch(index.last());
    long slot = Math.max(1, index.last() - random.nextInt(3));
    group.truncate(slot, index.last());
    for (int i = random.nextInt(4); i >= 0; i--) {
      group.putEntry(slot, random(random, Entry.HEADER_BYTES + random.nextInt(900)));
      group.putHeader(slot++, random(random, Entry.HEADER_BYTES));
    }
    group.putRecord(MetadataRecord.HEAD, random(random, 36));
    WriteGroupHeader block =
        new WriteGroupHeader(
            scan.active().incarnation(),
            scan.lastGroupNumber() + 1,
            (int) scan.end(),
            group,
            Map.copyOf(group.records()));
    byte[] whole = new byte[block.groupBytes];
    ByteBuffer into = ByteBuffer.wrap(whole);
    into.put(block.encode(true)).position((int) (block.bodyOffset() - block.offset));
    group.forEachBody(into::put);
    into.position((int) (block.trailerOffset() - block.offset)).put(block.encode(false));
    byte[] torn = new byte[whole.length];
    if (random.nextBoolean()) {
      System.arraycopy(whole, 0, torn, 0, random.nextInt(whole.length - 12));
    } else {
      int missing = random.nextInt((whole.length + 511) / 512);
      for (int at = 0; at < whole.length; at += 512) {
        if (at / 512 != missing && random.nextBoolean()) {
          System.arraycopy(whole, at, torn, at, Math.min(512, whole.length - at));
        }
      }
    }
    if (random.nextInt(3) == 0) {
      // Both metadata blocks reached the disk, but part of the body did not.
      System.arraycopy(whole, 0, torn, 0, block.blockBytes);
      int trailing = (int) (block.trailerOffset() - block.offset);
      System.arraycopy(whole, trailing, torn, trailing, block.blockBytes);
      torn[(int) (block.bodyOffset() - block.offset) + 5] ^= 1;
    }
    return torn;
  }

  private static byte[] random(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private record Group(Path path, WriteGroupHeader block) {}

  private static List<Group> groups(Path log) throws IOException {
    List<Group> groups = new ArrayList<>();
    for (Segment segment : new SegmentAllocator(log, options(), FileChannel::open).open(true)) {
      try (segment) {
        BufferedSegmentReader window = new BufferedSegmentReader(segment);
        WriteGroupHeader block = WriteGroupHeader.readAt(window, 0, segment.incarnation());
        while (block != null) {
          groups.add(new Group(segment.path(), block));
          long end = block.end();
          block = WriteGroupHeader.readAt(window, end, segment.incarnation());
          if (block == null) {
            block =
                WriteGroupHeader.readAt(
                    window, WriteGroupHeader.nextPage(end), segment.incarnation());
          }
        }
      }
    }
    return groups;
  }

  private static SegmentOptions options() {
    return new SegmentOptions(false, SegmentOptions.BYTES_MIN, 0, ProcessResources.SHARED);
  }

  private static Location locate(Path log, long markerSequence, long slot, boolean copy) {
    try (SegmentFiles files = SegmentFiles.openReadOnly(log, markerSequence)) {
      return files.locate(slot, copy);
    }
  }

  private static void flip(Location location, int offset) throws IOException {
    flip(location.segment().path(), location.offset() + offset);
  }

  private static void flip(Path file, long at) throws IOException {
    overwrite(file, at, new byte[] {(byte) (read(file, at, 1)[0] ^ 4)});
  }

  private static byte[] read(Path file, long at, int length) throws IOException {
    return Arrays.copyOfRange(Files.readAllBytes(file), (int) at, (int) at + length);
  }

  private static void overwrite(Path file, long at, byte[] bytes) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(bytes), at);
    }
  }
}
