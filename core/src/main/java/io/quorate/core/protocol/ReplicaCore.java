// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupView;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.LogView;
import java.util.function.Predicate;

/**
 * The protocol logic of one replica, as a deterministic state machine. A core has no clock, thread,
 * socket, file or randomness of its own, so the same inputs produce the same outputs in production
 * and in the simulator.
 *
 * <p>Only the replica loop may call it.
 */
public interface ReplicaCore {

  /** Restores the state recovered from disk. Called once, before the first step. */
  void restore(DurableState state, Now now, Effects out);

  /**
   * Reports the last configuration that this replica has applied, directly after {@link #restore}.
   * Removed members may have stopped because of it, although the core's own record of the commit
   * was not durable yet. The default implementation does nothing.
   */
  default void restoreMembers(GroupView committed) {}

  /** Handles one protocol input. The runtime executes the outputs in order. */
  void step(Event event, Now now, Effects out);

  /**
   * Returns the monotonic time of the next {@link Event.Tick}, or {@link Long#MAX_VALUE} if none is
   * needed.
   */
  long deadlineNanos();

  /**
   * Hints that the group has no leader. The core may move its deadline forward in order to start an
   * election or resend its requests. The default implementation does nothing.
   */
  default void expediteElection(Now now) {}

  /**
   * Hints that clients have sent commands since the last call. The runtime has queued them if this
   * replica leads, and redirected them otherwise. The default implementation does nothing.
   */
  default void onClientRequest(Now now) {}

  /**
   * Called by the runtime before {@link #saturated}, with the number of commands that are waiting
   * to be proposed. The core can use this number to decide whether to wait for a larger batch. The
   * default implementation does nothing.
   */
  default void gathered(int commands) {}

  /**
   * Returns true if the pipeline is full. The runtime then keeps adding commands to the open batch
   * instead of submitting it, so batches grow with load. A core that delays a batch for a fixed
   * time must return the end of that time from {@link #deadlineNanos}.
   *
   * @param full whether the open batch has reached its limit
   */
  boolean saturated(boolean full, Now now);

  /**
   * Returns an error message if the leader cannot commit because remote storage is full, such as
   * the disks of too many followers. Otherwise returns an empty string. The runtime rejects
   * commands for as long as this method returns a message.
   */
  default String withoutRoom() {
    return "";
  }

  /** Returns the in-memory tail of the log. Only the replica loop may read it. */
  LogView log();

  /** Returns an immutable status for metrics, administration and invariant checks. */
  ReplicaStatus status();

  /**
   * Returns true if the core needs its timers only for heartbeats and failure detection, and could
   * keep its role with just the given peers. The runtime may then let the group sleep.
   */
  default boolean isIdle(Predicate<NodeId> reachable) {
    return false;
  }

  /**
   * Estimates how long a follower of this idle leader takes to answer a heartbeat. Regular
   * heartbeats hide this delay, but the first timeout after a sleep must allow for it.
   */
  default long roundTripNanos(NodeId follower) {
    return 0;
  }

  /** Replaces {@link #deadlineNanos} while the group sleeps. */
  default long idleDeadlineNanos() {
    return Long.MAX_VALUE;
  }

  /**
   * Reports that the process of a sleeping replica, which may be this one, was alive at the given
   * time. The core restarts its failure timeouts from then, which may be a round trip in the
   * future. It must not extend a leader's lease or confirm a read, because the peer may have
   * entered a later epoch.
   */
  default void onPeerAlive(NodeId peer, long atNanos) {}

  /**
   * Reports which replicas can serve clients, including this one. A protocol should prefer them as
   * leaders, and promote no other. The default implementation does nothing.
   */
  default void onServingChanged(ServingView view) {}
}
