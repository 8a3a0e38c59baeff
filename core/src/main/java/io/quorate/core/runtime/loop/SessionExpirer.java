// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import io.quorate.api.Role;
import io.quorate.core.batch.Admission;
import io.quorate.core.batch.Batcher;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Slab;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.runtime.shared.ApplyProgress;
import io.quorate.core.runtime.shared.LogTime;
import io.quorate.core.session.ExpireSessions;

/**
 * A leader's duty towards sessions: propose that the silent ones be forgotten. Whether they are is
 * decided at apply, by consensus time, alike everywhere. Confined to the loop.
 *
 * <p>Silence counts only while somebody listened. A new leader begins with a grace; one that was
 * stopped, or could not lead for a while, takes that time off its clock, and makes up for it at
 * half the pace of time, so that a client that lives is heard before.
 */
final class SessionExpirer {
  private static final long PROPOSE_EVERY_NANOS = 1_000_000_000;

  private final ApplyProgress apply;
  private final Batcher batcher;
  private final Admission admission;
  private final LogTime time = new LogTime();
  private long nextNanos = Long.MIN_VALUE;
  private long ledEpoch = -1;
  private long ledNanos;
  private long unheardNanos;
  private boolean leads;

  SessionExpirer(ApplyProgress apply, Batcher batcher, Admission admission) {
    this.apply = apply;
    this.batcher = batcher;
    this.admission = admission;
  }

  /** Signs of life cannot be logged now: the time until they can is no silence. */
  void rest() {
    leads = false;
  }

  /**
   * Does what is due.
   *
   * @param lateNanos by how much this turn came too late
   */
  void turn(Now now, long lateNanos, RoleChange role) {
    boolean led = leads;
    leads = role.role() == Role.LEADER;
    if (!leads) {
      return;
    }
    long nowNanos = now.monotonicNanos();
    long passedNanos = nowNanos - ledNanos;
    unheardNanos =
        role.epoch() == ledEpoch
            ? Math.max(0, unheardNanos - passedNanos / 2) + (led ? lateNanos : passedNanos)
            : 0;
    ledEpoch = role.epoch();
    ledNanos = nowNanos;
    long heardNanos = time.at(apply.timeFloorNanos(), nowNanos) - unheardNanos;
    if (nowNanos < nextNanos || apply.earliestExpiryNanos() > heardNanos) {
      return;
    }
    byte[] payload = ExpireSessions.encode(heardNanos);
    if (admission.tryAdmit(Slab.RECORD_HEADER_BYTES + payload.length)) {
      nextNanos = nowNanos + PROPOSE_EVERY_NANOS;
      batcher.append(CommandKind.EXPIRE_SESSIONS, 0, 0, 0, payload, 0, payload.length, null, 0);
    }
  }
}
