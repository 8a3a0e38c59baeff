// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.disk.files.DiskSpace;
import io.quorate.disk.files.DurableFiles;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stores snapshots as files in the data directory (see {@link SnapshotFile}). A snapshot is
 * published by a single atomic rename.
 *
 * <p>This class is thread-safe, and a long {@link #save} does not block other calls. Existing
 * snapshots are verified once, no later than the first {@link #list} unless {@link
 * #deferVerification} was called. A corrupt snapshot is logged, omitted from {@link #list}, and
 * deleted by {@link #prune} once a valid one exists.
 */
public final class DiskSnapshotStore implements SnapshotStore {
  private static final Logger LOG = ReplicaLogger.of(DiskSnapshotStore.class);
  private static final String COMPLETE = ".snapshot";
  private static final String SAVING = ".saving";
  private static final String RECEIVING = ".receiving";

  /**
   * The pattern of valid snapshot IDs. It prevents path traversal, because IDs are used in file
   * names and may come from other replicas.
   */
  private static final Pattern ID = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]{0,199}");

  private static final Comparator<SnapshotRef> ORDER =
      Comparator.comparingLong(SnapshotRef::slot).thenComparing(SnapshotRef::id);

  private final Path directory;
  private final Set<String> saving = new HashSet<>();
  private final Map<String, Path> damaged = new LinkedHashMap<>();

  /**
   * The snapshots that were read completely before the first {@link #list} call, and so need no
   * further verification.
   */
  private final Set<SnapshotRef> verified = new HashSet<>();

  /**
   * The snapshots for which only the manifest has been checked. Their content has not been verified
   * yet.
   */
  private final Set<SnapshotRef> deferred = new HashSet<>();

  /** Immutable, so that a status report can read it while another thread waits for the disk. */
  private volatile @Nullable List<SnapshotRef> complete;

  private @Nullable IncomingSnapshot receiving;
  private volatile boolean closed;

  private record IncomingSnapshot(SnapshotRef snapshot, SnapshotWriter writer) {}

  private DiskSnapshotStore(Path directory) {
    this.directory = directory;
  }

  /** Opens the snapshot store of a data directory and deletes the files of interrupted saves. */
  public static DiskSnapshotStore open(DataDirectory dataDirectory) {
    Path directory = dataDirectory.snapshots();
    try {
      DurableFiles.createDirectories(directory);
      DiskSnapshotStore store = new DiskSnapshotStore(directory);
      for (Path abandoned : store.listFiles(SAVING)) {
        Files.deleteIfExists(abandoned);
      }
      // Sync the directory, in case the previous process crashed after renaming a snapshot file but
      // before syncing the rename.
      DurableFiles.syncDirectory(directory);
      return store;
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(directory, "open it", e);
    }
  }

  @Override
  public List<SnapshotRef> list() {
    requireOpen();
    List<SnapshotRef> known = complete;
    return known != null ? known : completeSnapshots();
  }

  @Override
  public List<SnapshotRef> found() {
    return complete != null ? list() : scanManifests();
  }

  private synchronized List<SnapshotRef> scanManifests() {
    requireOpen();
    return complete != null ? list() : scan(/* verify= */ false);
  }

  @Override
  public synchronized void deferVerification() {
    requireOpen();
    if (complete == null) {
      complete = scan(/* verify= */ false);
      deferred.addAll(complete);
    }
  }

  @Override
  public synchronized List<SnapshotRef> unverified() {
    return completeSnapshots().stream().filter(deferred::contains).toList();
  }

  /** Lists the complete snapshots in ascending order, skipping those found to be corrupt. */
  private List<SnapshotRef> scan(boolean verify) {
    List<SnapshotRef> found = new ArrayList<>();
    try {
      for (Path path : listFiles(COMPLETE)) {
        SnapshotRef ref = verify ? readAndVerify(path) : readManifest(path);
        if (ref != null) {
          found.add(ref);
        }
      }
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(directory, "read the snapshots", e);
    }
    found.sort(ORDER);
    return List.copyOf(found);
  }

  @Override
  public SnapshotRef save(SnapshotRef draft, Content content) {
    Path tempFile = path(draft, SAVING);
    synchronized (this) {
      completeSnapshots();
      if (!saving.add(draft.id())) {
        throw new StorageFault(draft + " is already being saved");
      }
    }
    boolean saved = false;
    try (SnapshotWriter writer = SnapshotWriter.begin(tempFile)) {
      content.writeTo(writer);
      long sizeBytes = writer.position();
      SnapshotRef ref = draft.completed(sizeBytes, writer.finish());
      synchronized (this) {
        writer.publish(ref, path(ref, COMPLETE));
        add(ref);
      }
      saved = true;
      return ref;
    } catch (IOException e) {
      throw toException(tempFile, "save " + draft, e);
    } finally {
      synchronized (this) {
        saving.remove(draft.id());
      }
      if (!saved) {
        deleteQuietly(tempFile);
      }
    }
  }

  @Override
  public InputStream open(SnapshotRef snapshot) {
    Path path = path(snapshot, COMPLETE);
    requireOpen();
    try {
      return new SnapshotReader(
          path,
          snapshot,
          () -> markVerified(snapshot),
          damage -> markDamaged(snapshot, path, damage));
    } catch (FileNotFoundException e) {
      throw new StorageFault(
          snapshot + " was not found in " + directory + "; fetch it from another replica", e);
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(path, "open it", e);
    }
  }

  @Override
  public byte[] readChunk(SnapshotRef snapshot, long offset, int bytesMax) {
    Path path = path(snapshot, COMPLETE);
    requireOpen();
    if (offset < 0 || offset >= snapshot.sizeBytes() || bytesMax <= 0) {
      return new byte[0];
    }
    try (RandomAccessFile file = DurableFiles.open(path, "r")) {
      byte[] chunk = new byte[(int) Math.min(bytesMax, snapshot.sizeBytes() - offset)];
      int filled = 0;
      while (filled < chunk.length) {
        long at = offset + filled;
        long number = at / SnapshotFile.BLOCK_BYTES;
        byte[] block = SnapshotFile.readBlock(file, path, number, snapshot.sizeBytes());
        int from = (int) (at - number * SnapshotFile.BLOCK_BYTES);
        int piece = Math.min(chunk.length - filled, block.length - from);
        System.arraycopy(block, from, chunk, filled, piece);
        filled += piece;
      }
      return chunk;
    } catch (FileNotFoundException e) {
      return new byte[0];
    } catch (SnapshotFile.CorruptSnapshotException e) {
      markDamaged(snapshot, path, e);
      throw new StorageFault(
          "%s is damaged: %s; it will be replaced by a new snapshot"
              .formatted(snapshot, e.getMessage()),
          e);
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(path, "read it", e);
    }
  }

  @Override
  public synchronized long receive(SnapshotRef snapshot, long offset, byte[] bytes) {
    Path path = path(snapshot, RECEIVING);
    if (completeSnapshots().contains(snapshot) && !deferred.contains(snapshot)) {
      return snapshot.sizeBytes();
    }
    try {
      SnapshotWriter writer = writerFor(snapshot, path, offset);
      if (offset != writer.position()) {
        return writer.position();
      }
      if (bytes.length > snapshot.sizeBytes() - offset) {
        discardIncoming();
        return 0;
      }
      writer.write(bytes, 0, bytes.length);
      if (writer.position() < snapshot.sizeBytes()) {
        return writer.position();
      }
      boolean whole = Arrays.equals(writer.finish(), snapshot.sha256());
      if (!whole) {
        LOG.warn("hash verification failed after receiving {}; fetching it again", snapshot);
        discardIncoming();
        return 0;
      }
      receiving = null;
      writer.publish(snapshot, path(snapshot, COMPLETE));
      add(snapshot);
      return snapshot.sizeBytes();
    } catch (IOException e) {
      // Close the partial file instead of appending to it later, because earlier writes may not
      // have reached the disk.
      closeReceiving();
      if (DiskSpace.isFull(e)) {
        deleteQuietly(path);
      }
      throw toException(path, "receive " + snapshot, e);
    }
  }

  private static RuntimeException toException(Path path, String operation, IOException e) {
    StorageFault fault = DataDirectory.toStorageFault(path, operation, e);
    return DiskSpace.isFull(e) ? new NoSpace(String.valueOf(fault.getMessage()), e) : fault;
  }

  private SnapshotWriter writerFor(SnapshotRef snapshot, Path path, long offset)
      throws IOException {
    IncomingSnapshot current = receiving;
    boolean same = current != null && current.snapshot.equals(snapshot);
    if (current != null && same && offset > 0) {
      return current.writer;
    }
    // Resume a transfer that an earlier process started. Discard all other partial files.
    boolean resumed = current == null && offset > 0 && Files.exists(path);
    if (current != null) {
      current.writer.close();
      receiving = null;
    }
    for (Path other : listFiles(RECEIVING)) {
      if (!resumed || !other.equals(path)) {
        Files.deleteIfExists(other);
      }
    }
    SnapshotWriter writer =
        resumed ? SnapshotWriter.resume(path, snapshot.sizeBytes()) : SnapshotWriter.begin(path);
    receiving = new IncomingSnapshot(snapshot, writer);
    return writer;
  }

  private void discardIncoming() throws IOException {
    IncomingSnapshot current = receiving;
    if (current != null) {
      receiving = null;
      current.writer.close();
    }
    for (Path piece : listFiles(RECEIVING)) {
      Files.deleteIfExists(piece);
    }
  }

  @Override
  public synchronized void prune(int keep, List<SnapshotRef> pinned) {
    List<SnapshotRef> known = completeSnapshots();
    try {
      for (SnapshotRef old : known.subList(0, Math.max(0, known.size() - keep))) {
        if (!pinned.contains(old)) {
          remove(old);
          Files.deleteIfExists(path(old, COMPLETE));
        }
      }
      if (!list().isEmpty()) {
        for (Path bad : damaged.values()) {
          Files.deleteIfExists(bad);
        }
        damaged.clear();
      }
      if (keep == 0) {
        // All snapshots are being discarded because they may hold incorrect state. Sync the
        // deletions so that the files cannot reappear after a power loss.
        DurableFiles.syncDirectory(directory);
      }
      discardIncoming();
      for (Path piece : listFiles(SAVING)) {
        String name = String.valueOf(piece.getFileName());
        if (!saving.contains(name.substring(0, name.length() - SAVING.length()))) {
          Files.deleteIfExists(piece);
        }
      }
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(directory, "delete old snapshots", e);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    closeReceiving();
  }

  private void closeReceiving() {
    IncomingSnapshot current = receiving;
    receiving = null;
    if (current != null) {
      try {
        current.writer.close();
      } catch (IOException e) {
        LOG.debug("failed to close an incomplete snapshot", e);
      }
    }
  }

  private void requireOpen() {
    if (closed) {
      throw new StorageFault("the snapshot store in " + directory + " is closed");
    }
  }

  /** Returns the valid snapshots in ascending order. The first call verifies them. */
  private synchronized List<SnapshotRef> completeSnapshots() {
    requireOpen();
    List<SnapshotRef> known = complete;
    if (known == null) {
      known = scan(/* verify= */ true);
      complete = known;
      verified.clear();
    }
    return known;
  }

  /** Returns a file's manifest, or null if it is corrupt or does not match the file name. */
  private @Nullable SnapshotRef readManifest(Path path) throws IOException {
    try {
      SnapshotRef ref = SnapshotFile.readManifest(path);
      if (!path.equals(path(ref, COMPLETE))) {
        throw new SnapshotFile.CorruptSnapshotException(
            "the file name " + path + " does not match the snapshot that it contains: " + ref);
      }
      return ref;
    } catch (SnapshotFile.CorruptSnapshotException e) {
      skipDamaged(path, e);
      return null;
    }
  }

  private @Nullable SnapshotRef readAndVerify(Path path) throws IOException {
    SnapshotRef ref = readManifest(path);
    if (ref == null || verified.contains(ref)) {
      return ref;
    }
    try {
      SnapshotFile.verifyBlocks(path, ref);
      return ref;
    } catch (SnapshotFile.CorruptSnapshotException e) {
      skipDamaged(path, e);
      return null;
    }
  }

  private void skipDamaged(Path path, SnapshotFile.CorruptSnapshotException reason) {
    if (damaged.put(String.valueOf(path.getFileName()), path) == null) {
      LOG.warn("skipping a damaged snapshot: {}", reason.getMessage());
    }
  }

  private synchronized void markVerified(SnapshotRef snapshot) {
    deferred.remove(snapshot);
    if (complete == null) {
      verified.add(snapshot);
    }
  }

  private synchronized void markDamaged(SnapshotRef snapshot, Path path, IOException cause) {
    if (list().contains(snapshot)) {
      remove(snapshot);
      LOG.warn("no longer serving a damaged snapshot: {}", cause.getMessage());
      damaged.put(String.valueOf(path.getFileName()), path);
    }
  }

  private void remove(SnapshotRef ref) {
    complete = list().stream().filter(other -> !other.equals(ref)).toList();
  }

  private void add(SnapshotRef ref) {
    List<SnapshotRef> known = new ArrayList<>(list());
    known.removeIf(other -> other.id().equals(ref.id()));
    damaged.remove(ref.id() + COMPLETE);
    deferred.remove(ref);
    known.add(ref);
    known.sort(ORDER);
    complete = List.copyOf(known);
  }

  private Path path(SnapshotRef snapshot, String suffix) {
    if (!ID.matcher(snapshot.id()).matches()) {
      throw new StorageFault(
          "invalid snapshot id \""
              + snapshot.id()
              + "\": only letters, digits, '.', '_' and '-' are allowed");
    }
    return directory.resolve(snapshot.id() + suffix);
  }

  /** Lists the files of complete snapshots, including corrupt ones. */
  static List<Path> completeFiles(Path directory) throws IOException {
    return Files.isDirectory(directory) ? listFiles(directory, COMPLETE) : List.of();
  }

  private List<Path> listFiles(String suffix) throws IOException {
    return listFiles(directory, suffix);
  }

  private static List<Path> listFiles(Path directory, String suffix) throws IOException {
    return DurableFiles.list(directory).stream()
        .filter(path -> String.valueOf(path.getFileName()).endsWith(suffix))
        .toList();
  }

  private static void deleteQuietly(Path path) {
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      LOG.debug("failed to delete {}", path, e);
    }
  }
}
