// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.RoleChange;
import org.jspecify.annotations.Nullable;

/**
 * Commands that reach a follower while its group has no leader wait there for the next one. If the
 * follower is elected it has them already; else their callers learn at once who was, or to whom it
 * gave way. Otherwise they would ask one replica after the other again and again, on machines that
 * have an election to hold.
 *
 * <p>One that has just lost the leadership lets nobody wait: the others may long have gone on
 * without it. Written by the loop, read by any thread.
 */
final class LeaderWait {
  /**
   * More than an election takes when a process has died. Beyond it, the others may have a leader
   * that this replica cannot hear.
   */
  static final long LONGEST_NANOS = 100_000_000;

  private @Nullable NodeId missed;
  private boolean deposed;
  private long untilNanos = Long.MAX_VALUE;
  private volatile boolean open;

  /** Whether commands are let in though nobody leads. */
  boolean isOpen() {
    return open;
  }

  /**
   * A leader whose connection broke counts as none until it is heard again, though a protocol may
   * go on to name it: callers who come now have most likely just lost it, too.
   */
  void see(Event event, RoleChange role) {
    if (event instanceof Event.Disconnected lost && lost.peer().equals(role.leader())) {
      missed = lost.peer();
    } else if (missed != null
        && event instanceof Event.Received heard
        && heard.from().equals(missed)) {
      missed = null;
    }
  }

  /** Says whether the commands that have come are to stay where they are. */
  boolean holds(RoleChange role, long nowNanos) {
    NodeId leader = role.leader();
    if (role.role() == Role.LEADER || (leader != null && !leader.equals(missed))) {
      missed = null;
      deposed = role.role() == Role.LEADER;
      untilNanos = Long.MAX_VALUE;
      if (open) { // a write that others see costs more than a look, and this is asked each turn
        open = false;
      }
    } else if (!deposed) {
      if (untilNanos == Long.MAX_VALUE) {
        untilNanos = nowNanos + LONGEST_NANOS;
      }
      open = nowNanos < untilNanos;
    }
    return open;
  }

  /** When they will have waited for long enough. */
  long deadlineNanos() {
    return open ? untilNanos : Long.MAX_VALUE;
  }
}
