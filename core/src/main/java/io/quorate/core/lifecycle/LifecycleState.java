// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.lifecycle;

import java.util.List;

/** The state of a replica process. {@link #canTransitionTo} lists all transitions. */
public enum LifecycleState {
  /** The replica is comparing its data directory with its configuration and its peers. */
  STARTING,
  /** A backend is running. Whether the replica votes depends on its membership and the protocol. */
  RUNNING,
  /** The group has left the directory's backend, and the replica is preparing for the next one. */
  SWITCHING,
  /** The directory has been converted, and the new backend is waiting for its object store. */
  OPENING,
  /** A backend switch has failed. It resumes at the next start. */
  FAILED,
  /** A graceful shutdown is in progress. The backend still runs, but is no longer switched. */
  STOPPING,
  /** The replica is closed. */
  STOPPED;

  /** Returns true if a replica in this state may enter {@code next}. */
  public boolean canTransitionTo(LifecycleState next) {
    List<LifecycleState> allowed =
        switch (this) {
          case STARTING -> List.of(RUNNING, SWITCHING);
          case RUNNING -> List.of(SWITCHING, FAILED, STOPPING, STOPPED);
          case SWITCHING -> List.of(SWITCHING, OPENING, FAILED, STOPPING, STOPPED);
          case OPENING -> List.of(RUNNING, SWITCHING, FAILED, STOPPING, STOPPED);
          case FAILED, STOPPING -> List.of(STOPPED);
          case STOPPED -> List.of();
        };
    return allowed.contains(next);
  }

  /** Returns true if this process will not start another backend. */
  public boolean isEnding() {
    return this == FAILED || this == STOPPING || this == STOPPED;
  }
}
