// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import java.io.IOException;
import java.io.OutputStream;

/** An immutable view of a state machine's state, written out while more commands are applied. */
public interface SnapshotSource extends AutoCloseable {

  /** Writes the captured state. Called at most once, on a different thread from {@code apply}. */
  void writeTo(OutputStream out) throws IOException;

  /** Releases the view's resources. Called exactly once, whether or not the view was written. */
  @Override
  default void close() {}
}
