// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.RoleChange;

/**
 * Shortens the first election after a backend switch. The new backend has no leader yet, so the
 * previous leader campaigns without waiting for an election timeout. It retries at short intervals,
 * because its peers may still be switching. Confined to the replica loop.
 */
final class EarlyElectionTrigger {
  private static final long RETRY_NANOS = 20_000_000;
  private static final int ATTEMPTS = 50;

  private long initialEpoch;
  private int attemptsLeft;
  private long dueNanos = Long.MAX_VALUE;

  void start(long epoch, Now now) {
    initialEpoch = epoch;
    attemptsLeft = ATTEMPTS;
    dueNanos = now.monotonicNanos();
  }

  /** Tries to start an election if an attempt is due. Returns the time of the next attempt. */
  long turn(ReplicaCore core, RoleChange role, Now now) {
    if (now.monotonicNanos() < dueNanos) {
      return dueNanos;
    }
    // A higher epoch means that an election is in progress, which another attempt could disrupt.
    if (attemptsLeft == 0 || role.epoch() > initialEpoch || role.leader() != null) {
      dueNanos = Long.MAX_VALUE;
    } else {
      attemptsLeft--;
      core.expediteElection(now);
      dueNanos = now.monotonicNanos() + RETRY_NANOS;
    }
    return dueNanos;
  }
}
