// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.core.log.DurableState;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.StopReason;
import java.util.List;

/** Checks for faults that a replica cannot recover from without an operator. */
public final class FatalLogErrorDetector {
  private FatalLogErrorDetector() {}

  /**
   * Halts the replica and returns true if the log has been compacted but the snapshot that covers
   * the removed entries is missing.
   */
  public static boolean haltIfSnapshotMissing(DurableState state, Effects out) {
    if (state.snapshot() != null || state.base().slot() == 0) {
      return false;
    }
    out.stop(
        StopReason.STORAGE_FAILED,
        "the log begins after slot "
            + state.base().slot()
            + ", but no snapshot covers the earlier entries. Restore the replica's data, "
            + "or see 'Lost or damaged files' in docs/operating/recovery.md");
    return true;
  }

  /**
   * Halts the replica and returns true if the log is damaged and there is no peer to repair it
   * from.
   *
   * @param slots the damaged slots
   * @param onlyVoter whether this replica is the only voter
   */
  public static boolean haltIfUnrepairable(List<FaultySlot> slots, boolean onlyVoter, Effects out) {
    if (slots.isEmpty() || !onlyVoter) {
      return false;
    }
    out.stop(
        StopReason.STORAGE_FAILED,
        "the log is damaged at slot "
            + slots.get(0).slot()
            + ", and a single-voter group has no peer to repair it from. Restore this "
            + "replica's data directory from a copy, or run 'quorate admin restore'. Keep the "
            + "damaged files, because they may hold newer writes");
    return true;
  }
}
