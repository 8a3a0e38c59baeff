// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.SnapshotStore;
import java.io.IOException;
import java.util.Optional;

/** A test adapter for the persistent state of a {@link SnapshotStore}. */
public interface SnapshotStoreHarness extends AutoCloseable {

  /** Opens a store on this disk. At most one store is open at a time. */
  SnapshotStore open() throws IOException;

  /**
   * Returns a copy of this disk as a power failure would leave it, with all synced data and any
   * part of the unsynced data. May be called while a store is open, even during one of its calls.
   *
   * @return the copy, or empty if the adapter does not support this
   */
  default Optional<SnapshotStoreHarness> crashCopy() throws IOException {
    return Optional.empty();
  }

  /**
   * Flips a bit in a complete snapshot. No store may be open.
   *
   * @param offset the byte offset within the snapshot
   * @return false if the adapter does not support this
   */
  default boolean corrupt(SnapshotRef snapshot, long offset) throws IOException {
    return false;
  }

  /** Deletes the files that the store created. */
  @Override
  default void close() throws IOException {}
}
