// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.SnapshotRef;
import java.util.List;

/** Fixed sample values for golden messages. They do not depend on a random number generator. */
public final class MessageSamples {
  private MessageSamples() {}

  /** Returns two consecutive entries at slots 4 and 5, with epochs 2 and 3. */
  public static List<Entry> entries() {
    Entry first =
        Entry.control(
            EntryKind.TAKEOVER, 4, 2, 9, 1_700_000_000_000_000_000L, hash(3), new byte[0]);
    Entry second =
        Entry.control(
            EntryKind.CONFIGURATION, 5, 3, 9, first.timeFloorNanos(), first.hash(), bytes(7));
    return List.of(first, second);
  }

  /** Returns an arbitrary hash derived from the seed. */
  public static ChainHash hash(long seed) {
    return new ChainHash(seed * 0x9E3779B97F4A7C15L, -seed);
  }

  /** Returns an array of the given length with a fixed pattern. */
  public static byte[] bytes(int count) {
    byte[] bytes = new byte[count];
    for (int i = 0; i < count; i++) {
      bytes[i] = (byte) (i * 37);
    }
    return bytes;
  }

  /** Returns a reference to a 40-byte snapshot at slot 7. */
  public static SnapshotRef snapshot() {
    return new SnapshotRef(
        "00000007-3-abc", 7, 3, hash(7), 12, 1_700_000_000_000_000_005L, bytes(9), 40, bytes(32));
  }
}
