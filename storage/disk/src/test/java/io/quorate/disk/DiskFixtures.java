// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static io.quorate.disk.files.DurableFiles.delete;

import com.google.common.primitives.Bytes;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.SnapshotStore;
import io.quorate.disk.files.LogFiles;
import io.quorate.disk.files.LogWriteBatch;
import io.quorate.disk.files.MetadataRecord;
import io.quorate.disk.segments.SegmentCorruptor;
import io.quorate.sim.contract.LogStoreHarness;
import io.quorate.sim.contract.SnapshotStoreHarness;
import io.quorate.sim.local.Proxies;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Test fixtures that create, copy and corrupt real data directories. */
final class DiskFixtures {
  static final GroupId GROUP = GroupId.of("orders");
  static final NodeId NODE = NodeId.of("n1");

  /** Options with small memtables and segments, so that a test creates several files. */
  static final LogOptions SMALL =
      LogOptions.DEFAULT.withMemtableBytes(64 << 10).withSegmentBytes(64 << 10);

  /** The kind of log under test. The RocksDB module runs the same tests with its engine. */
  static final LogStorageType KIND =
      ServiceLoader.load(LogEngine.class).findFirst().isPresent()
          ? LogStorageType.ROCKSDB
          : LogStorageType.SEGMENTS;

  private DiskFixtures() {}

  static Path newDirectory() throws IOException {
    return Files.createTempDirectory("quorate-storage-");
  }

  static DiskStorage open(Path path) {
    return open(path, KIND);
  }

  static DiskStorage open(Path path, LogStorageType kind) {
    return DiskStorage.open(path, GROUP, NODE, null, SMALL.withKind(kind));
  }

  /**
   * Copies a directory as a killed process would leave it. RocksDB may move files in the
   * background, so the copy is retried until nothing changes during it.
   */
  static Path copy(Path from) throws IOException {
    for (; ; ) {
      Path to = newDirectory();
      String before = listing(from);
      copyAll(from, to);
      if (listing(from).equals(before)) {
        return to;
      }
      delete(to);
    }
  }

  static void copyAll(Path from, Path to) throws IOException {
    for (File file : filesBelow(from.toFile())) {
      Path target = to.resolve(from.relativize(file.toPath()).toString());
      Files.createDirectories(target.getParent());
      try {
        Files.copy(file.toPath(), target);
      } catch (NoSuchFileException gone) {
        // The file was deleted during the copy. The caller detects this and copies the directory
        // again.
      }
    }
  }

  private static String listing(Path path) {
    StringBuilder text = new StringBuilder();
    for (File file : filesBelow(path.toFile())) {
      text.append(file).append(' ').append(file.length()).append(' ').append(file.lastModified());
      text.append('\n');
    }
    return text.toString();
  }

  private static List<File> filesBelow(File directory) {
    List<File> found = new ArrayList<>();
    File[] children = directory.listFiles();
    if (children != null) {
      Arrays.sort(children);
      for (File child : children) {
        if (child.isDirectory()) {
          found.addAll(filesBelow(child));
        } else {
          found.add(child);
        }
      }
    }
    return found;
  }

  static long size(Path path) {
    return filesBelow(path.toFile()).stream().mapToLong(File::length).sum();
  }

  /** Recursively lists the files with the given suffix, sorted by name. */
  static List<Path> listFiles(Path path, String suffix) {
    return filesBelow(path.toFile()).stream()
        .map(File::toPath)
        .filter(file -> file.toString().endsWith(suffix))
        .toList();
  }

  static void flipBit(Path file, long at) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[(int) at] ^= 0x10;
    Files.write(file, bytes);
  }

  /** Returns the offset of the bytes in a file, or -1 if they are not found. */
  static int find(Path file, byte[] bytes) throws IOException {
    return Bytes.indexOf(Files.readAllBytes(file), bytes);
  }

  /** Returns the last synced sequence number according to the sync marker. */
  static long markerSequence(Path path) throws IOException {
    SyncMarker.SyncedState claim = SyncMarker.read(path.resolve("marker"));
    return claim == null ? 0 : claim.sequence();
  }

  /** A log on a real disk. */
  static final class LogFixtureDisk implements LogStoreHarness {
    private final Path path;

    private long crashes;
    private @Nullable Path remembered;

    LogFixtureDisk(Path path) {
      this.path = path;
    }

    @Override
    public LogStore open() {
      DiskStorage storage = DiskFixtures.open(path);
      // Closing the log also closes its data directory.
      return Proxies.of(
          LogStore.class,
          (proxy, method, arguments) -> {
            if (method.getName().equals("close")) {
              storage.close();
              return null;
            }
            return method.invoke(storage.log(), arguments);
          });
    }

    /**
     * Returns a copy of the disk as a crash would leave it. For a segment log, also appends a torn
     * write.
     */
    @Override
    public Optional<LogStoreHarness> crashCopy() throws IOException {
      Path crashed = copy(path);
      if (KIND == LogStorageType.SEGMENTS) {
        SegmentCorruptor.appendTornWrite(
            crashed.resolve("log"), DiskFixtures.size(crashed) + crashes++);
      }
      return Optional.of(new LogFixtureDisk(crashed));
    }

    @Override
    public int fuzzRuns() {
      return 1;
    }

    /**
     * Corrupts an entry. RocksDB's checksums stay valid, so only the entry's own checksums can
     * detect the corruption.
     */
    @Override
    public boolean corrupt(long slot, int offset) throws IOException {
      if (KIND == LogStorageType.SEGMENTS) {
        SegmentCorruptor.flipFrame(path.resolve("log"), markerSequence(path), slot, offset);
        return true;
      }
      return edit((db, changes) -> {
        byte[] repaired = db.repaired(slot);
        byte[] frame = repaired == null ? db.entry(slot) : repaired;
        frame[offset] ^= 4;
        if (repaired == null) {
          changes.putEntry(slot, frame);
        } else {
          changes.putRepaired(slot, frame);
        }
      });
    }

    @Override
    public boolean corruptHeader(long slot) throws IOException {
      if (KIND == LogStorageType.SEGMENTS) {
        SegmentCorruptor.flipHeaderCopy(path.resolve("log"), markerSequence(path), slot);
        return true;
      }
      return edit((db, changes) -> {
        byte[] copy = db.header(slot);
        copy[20] ^= 4;
        changes.putHeader(slot, copy);
      });
    }

    @Override
    public boolean misdirect(long slot, long other) throws IOException {
      if (KIND == LogStorageType.SEGMENTS) {
        SegmentCorruptor.misdirect(path.resolve("log"), markerSequence(path), slot, other);
        return true;
      }
      return edit((db, changes) -> {
        changes.putEntry(slot, db.entry(other));
      });
    }

    @Override
    public boolean corruptHardState() throws IOException {
      if (KIND == LogStorageType.SEGMENTS) {
        SegmentCorruptor.flipHardState(path.resolve("log"));
        return true;
      }
      return edit((db, changes) -> {
        byte[] record = db.record(MetadataRecord.HARD_STATE);
        record[0] ^= 4;
        changes.putRecord(MetadataRecord.HARD_STATE, record);
      });
    }

    /**
     * Modifies a RocksDB log. The RocksDB engine is on the class path only in the tests of its own
     * module.
     */
    private boolean edit(BiConsumer<LogFiles, LogWriteBatch> edit) {
      LogEngine engine = ServiceLoader.load(LogEngine.class).findFirst().orElseThrow();
      try (LogFiles db = engine.open(path.resolve("log"), SMALL)) {
        db.write(changes -> {
          edit.accept(db, changes);
          return true;
        });
      }
      return true;
    }

    @Override
    public boolean checkpointLog() throws IOException {
      remembered = copy(path.resolve("log"));
      return true;
    }

    @Override
    public void rollBackLog() throws IOException {
      delete(path.resolve("log"));
      copyAll(Objects.requireNonNull(remembered), path.resolve("log"));
    }

    @Override
    public void close() throws IOException {
      delete(path);
      if (remembered != null) {
        delete(remembered);
      }
    }
  }

  /** Snapshots on a real disk. */
  static final class SnapshotFixtureDisk implements SnapshotStoreHarness {
    private final Path path;
    private @Nullable DataDirectory directory;

    SnapshotFixtureDisk(Path path) {
      this.path = path;
    }

    @Override
    public SnapshotStore open() {
      if (directory != null) {
        directory.close();
      }
      directory = DataDirectory.open(path, GROUP, NODE, null);
      return DiskSnapshotStore.open(directory);
    }

    @Override
    public Optional<SnapshotStoreHarness> crashCopy() throws IOException {
      return Optional.of(new SnapshotFixtureDisk(copy(path)));
    }

    @Override
    public boolean corrupt(SnapshotRef snapshot, long offset) throws IOException {
      long block = offset / SnapshotFile.BLOCK_BYTES;
      flipBit(
          path.resolve("snapshots").resolve(snapshot.id() + ".snapshot"),
          offset + (block + 1) * SnapshotFile.BLOCK_HEADER_BYTES);
      return true;
    }

    @Override
    public void close() throws IOException {
      if (directory != null) {
        directory.close();
      }
      delete(path);
    }
  }
}
