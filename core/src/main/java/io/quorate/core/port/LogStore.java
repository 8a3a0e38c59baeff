// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.SnapshotRef;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The durable log and hard state of one replica. It supports one writer thread and concurrent
 * readers. Methods block, so the replica loop never calls them.
 */
public interface LogStore extends AutoCloseable {

  /** Thrown if the disk fails or holds invalid data. A running replica halts at once. */
  final class StorageFault extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception. The message should name the file or operation that failed and explain
     * how to fix the problem.
     */
    public StorageFault(String message) {
      super(message);
    }

    /**
     * Creates an exception. The message should name the file or operation that failed and explain
     * how to fix the problem.
     */
    public StorageFault(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /**
   * Thrown if the disk is too full for a log write or a snapshot, or if no descriptor is free to
   * reopen a log file. Nothing was written, so the operation can be retried.
   */
  final class NoSpace extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception. The message should name the write that failed and explain how to fix
     * the problem.
     */
    public NoSpace(String message) {
      super(message);
    }

    /**
     * Creates an exception. The message should name the write that failed and explain how to fix
     * the problem.
     */
    public NoSpace(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /**
   * Thrown if a read finds damaged entries whose slot, epoch and hash are still known, so that they
   * can be repaired from peers.
   */
  final class DamagedEntries extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient List<Entry> before;
    private final transient List<FaultySlot> slots;

    /**
     * Creates an exception. The message should describe the damage and explain how to repair it
     * manually.
     *
     * @param before the intact entries that were read before the damage
     * @param slots consecutive damaged slots, starting with the first one that the read found
     */
    public DamagedEntries(String message, List<Entry> before, List<FaultySlot> slots) {
      super(message);
      this.before = before;
      this.slots = slots;
    }

    /** Returns the intact entries from the first requested slot up to the damage. */
    public List<Entry> before() {
      return before;
    }

    /** Returns one or more consecutive damaged slots, in ascending order. */
    public List<FaultySlot> slots() {
      return slots;
    }
  }

  /**
   * Reads and verifies the whole log. Called once, before any other method except {@link
   * #peekHardState}.
   *
   * <p>The store keeps a second copy of each entry's header. If an entry is damaged but that copy
   * is intact, the entry is reported as faulty until a write repairs it. If synced writes were
   * lost, {@link DurableState#headCertain} is false, regardless of the log's length.
   *
   * @param snapshot the newest complete snapshot, which is passed through to the result
   * @param tailBytesMax how many bytes of entries to return from the end of the log; the last entry
   *     is always included, because the next one links to it
   * @throws StorageFault if synced entries are damaged and cannot be identified; the message gives
   *     the location
   */
  DurableState recover(@Nullable SnapshotRef snapshot, long tailBytesMax);

  /**
   * Reads the hard state before {@link #recover}, without changing anything. The result may be
   * outdated, and is null if the hard state is missing, damaged or not available at this point.
   */
  default byte @Nullable [] peekHardState() {
    return null;
  }

  /**
   * Performs the writes in order, with one sync. Once this returns, they survive a power loss.
   *
   * @throws NoSpace if the disk is full; nothing was written, and the writes can be retried
   */
  void write(List<DurableWrite> writes);

  /**
   * Releases file descriptors and buffers until they are needed again. The writer calls this method
   * when the log has become idle. Reads may be in progress.
   */
  default void releaseResources() {}

  /** Checks the free disk space. Called by the writer thread. */
  default DiskRoom room() {
    return DiskRoom.ENOUGH;
  }

  /**
   * Reads and verifies consecutive entries starting at {@code fromSlot}. Only the first entry may
   * exceed {@code bytesMax}. Returns an empty list if that slot has been compacted.
   *
   * @throws DamagedEntries if the read reaches a faulty entry
   * @throws NoSpace if no file descriptor is free; the read can be retried
   * @throws StorageFault if the read reaches damage that cannot be identified
   */
  List<Entry> read(long fromSlot, long throughSlot, int bytesMax);

  /** Returns the approximate size of the log on disk. */
  long sizeBytes();

  /** Closes the files. All writes are already durable. This method is idempotent. */
  @Override
  void close();

  /** Creates an empty log with a hard state, and optionally the snapshot that it follows. */
  default void initialize(byte @Nullable [] hardState, @Nullable LogBase base) {
    long token = recover(null, 1).head().slot() + 1;
    if (hardState != null || base != null) {
      write(List.of(new DurableWrite(token, hardState, 0, base, List.of())));
    }
  }

  /** Passes a range of intact entries to a consumer, and reads a few megabytes at a time. */
  default void forEach(long fromSlot, long throughSlot, Consumer<Entry> consumer) {
    for (long next = fromSlot; next <= throughSlot; ) {
      List<Entry> entries = read(next, throughSlot, 4 << 20);
      entries.forEach(consumer);
      next = entries.getLast().slot() + 1;
    }
  }
}
