// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Event;
import io.quorate.s3.protocol.S3TestHarness.TestReplica;
import io.quorate.sim.contract.RecordingProtocolOutput;
import java.util.Arrays;

/** Creates snapshots with dummy content and simulates the local snapshot store. */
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
    return at(
        entry.slot(),
        entry.epoch(),
        entry.hash(),
        entry.lastIndex(),
        entry.timeFloorNanos(),
        bytes);
  }

  /** Notifies a replica of a new local snapshot, whose bytes all equal its slot number. */
  static void notifySaved(S3TestHarness harness, TestReplica member, SnapshotRef snapshot) {
    member.step(new Event.SnapshotSaved(snapshot));
    completePendingIo(harness, member);
  }

  /** Executes all pending local snapshot I/O and bucket requests. */
  static void completePendingIo(S3TestHarness harness, TestReplica member) {
    boolean more = true;
    while (more) {
      harness.runUntilIdle();
      more = !member.out.chunkReads.isEmpty() || !member.out.chunkWrites.isEmpty();
      while (!member.out.chunkReads.isEmpty()) {
        RecordingProtocolOutput.ChunkRead read = member.out.chunkReads.removeFirst();
        byte[] bytes =
            new byte[(int) Math.min(read.bytesMax(), read.snapshot().sizeBytes() - read.offset())];
        Arrays.fill(bytes, (byte) read.snapshot().slot());
        member.step(new Event.SnapshotChunk(read.to(), read.snapshot(), read.offset(), bytes));
      }
      while (!member.out.chunkWrites.isEmpty()) {
        RecordingProtocolOutput.ChunkWrite write = member.out.chunkWrites.removeFirst();
        long next = write.offset() + write.bytes().length;
        member.step(
            new Event.SnapshotReceived(
                write.snapshot(), next, next == write.snapshot().sizeBytes()));
      }
    }
  }
}
