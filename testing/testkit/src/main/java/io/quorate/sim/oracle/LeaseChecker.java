// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.oracle;

import io.quorate.api.NodeId;
import io.quorate.core.check.InvariantViolation;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no replica votes in a later epoch while a lease that it granted may still be valid.
 * This detects lease bugs much sooner than waiting for a stale read, which would require a quorum
 * of such votes, a write and a read within the same interval. A {@link ProtocolInvariant} reports
 * the messages of its protocol to this checker.
 *
 * <p>A replica grants a lease by answering a heartbeat round. The lease starts when the leader
 * sends the first heartbeat of that round, and is measured on the leader's clock.
 */
public final class LeaseChecker {
  private final long leaseNanos;
  private final ToLongFunction<NodeId> clocks;
  private final Map<Long, Long> roundStartNanos = new HashMap<>();
  private final Map<NodeId, Long> grantedUntilNanos = new HashMap<>();
  private long epoch;

  /** The leader of {@code epoch}, or null if it has released its lease. */
  private @Nullable NodeId holder;

  /**
   * Creates the checker for one run.
   *
   * @param clocks reads the monotonic clock of a replica, in nanoseconds
   */
  public LeaseChecker(long leaseNanos, ToLongFunction<NodeId> clocks) {
    this.leaseNanos = leaseNanos;
    this.clocks = clocks;
  }

  /** Records that a leader sends a heartbeat. Only the latest epoch is tracked. */
  public void onHeartbeat(NodeId leader, long leaderEpoch, long round) {
    if (leaderEpoch > epoch) {
      epoch = leaderEpoch;
      holder = leader;
      roundStartNanos.clear();
      grantedUntilNanos.clear();
    }
    if (leaderEpoch == epoch && round > 0 && !roundStartNanos.containsKey(round)) {
      roundStartNanos.put(round, clocks.applyAsLong(leader));
    }
  }

  /** Records that a replica answers a heartbeat. */
  public void onHeartbeatResponse(NodeId voter, long leaderEpoch, long round) {
    Long startNanos = leaderEpoch == epoch ? roundStartNanos.get(round) : null;
    if (startNanos != null) {
      grantedUntilNanos.merge(voter, startNanos + leaseNanos, Math::max);
    }
  }

  /**
   * Records that a replica gives up any lease of this epoch, because it transfers leadership or
   * starts an election.
   */
  public void onRelease(NodeId node, long nodeEpoch) {
    if (node.equals(holder) && nodeEpoch >= epoch) {
      holder = null;
    }
  }

  /**
   * Checks that a replica does not vote, even for itself, while a lease that it granted may still
   * be valid.
   *
   * @throws InvariantViolation if a lease that the voter granted may still hold
   */
  public void onVote(NodeId voter, long voteEpoch) {
    NodeId leader = holder;
    Long untilNanos = grantedUntilNanos.get(voter);
    if (leader == null || untilNanos == null || voteEpoch <= epoch) {
      return;
    }
    long leftNanos = untilNanos - clocks.applyAsLong(leader);
    if (leftNanos > 0) {
      throw new InvariantViolation(
          "vote during a lease: "
              + voter
              + " votes in epoch "
              + voteEpoch
              + ", but the lease that it granted to "
              + leader
              + " in epoch "
              + epoch
              + " may be valid for another "
              + leftNanos / 1_000
              + " us");
    }
  }
}
