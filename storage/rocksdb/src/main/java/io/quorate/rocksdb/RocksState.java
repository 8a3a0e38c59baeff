// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.core.log.Checksums;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.DataDirectory;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replicated state on the disk, for a {@link RocksStateMachine}: keys and values, sorted by key,
 * byte by byte and without signs. It may be larger than memory, and a snapshot of it holds up
 * commands for milliseconds, whatever its size.
 *
 * <p>The replicated log is what makes commands durable, so nothing is synced here. After a restart
 * the state is that of the newest snapshot again, and the log brings it up to date. For large
 * states a snapshot leaves a copy by hard links in the folder, which is then taken as it is.
 *
 * <p>Whatever the disk refuses ends in an {@link IOError}: in a command it stops the replica, since
 * the others go on with a state that this one does not have.
 *
 * <p>Used by one thread at a time, as a state machine is; only what {@link #capture} returns, and
 * {@link #close}, may be used beside it.
 */
public final class RocksState implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RocksState.class);
  private static final long CACHE_BYTES = 64L << 20;

  /** Below it a snapshot is read as quickly as a copy is opened. */
  private static final long LARGE_BYTES = 64L << 20;

  /**
   * Says, with the digest as its value, that the state is as it was captured: the next change first
   * deletes it. So a copy of the database that has it has nothing that came later. No key of users
   * is empty.
   */
  private static final byte[] MARK = {};

  private static final byte PUT = 1;
  private static final byte DELETE = 2;

  /** Takes what {@link #scan} finds. */
  public interface Visitor {
    /** Returns whether to go on. */
    boolean visit(byte[] key, byte[] value);
  }

  private final StateFolder folder;
  private final long cacheBytes;
  private final long largeBytes;
  private final MessageDigest sha256 = Checksums.sha256();
  private StateTable table;

  /** Over all changes, so that it costs the same whatever the size of the state. */
  private byte[] digest = new byte[sha256.getDigestLength()];

  private boolean marked;

  private RocksState(StateFolder folder, long cacheBytes, long largeBytes) {
    this.folder = folder;
    this.cacheBytes = cacheBytes;
    this.largeBytes = largeBytes;
    this.table = StateTable.open(folder.live(), cacheBytes);
  }

  /**
   * Opens an empty state.
   *
   * @param folder of this state alone, and of this replica alone; created if it is missing
   * @throws StorageFault if it is in use, holds something else, or cannot be written
   */
  public static RocksState open(Path folder) {
    return open(folder, CACHE_BYTES);
  }

  /**
   * The same.
   *
   * @param cacheBytes memory for what was read lately, 64 MiB unless said; outside of the Java heap
   */
  public static RocksState open(Path folder, long cacheBytes) {
    return open(folder, cacheBytes, LARGE_BYTES);
  }

  static RocksState open(Path folder, long cacheBytes, long largeBytes) {
    StateFolder opened = StateFolder.open(folder);
    boolean whole = false;
    try {
      NativeLibrary.load(opened.live());
      opened.clearLive();
      RocksState state = new RocksState(opened, cacheBytes, largeBytes);
      // The first capture loads classes, which takes longer than all else: no command waits here.
      state.table.view(true).close();
      state.capture().close();
      whole = true;
      return state;
    } catch (IOException e) {
      throw DataDirectory.cannotUse(folder, "clear it", e);
    } finally {
      if (!whole) {
        opened.close();
      }
    }
  }

  /** The value of a key; null if there is none. */
  public byte @Nullable [] get(byte[] key) {
    return table.get(checked(key));
  }

  /** Gives a key, which must not be empty, a value. */
  public void put(byte[] key, byte[] value) {
    Objects.requireNonNull(value, "the value is null: delete the key instead");
    change(PUT, checked(key), value);
    table.put(key, value);
  }

  /** Removes a key, if it is there. */
  public void delete(byte[] key) {
    change(DELETE, checked(key), MARK);
    table.delete(key);
  }

  /**
   * Shows keys and values in order as they are now, whatever is changed meanwhile.
   *
   * @param from the first key, or what is before it; empty: from the beginning
   */
  public void scan(byte[] from, Visitor visitor) {
    table.scan(from, (key, value) -> key.length == 0 || visitor.visit(key, value));
  }

  private static byte[] checked(byte[] key) {
    if (key.length == 0) {
      throw new IllegalArgumentException("a key must have at least one byte");
    }
    return key;
  }

  private void change(byte kind, byte[] key, byte[] value) {
    if (marked) {
      table.delete(MARK);
      marked = false;
    }
    sha256.update(digest);
    sha256.update(ByteBuffer.allocate(5).put(kind).putInt(key.length).flip());
    sha256.update(key);
    sha256.update(value);
    digest = sha256.digest();
  }

  /** See {@link RocksStateMachine#digest}: equal wherever the same changes were made. */
  public byte[] digest() {
    return digest.clone();
  }

  /** See {@link RocksStateMachine#capture}. */
  public SnapshotSource capture() {
    if (!marked) {
      table.put(MARK, digest);
      marked = true;
    }
    boolean large = table.sizeBytes() >= largeBytes;
    return new Captured(table, table.view(large), digest, large);
  }

  /** See {@link RocksStateMachine#restore}. */
  public void restore(InputStream in) throws IOException {
    StateStream.Reader snapshot = new StateStream.Reader(in);
    byte[] wanted = snapshot.digest();
    table.close();
    try {
      if (!isTakenFromCopy(wanted)) {
        load(snapshot, wanted);
      }
    } catch (IOError e) { // here it is no command that fails: another snapshot may do
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
    }
    digest = wanted;
    marked = true;
  }

  /** A copy stands for the snapshot only if it says the same of itself. */
  private boolean isTakenFromCopy(byte[] wanted) throws IOException {
    Path copy = folder.copyOf(wanted);
    if (copy == null) {
      return false;
    }
    try {
      folder.takeOver(copy);
      table = StateTable.open(folder.live(), cacheBytes);
      if (MessageDigest.isEqual(wanted, table.get(MARK))) {
        return true;
      }
      LOG.debug("{} has later changes in it: the snapshot is read", copy);
      table.close();
    } catch (IOException | StorageFault | IOError e) {
      LOG.warn("{} cannot be used, the snapshot is read instead: {}", copy, e.getMessage());
      table.close();
    }
    folder.drop(copy);
    return false;
  }

  private void load(StateStream.Reader snapshot, byte[] wanted) throws IOException {
    folder.clearLive();
    table = StateTable.open(folder.live(), cacheBytes);
    while (snapshot.next()) {
      table.put(snapshot.key(), snapshot.value());
    }
    table.put(MARK, wanted);
    if (table.sizeBytes() >= largeBytes) {
      table.view(true).close();
      folder.keep(table, wanted);
    }
  }

  /** Frees memory and folder; after the node that uses it was closed. */
  @Override
  public void close() {
    table.close();
    folder.close();
  }

  /** The state at one moment. */
  private final class Captured implements SnapshotSource {
    private final StateTable of;
    private final StateTable.View view;
    private final byte[] digest;
    private final boolean large;

    Captured(StateTable of, StateTable.View view, byte[] digest, boolean large) {
      this.of = of;
      this.view = view;
      this.digest = digest;
      this.large = large;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
      // Before anything else: the sooner, the less of what came later is on the disk.
      Path copy = large ? folder.keep(of, digest) : null;
      boolean written = false;
      try {
        StateStream.write(out, digest, view::scan);
        written = true;
      } finally {
        if (!written && copy != null) {
          folder.drop(copy);
        }
      }
    }

    @Override
    public void close() {
      view.close();
    }
  }
}
