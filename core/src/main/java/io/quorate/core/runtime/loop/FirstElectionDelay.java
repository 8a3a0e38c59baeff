// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import io.quorate.api.Role;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.runtime.shared.SharedState;
import java.util.function.BooleanSupplier;

/**
 * Lets the preferred member win the first election of a new group, which saves a leadership
 * transfer soon afterwards. The other members hold back their timers for a moment after they have
 * connected. Confined to the replica loop.
 */
final class FirstElectionDelay {
  private static final long DELAY_NANOS = 1_500_000_000;
  private static final long NONE = Long.MIN_VALUE;

  private final SharedState shared;
  private final BooleanSupplier mayWinElection;
  private long untilNanos = NONE;

  FirstElectionDelay(SharedState shared, BooleanSupplier mayWinElection) {
    this.shared = shared;
    this.mayWinElection = mayWinElection;
  }

  /** Returns the time before which the protocol's timers must not run. */
  long notBeforeNanos(RoleChange role, long nowNanos) {
    if (role.epoch() > 0 || role.leader() != null || role.role() == Role.RECOVERING) {
      return NONE;
    }
    if (untilNanos == NONE && mayWinElection.getAsBoolean() && isOutranked()) {
      untilNanos = nowNanos + DELAY_NANOS + shared.transport.congestionNanos();
    }
    return untilNanos;
  }

  private boolean isOutranked() {
    var preference = shared.components.leaderPreference();
    // With an object store, the timers also drive the requests that find the current leader.
    return !shared.components.backend().needs().objects()
        && shared.group.latest().voters().stream()
            .anyMatch(voter -> preference.prefers(shared.seat.group(), voter, shared.seat.self()));
  }
}
