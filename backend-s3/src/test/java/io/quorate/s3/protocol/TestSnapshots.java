// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.sim.contract.LogFixture;

/** Creates snapshots with dummy content. */
final class TestSnapshots {
  private TestSnapshots() {}

  static SnapshotRef at(
      long slot, long epoch, ChainHash hash, long lastIndex, long timeFloorNanos, int bytes) {
    return new SnapshotRef(
        "snapshot-" + slot,
        slot,
        epoch,
        hash,
        lastIndex,
        timeFloorNanos,
        new byte[0],
        bytes,
        new byte[32]);
  }

  static SnapshotRef after(Entry entry, int bytes) {
    return LogFixture.snapshotAt(entry, new byte[0], bytes);
  }
}
