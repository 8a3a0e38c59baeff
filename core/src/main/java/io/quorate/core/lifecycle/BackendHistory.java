// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.lifecycle;

import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.LogSeal;
import java.util.ArrayList;
import java.util.List;

/**
 * The backends that a switched group has used, as far as one replica knows them.
 *
 * @param seal the last switch
 * @param current the active backend. Its settings may have been edited since that switch
 * @param earlier the known backends before the seal's predecessor, at most one for each generation
 */
public record BackendHistory(LogSeal seal, BackendSpec current, List<BackendSpec> earlier) {
  private static final int EARLIER_MAX = 64;

  /** Returns the history after a later switch, which need not be the next one. */
  public BackendHistory after(LogSeal next) {
    List<BackendSpec> known = left();
    if (next.generation() > seal.generation() + 1) {
      known.add(current);
    }
    return new BackendHistory(
        next,
        next.successor(),
        known.stream().skip(Math.max(0, known.size() - EARLIER_MAX)).toList());
  }

  /** Returns the known backends that the group has left. */
  List<BackendSpec> left() {
    List<BackendSpec> known = new ArrayList<>(earlier);
    known.add(seal.predecessor());
    return known;
  }

  /**
   * Returns false if the replica joined after some switches, or an earlier release recorded them.
   */
  boolean isComplete() {
    return earlier.size() + 1 >= seal.generation();
  }
}
