// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.RoleChange;
import org.jspecify.annotations.Nullable;

/**
 * Buffers client commands on a follower during an election. If the follower wins, it proposes them
 * immediately. Otherwise it redirects the clients as soon as it knows the new leader or the likely
 * winner. Without this, clients would keep polling all replicas during the election.
 *
 * <p>A deposed leader does not buffer commands, because the other replicas may have elected a new
 * leader long ago. The replica loop writes this state, and any thread may read it.
 */
final class ElectionCommandBuffer {
  /**
   * The maximum time for which commands are buffered during an election. An election after a
   * process crash normally finishes sooner, so a longer wait suggests that this replica is
   * partitioned from the new leader.
   */
  static final long MAX_WAIT_NANOS = 100_000_000;

  private @Nullable NodeId disconnectedLeader;
  private boolean deposed;
  private long untilNanos = Long.MAX_VALUE;
  private volatile boolean buffering;

  /** Returns true if new commands should be buffered until the current election ends. */
  boolean isBuffering() {
    return buffering;
  }

  /**
   * Tracks whether the leader is connected. After a disconnection, an election is assumed to be in
   * progress until the leader sends another message, even if the protocol has not timed out yet.
   * Redirecting clients to that leader would probably fail.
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

  /**
   * Updates the election status from the current role, and returns true if commands should remain
   * buffered.
   */
  boolean shouldBuffer(RoleChange role, long nowNanos) {
    NodeId leader = role.leader();
    if (role.role() == Role.LEADER || (leader != null && !leader.equals(disconnectedLeader))) {
      disconnectedLeader = null;
      deposed = role.role() == Role.LEADER;
      untilNanos = Long.MAX_VALUE;
      if (buffering) { // Avoid a volatile write in every loop iteration.
        buffering = false;
      }
    } else if (!deposed) {
      if (untilNanos == Long.MAX_VALUE) {
        untilNanos = nowNanos + MAX_WAIT_NANOS;
      }
      buffering = nowNanos < untilNanos;
    }
    return buffering;
  }

  /** Returns the time at which this replica stops buffering commands for the current election. */
  long deadlineNanos() {
    return buffering ? untilNanos : Long.MAX_VALUE;
  }
}
