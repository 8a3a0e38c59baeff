// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.core.apply.Applier;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.LogHead;
import io.quorate.core.log.RecoveryStartPosition;
import org.jspecify.annotations.Nullable;

/**
 * The replay of the entries that a replica found in its log at startup. The applied state is
 * outdated until the replay ends. Handshakes must not rely on it, because an operator may have
 * deleted the members file that held the later state.
 *
 * @param idSlot the slot from which the applied group id is the current one. A copy changes the id
 *     in a committed entry, and a forced recovery in any entry after a jump of the epochs
 */
public record StartupReplay(long lastSlot, long lastEpoch, long idSlot) {
  /**
   * Returns the replay from a newly restored state to the end of the log.
   *
   * @param seal the last backend switch, which also makes the epochs jump, or null
   */
  public static StartupReplay of(Applier applier, @Nullable LogSeal seal, DurableState durable) {
    LogHead head = durable.head();
    long range = RecoveryStartPosition.PER_SECOND;
    long epoch = Math.max(applier.appliedEpoch(), seal == null ? 0 : seal.epochFloor());
    boolean jumps = epoch / range < head.epoch() / range;
    return new StartupReplay(head.slot(), head.epoch(), jumps ? head.slot() : durable.committed());
  }

  /** Returns true once no entry that remains to be replayed can change the group id. */
  boolean hasCurrentId(Applier applier) {
    return applier.appliedSlot() >= idSlot || isComplete(applier);
  }

  /** Returns true once the entries have been applied, or replaced by those of a later leader. */
  boolean isComplete(Applier applier) {
    return applier.appliedSlot() >= lastSlot || applier.appliedEpoch() > lastEpoch;
  }
}
