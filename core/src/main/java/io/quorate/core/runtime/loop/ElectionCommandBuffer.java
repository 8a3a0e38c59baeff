// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.RoleChange;
import org.jspecify.annotations.Nullable;

/**
 * Holds commands on a follower during an election. If the follower wins, it already has them.
 * Otherwise it redirects their callers as soon as it knows the winner or the likely winner. Without
 * this, clients would poll all replicas while those are busy with the election.
 *
 * <p>A deposed leader holds no commands, because the others may have elected a new leader long ago.
 * The replica loop writes this state, and any thread may read it.
 */
final class ElectionCommandBuffer {
  /**
   * The maximum time for which commands are held during an election. It is longer than an election
   * after a process crash takes. If it expires, the other replicas may have elected a leader that
   * this replica cannot reach.
   */
  static final long MAX_WAIT_NANOS = 100_000_000;

  private @Nullable NodeId disconnectedLeader;
  private boolean deposed;
  private long untilNanos = Long.MAX_VALUE;
  private volatile boolean open;

  /** Returns true if commands are admitted although there is no leader. */
  boolean isOpen() {
    return open;
  }

  /**
   * Tracks the connection to the leader. A disconnected leader counts as absent until its next
   * message, even if the protocol still reports it, because new callers have probably just lost
   * their connection to that leader too.
   */
  void onEvent(Event event, RoleChange role) {
    if (event instanceof Event.Disconnected lost && lost.peer().equals(role.leader())) {
      disconnectedLeader = lost.peer();
    } else if (disconnectedLeader != null
        && event instanceof Event.Received heard
        && heard.from().equals(disconnectedLeader)) {
      disconnectedLeader = null;
    }
  }

  /** Updates the state, and returns true if admitted commands should keep waiting. */
  boolean holds(RoleChange role, long nowNanos) {
    NodeId leader = role.leader();
    if (role.role() == Role.LEADER || (leader != null && !leader.equals(disconnectedLeader))) {
      disconnectedLeader = null;
      deposed = role.role() == Role.LEADER;
      untilNanos = Long.MAX_VALUE;
      if (open) { // Avoids a volatile write in every turn.
        open = false;
      }
    } else if (!deposed) {
      if (untilNanos == Long.MAX_VALUE) {
        untilNanos = nowNanos + MAX_WAIT_NANOS;
      }
      open = nowNanos < untilNanos;
    }
    return open;
  }

  /** Returns the time at which this replica stops holding commands for the current election. */
  long deadlineNanos() {
    return open ? untilNanos : Long.MAX_VALUE;
  }
}
