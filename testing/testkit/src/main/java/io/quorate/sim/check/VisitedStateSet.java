// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

/**
 * The set of states that a linearization search has visited, stored as 128-bit hashes. Each hash
 * combines the model state with the XOR of one random number per linearized operation. With a
 * billion states, the probability of a collision is below 1e-20.
 */
final class VisitedStateSet {
  private long[] slots = new long[128];
  private int size;

  /**
   * Adds a search state, given as the two halves of its hash. Returns false if it was already
   * present.
   */
  boolean add(long first, long second) {
    // A pair of zeros marks an empty table slot, so store the hash (0, 0) as (1, 0).
    long a = first == 0 && second == 0 ? 1 : first;
    int mask = slots.length / 2 - 1;
    int at = (int) (a ^ a >>> 32) & mask;
    while (slots[2 * at] != 0 || slots[2 * at + 1] != 0) {
      if (slots[2 * at] == a && slots[2 * at + 1] == second) {
        return false;
      }
      at = at + 1 & mask;
    }
    slots[2 * at] = a;
    slots[2 * at + 1] = second;
    size++;
    if (size * 5L > slots.length * 3L / 2) {
      grow();
    }
    return true;
  }

  private void grow() {
    long[] old = slots;
    slots = new long[old.length * 2];
    int mask = slots.length / 2 - 1;
    for (int i = 0; i < old.length; i += 2) {
      if (old[i] != 0 || old[i + 1] != 0) {
        int at = (int) (old[i] ^ old[i] >>> 32) & mask;
        while (slots[2 * at] != 0 || slots[2 * at + 1] != 0) {
          at = at + 1 & mask;
        }
        slots[2 * at] = old[i];
        slots[2 * at + 1] = old[i + 1];
      }
    }
  }
}
