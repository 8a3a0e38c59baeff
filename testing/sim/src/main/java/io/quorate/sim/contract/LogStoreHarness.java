// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.core.port.LogStore;
import java.io.IOException;
import java.util.Optional;

/**
 * A test adapter for the persistent state of a {@link LogStore}, with hooks for fault injection.
 */
public interface LogStoreHarness extends AutoCloseable {

  /** Opens a store on this disk. At most one store is open at a time. */
  LogStore open() throws IOException;

  /**
   * Returns a copy of this disk as a power failure would leave it, with all synced data and any
   * part of the unsynced data. May be called while a store is open.
   *
   * @return the copy, or empty if the adapter does not support this
   */
  default Optional<LogStoreHarness> crashCopy() throws IOException {
    return Optional.empty();
  }

  /**
   * Returns the number of randomized test runs. Override this to reduce the number for a store with
   * slow writes.
   */
  default int fuzzRuns() {
    return 3;
  }

  /**
   * Flips a bit in a stored entry, leaving its header copy intact. No store may be open.
   *
   * @param offset the byte offset within the entry's frame
   * @return false if the adapter does not support this
   */
  default boolean corrupt(long slot, int offset) throws IOException {
    return false;
  }

  /**
   * Corrupts the header copy of a stored entry. No store may be open.
   *
   * @return false if the adapter does not support this
   */
  default boolean corruptHeader(long slot) throws IOException {
    return false;
  }

  /**
   * Overwrites the entry at {@code slot} with the entry at {@code other}. No store may be open.
   *
   * @return false if the adapter does not support this
   */
  default boolean misdirect(long slot, long other) throws IOException {
    return false;
  }

  /**
   * Flips a bit in the stored hard state. No store may be open.
   *
   * @return false if the adapter does not support this
   */
  default boolean corruptHardState() throws IOException {
    return false;
  }

  /**
   * Saves the current log for {@link #rollBackLog}. No store may be open. Implementations may
   * assume that the next write truncates the log and that later writes do not.
   *
   * @return false if the adapter does not support this
   */
  default boolean checkpointLog() throws IOException {
    return false;
  }

  /**
   * Discards all log writes since {@link #checkpointLog}, but keeps the metadata that the store
   * uses to detect such a loss. No store may be open.
   */
  default void rollBackLog() throws IOException {
    throw new UnsupportedOperationException("this store does not support injecting lost writes");
  }

  /** Deletes the files that the store created. */
  @Override
  default void close() throws IOException {}
}
