// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.QueryView;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.RocksDigestSelector;
import io.quorate.core.apply.StateTransaction;
import io.quorate.core.log.Checksums;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.disk.DataDirectory;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * An on-disk key-value store that holds the state of a {@link RocksStateMachine}. Keys are sorted
 * in unsigned lexicographic byte order. The state may be larger than memory, and a snapshot pauses
 * commands for only milliseconds regardless of its size.
 *
 * <p>If {@code apply} throws an exception, the writes that it made on its own thread are undone.
 *
 * <p>Writes are not synced, because the replicated log makes commands durable. After a restart, the
 * state is restored from the latest snapshot and the log is replayed. For a large state, taking a
 * snapshot also leaves a hard-linked checkpoint in the directory, which a restart opens directly.
 *
 * <p>Disk failures are thrown as {@link IOError}. During a command or query this stops the replica.
 * Once a file is found to be corrupt, all calls fail, and the next start rebuilds the state from
 * the snapshot.
 *
 * <p>Like a state machine, an instance must be used by one thread at a time. Only {@link #close}
 * and the objects returned by {@link #capture} and {@link #view} may be used concurrently.
 */
public final class RocksState implements AutoCloseable {
  private static final Logger LOG = ReplicaLogger.of(RocksState.class);
  private static final long CACHE_BYTES = 64L << 20;

  /**
   * The minimum state size at which a checkpoint is kept to speed up restarts. A smaller state is
   * restored just as quickly from the snapshot.
   */
  private static final long LARGE_BYTES = 64L << 20;

  /**
   * A reserved key whose presence means that the state has not changed since it was captured for a
   * snapshot. Its value is the change hash, followed by the content digest. The next change deletes
   * this key first, so a checkpoint that contains the key has no later changes. User keys are never
   * empty, so they cannot collide with it.
   */
  private static final byte[] MARK = {};

  private static final byte PUT = 1;
  private static final byte DELETE = 2;

  /** Receives the entries found by {@link #scan}. */
  public interface Visitor {
    /** Visits one entry. Returns true to continue the scan. */
    boolean visit(byte[] key, byte[] value);
  }

  private final StateDirectory directory;
  private final long cacheBytes;
  private final long largeBytes;
  private final MessageDigest sha256 = Checksums.sha256();
  private final ScopedValue<StateView> answering = ScopedValue.newInstance();
  private StateDatabase database;

  /**
   * A running hash of all changes, which identifies a snapshot and its checkpoint. Earlier releases
   * continue it from a snapshot and compare it, so its algorithm must not change.
   */
  private byte[] changeHash = new byte[sha256.getDigestLength()];

  private ContentDigest contents = new ContentDigest();
  private boolean marked;
  private @Nullable Savepoint savepoint;

  private RocksState(StateDirectory directory, long cacheBytes, long largeBytes) {
    this.directory = directory;
    this.cacheBytes = cacheBytes;
    this.largeBytes = largeBytes;
    this.database = StateDatabase.open(directory.livePath(), cacheBytes);
  }

  /**
   * Opens an empty state.
   *
   * @param directory a directory used only by this state on this replica; created if missing
   * @throws StorageFault if the directory is in use, contains unrelated files or is not writable
   */
  public static RocksState open(Path directory) {
    return open(directory, CACHE_BYTES);
  }

  /**
   * Opens an empty state with a custom cache size.
   *
   * @param cacheBytes the size of the off-heap read cache; the default is 64 MiB
   */
  public static RocksState open(Path directory, long cacheBytes) {
    return open(directory, cacheBytes, LARGE_BYTES);
  }

  static RocksState open(Path directory, long cacheBytes, long largeBytes) {
    StateDirectory opened = StateDirectory.open(directory);
    boolean whole = false;
    try {
      NativeLibraryLoader.load(opened.livePath());
      opened.clearLive();
      RocksState state = new RocksState(opened, cacheBytes, largeBytes);
      // Warm up the snapshot code now. The first capture is slow because it loads classes, and
      // would otherwise delay commands.
      state.database.view(true).close();
      state.capture().close();
      whole = true;
      return state;
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(directory, "clear it", e);
    } finally {
      if (!whole) {
        opened.close();
      }
    }
  }

  /** Returns the value of a key, or null if the key is absent. */
  public byte @Nullable [] get(byte[] key) {
    checkKey(key);
    return answering.isBound() ? answering.get().reader.get(key) : database.get(key);
  }

  /** Sets the value of a key. The key must not be empty. */
  public void put(byte[] key, byte[] value) {
    Objects.requireNonNull(value, "the value must not be null; use delete() to remove a key");
    recordChange(PUT, checkKey(key), value);
    database.put(key, value);
  }

  /** Removes a key if it is present. */
  public void delete(byte[] key) {
    recordChange(DELETE, checkKey(key), MARK);
    database.delete(key);
  }

  /**
   * Visits the entries in key order. Changes made during the scan are not visible to it.
   *
   * @param from the inclusive lower bound, or an empty array to start at the first key
   */
  public void scan(byte[] from, Visitor visitor) {
    Visitor userKeys = (key, value) -> key.length == 0 || visitor.visit(key, value);
    if (answering.isBound()) {
      answering.get().reader.scan(from, userKeys);
    } else {
      database.scan(from, userKeys);
    }
  }

  /**
   * Returns a view for {@link StateMachine#queryView}, so that a query runs beside the commands:
   *
   * <pre>{@code
   * public QueryView queryView(byte[] query) {
   *   return state.view(context -> query(query, context));
   * }
   * }</pre>
   *
   * @param query computes the answer. On its thread, {@link #get}, {@link #scan} and {@link
   *     #digest} see the state as it is now, and writes fail. It must not use this state from other
   *     threads, as in a parallel stream, and must not read fields that commands change
   */
  public QueryView view(Function<QueryContext, byte[]> query) {
    return new StateView(query);
  }

  private static byte[] checkKey(byte[] key) {
    if (key.length == 0) {
      throw new IllegalArgumentException("the key must not be empty");
    }
    return key;
  }

  private void recordChange(byte kind, byte[] key, byte[] value) {
    if (answering.isBound()) {
      throw new IllegalStateException("a query must not change the state");
    }
    unmark();
    byte[] before = database.get(key);
    StateTransaction transaction = StateTransaction.current();
    if (savepoint == null && transaction != null) {
      savepoint = new Savepoint();
      transaction.join(savepoint);
    }
    if (savepoint != null) {
      savepoint.log.record(key, before);
    }
    contents.replace(key, before, kind == PUT ? value : null);
    sha256.update(changeHash);
    sha256.update(ByteBuffer.allocate(5).put(kind).putInt(key.length).flip());
    sha256.update(key);
    sha256.update(value);
    changeHash = sha256.digest();
  }

  /**
   * Returns a digest that depends only on the current keys and values. See {@link
   * RocksStateMachine#digest}.
   *
   * <p>Up to release d022432b, the digest was a hash of the sequence of changes. In a group that
   * was upgraded from such a release, commands, queries, {@code capture} and {@code restore} get
   * that hash until feature level 1 is active, provided that they call this method on their own
   * thread. See {@code docs/operating/upgrading-quorate.md}.
   */
  public byte[] digest() {
    if (answering.isBound()) {
      return answering.get().digest.clone();
    }
    return RocksDigestSelector.usesHistory() ? changeHash.clone() : contents.toBytes();
  }

  /**
   * Captures a point-in-time view of the state for a snapshot. See {@link
   * RocksStateMachine#capture}.
   */
  public SnapshotSource capture() {
    if (!marked) {
      mark(changeHash);
    }
    boolean large = database.sizeBytes() >= largeBytes;
    return new StateSnapshot(database, database.view(large), changeHash, large);
  }

  private void mark(byte[] hash) {
    database.put(
        MARK,
        ByteBuffer.allocate(hash.length + ContentDigest.BYTES)
            .put(hash)
            .put(contents.toBytes())
            .array());
    marked = true;
  }

  private void unmark() {
    if (marked) {
      database.delete(MARK);
      marked = false;
    }
  }

  /** Replaces the state with the contents of a snapshot. See {@link RocksStateMachine#restore}. */
  public void restore(InputStream in) throws IOException {
    StateSnapshotFormat.Reader snapshot = new StateSnapshotFormat.Reader(in);
    byte[] expectedDigest = snapshot.digest();
    savepoint = null; // The determinism audit restores in the middle of a command.
    database.close();
    try {
      if (restoreFromCheckpoint(expectedDigest)) {
        snapshot.skipRest();
      } else {
        load(snapshot, expectedDigest);
      }
    } catch (IOError e) {
      // Convert the IOError, which would halt the replica, to an IOException so that another
      // snapshot can be tried.
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
    }
    changeHash = expectedDigest;
    marked = true;
  }

  /**
   * Tries to restore from a checkpoint, which is used only if its digest matches the snapshot's.
   */
  private boolean restoreFromCheckpoint(byte[] expectedDigest) throws IOException {
    Path checkpoint = directory.findCheckpoint(expectedDigest);
    if (checkpoint == null) {
      return false;
    }
    try {
      directory.restoreCheckpoint(checkpoint);
      database = StateDatabase.open(directory.livePath(), cacheBytes);
      byte[] mark = database.get(MARK);
      if (mark != null
          && Arrays.equals(expectedDigest, Arrays.copyOf(mark, expectedDigest.length))) {
        if (mark.length > expectedDigest.length) {
          contents =
              new ContentDigest(Arrays.copyOfRange(mark, expectedDigest.length, mark.length));
        } else {
          // An earlier release wrote this checkpoint, without the content digest.
          contents = new ContentDigest();
          scan(
              MARK,
              (key, value) -> {
                contents.replace(key, null, value);
                return true;
              });
          mark(expectedDigest);
        }
        return true;
      }
      LOG.debug(
          "checkpoint {} contains changes made after the snapshot; restoring from the snapshot"
              + " instead",
          checkpoint);
      database.close();
    } catch (IOException | StorageFault | IOError e) {
      LOG.warn(
          "cannot use checkpoint {}, restoring from the snapshot instead: {}",
          checkpoint,
          e.getMessage());
      database.close();
    }
    directory.deleteCheckpoint(checkpoint);
    return false;
  }

  private void load(StateSnapshotFormat.Reader snapshot, byte[] expectedDigest) throws IOException {
    directory.clearLive();
    database = StateDatabase.open(directory.livePath(), cacheBytes);
    contents = new ContentDigest();
    while (snapshot.next()) {
      contents.replace(snapshot.key(), null, snapshot.value());
      database.put(snapshot.key(), snapshot.value());
    }
    mark(expectedDigest);
    if (database.sizeBytes() >= largeBytes) {
      database.view(true).close();
      directory.createCheckpoint(database, expectedDigest);
    }
  }

  /** Frees native memory and unlocks the directory. Close the node that uses this state first. */
  @Override
  public void close() {
    database.close();
    directory.close();
  }

  /** The state before the first write of the current command. */
  private final class Savepoint implements StateTransaction.Participant {
    private final UndoLog log = new UndoLog(database);
    private final byte[] savedHash = changeHash;
    private final byte[] savedContents = contents.toBytes();

    @Override
    public void rollBack() {
      if (savepoint == this) {
        unmark();
        log.undo();
        changeHash = savedHash;
        contents = new ContentDigest(savedContents);
      }
    }

    @Override
    public void release() {
      savepoint = null;
      log.close();
    }
  }

  /** The state at the time of one query. */
  private final class StateView implements QueryView {
    private final byte[] digest = digest();
    private final StateDatabase.Reader reader = database.reader();
    private final Function<QueryContext, byte[]> query;

    StateView(Function<QueryContext, byte[]> query) {
      this.query = query;
    }

    @Override
    public byte[] answer(QueryContext context) {
      return ScopedValue.where(answering, this).call(() -> query.apply(context));
    }

    @Override
    public void close() {
      reader.close();
    }
  }

  /** A point-in-time view of the state, for a snapshot. */
  private final class StateSnapshot implements SnapshotSource {
    private final StateDatabase source;
    private final StateDatabase.View view;
    private final byte[] digest;
    private final byte[] contentDigest = contents.toBytes();
    private final boolean large;

    StateSnapshot(StateDatabase source, StateDatabase.View view, byte[] digest, boolean large) {
      this.source = source;
      this.view = view;
      this.digest = digest;
      this.large = large;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
      // Create the RocksDB checkpoint before writing the snapshot. The checkpoint is usable only if
      // no later changes have been flushed into it.
      Path checkpoint = large ? directory.createCheckpoint(source, digest) : null;
      boolean written = false;
      try {
        StateSnapshotFormat.write(out, digest, view::scan);
        written = true;
      } finally {
        if (!written && checkpoint != null) {
          directory.deleteCheckpoint(checkpoint);
        }
      }
    }

    @Override
    public void writeForComparison(OutputStream out) throws IOException {
      out.write(contentDigest);
    }

    @Override
    public void close() {
      view.close();
    }
  }
}
