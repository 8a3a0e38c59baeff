// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import java.io.IOException;
import java.io.OutputStream;

/** An immutable view of a state machine's state, written out while more commands are applied. */
public interface SnapshotSource extends AutoCloseable {

  /**
   * Writes the captured state, and flushes any buffer of its own. Called at most once, usually on a
   * different thread from {@code apply}. If a write fails, so does the snapshot, even if this
   * method hides the exception.
   */
  void writeTo(OutputStream out) throws IOException;

  /**
   * Writes bytes that are the same exactly if two captured states are equal. When the results or
   * snapshots of replicas differ, they compare these bytes, and keep serving if they match. This
   * method is called instead of {@link #writeTo}, possibly while other views are open.
   *
   * <p>The default writes the snapshot. Override it if equal states can have different snapshots,
   * for example because of hash order, or to write an incrementally maintained hash of a large
   * state.
   */
  default void writeForComparison(OutputStream out) throws IOException {
    writeTo(out);
  }

  /** Releases the view's resources. Called exactly once, whether or not the view was written. */
  @Override
  default void close() {}
}
