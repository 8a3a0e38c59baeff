// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.core.log.DurableState;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.protocol.Effects;
import java.util.List;

/** What no replica can get over by itself, and is told to its operator. */
public final class Defects {
  private Defects() {}

  /** Halts if the log goes on behind a snapshot that is not there; whether that is so. */
  public static boolean haltsWithoutSnapshot(DurableState state, Effects out) {
    if (state.snapshot() != null || state.base().slot() == 0) {
      return false;
    }
    out.halt(
        "the log begins after slot "
            + state.base().slot()
            + ", but no snapshot holds what was before; restore the replica's data or replace it");
    return true;
  }

  /**
   * Halts if nobody can mend the log; whether that is so.
   *
   * @param slots that are damaged
   * @param alone whether this replica is the whole group
   */
  public static boolean haltsAlone(List<FaultySlot> slots, boolean alone, Effects out) {
    if (slots.isEmpty() || !alone) {
      return false;
    }
    out.halt(
        "the log is damaged at slot "
            + slots.get(0).slot()
            + ", and a group of one has nobody to mend it from; restore the folder of this replica"
            + " from a copy");
    return true;
  }
}
