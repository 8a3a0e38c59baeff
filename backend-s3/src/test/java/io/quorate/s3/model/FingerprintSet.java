// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

/** A compact open-addressing hash set of 64-bit fingerprints. */
final class FingerprintSet {
  private long[] table = new long[1 << 16];
  private int size;

  /** Adds a fingerprint and returns true if it was not already present. */
  boolean add(long fingerprint) {
    long wanted = fingerprint == 0 ? 1 : fingerprint;
    if (!put(table, wanted)) {
      return false;
    }
    size++;
    if (size * 3L > table.length * 2L) {
      long[] larger = new long[2 * table.length];
      for (long each : table) {
        if (each != 0) {
          put(larger, each);
        }
      }
      table = larger;
    }
    return true;
  }

  int size() {
    return size;
  }

  private static boolean put(long[] into, long wanted) {
    int at = (int) wanted & (into.length - 1);
    while (into[at] != 0) {
      if (into[at] == wanted) {
        return false;
      }
      at = (at + 1) & (into.length - 1);
    }
    into[at] = wanted;
    return true;
  }
}
