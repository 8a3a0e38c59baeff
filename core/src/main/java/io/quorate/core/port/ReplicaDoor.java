// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.port;

/** The in-process gateway of a replica, which transports expose to remote clients. */
public interface ReplicaDoor extends Gateway {

  /**
   * Like {@link #flush}, but may do non-blocking follow-up work on the calling transport thread.
   */
  default void flushHere() {
    flush();
  }

  /** Returns a recent status report without blocking. */
  ReplicaReport report();
}
