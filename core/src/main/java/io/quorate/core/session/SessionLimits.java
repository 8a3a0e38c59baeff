// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

/**
 * The limits of the replicated session state. They affect how entries are applied, so they must be
 * equal on all replicas. They must also never change for a group, because old entries can be
 * replayed at any time. Configurable limits are instead enforced by the leader, before a command is
 * logged.
 *
 * @param sessionsMax the maximum number of open sessions
 * @param inFlightMax the size of a session's window, counted from the lowest unacknowledged
 *     sequence number
 * @param keptBytesMax the maximum size of cached results per session; above it, commands are
 *     recorded as executed without their results
 * @param resultBytesMax the maximum size of one result; a larger result fails its command
 */
public record SessionLimits(
    int sessionsMax, int inFlightMax, int keptBytesMax, int resultBytesMax) {

  /**
   * The limits that all groups use. {@code sessionsMax} is deliberately high, because the leader
   * enforces the lower, configurable session limit.
   */
  public static final SessionLimits DEFAULT = new SessionLimits(1_000_000, 1_024, 1 << 20, 4 << 20);

  /** Validates the limits. */
  public SessionLimits {
    require(sessionsMax >= 0, "sessionsMax", sessionsMax);
    require(inFlightMax >= 1 && inFlightMax <= 1 << 20, "inFlightMax", inFlightMax);
    require(keptBytesMax >= 0, "keptBytesMax", keptBytesMax);
    require(resultBytesMax >= 0, "resultBytesMax", resultBytesMax);
  }

  private static void require(boolean condition, String name, int value) {
    if (!condition) {
      throw new IllegalArgumentException("session limit " + name + " is out of range: " + value);
    }
  }
}
