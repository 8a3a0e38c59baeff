// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import io.quorate.api.Role;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.time.ConsensusClock;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.slf4j.Logger;

/**
 * Compares consensus time with the local wall clock and with the majority's. Confined to the
 * replica loop, unless a method states otherwise.
 */
public final class ClockMonitor {
  private static final Logger LOG = ReplicaLogger.of(ClockMonitor.class);

  /** A smaller difference is left to gradual correction, and to {@code admin check}. */
  private static final long DIFFERENCE_MAX_NANOS = 5_000_000_000L;

  /** A delayed reading must not cause a warning, so the next ones get time to arrive. */
  private static final long CONFIRM_NANOS = 3_000_000_000L;

  private static final long NEVER = Long.MAX_VALUE;

  private final ConsensusClock time;
  private long reportAtNanos = NEVER;
  private boolean lagging;
  private volatile long aheadNanos;
  private volatile boolean reported;

  public ClockMonitor(ConsensusClock time) {
    this.time = time;
  }

  /**
   * Checks the clocks.
   *
   * @param read the local clocks
   * @param turn the same reading with consensus time
   */
  void check(Now read, Now turn, RoleChange role) {
    lagging = role.role() == Role.LEADER && time.lagNanos(turn) > ConsensusClock.LAG_MAX_NANOS;
    if (role.leader() == null) {
      return; // After a restart, consensus time is that of the last entry until peers connect.
    }
    aheadNanos = turn.wallNanos() - read.wallNanos();
    if (Math.abs(aheadNanos) > DIFFERENCE_MAX_NANOS) {
      reportAtNanos = Math.min(reportAtNanos, read.monotonicNanos() + CONFIRM_NANOS);
      if (!reported && read.monotonicNanos() >= reportAtNanos) {
        reported = true;
        LOG.warn(
            "this machine's clock is {}, and is ignored. Check the clocks of all replicas with"
                + " 'admin check', and see 'Clocks' in docs/operating/leaders.md",
            describeDifference());
      }
    } else if (!reported || Math.abs(aheadNanos) < DIFFERENCE_MAX_NANOS / 2) {
      reportAtNanos = NEVER;
      if (reported) {
        reported = false;
        LOG.info("this machine's clock matches consensus time again");
      }
    }
  }

  /** Returns true if this leader is so far behind the majority that a new epoch must catch up. */
  boolean isLeaderLagging() {
    return lagging;
  }

  /** Returns how far consensus time is ahead of this machine's wall clock. Thread-safe. */
  public long aheadNanos() {
    return aheadNanos;
  }

  /** Adds the state of the clocks to the details of a status. Thread-safe. */
  public void addDetailsTo(Map<String, String> details, Role role) {
    if (role == Role.LEADER) {
      details.put(
          "clocks",
          time.clocksAgree() ? "agree" : "disagree: consensus time follows the monotonic clock");
    }
    if (reported) {
      details.put("clock", describeDifference());
    }
  }

  private String describeDifference() {
    long nanos = aheadNanos;
    Duration rounded = Duration.ofSeconds(Math.round(Math.abs(nanos) / 1e9));
    return rounded.toString().substring("PT".length()).toLowerCase(Locale.ROOT)
        + (nanos > 0 ? " behind" : " ahead of")
        + " consensus time";
  }
}
