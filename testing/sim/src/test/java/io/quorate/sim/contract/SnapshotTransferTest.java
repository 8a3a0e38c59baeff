// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.quorum.SnapshotReceiver;
import io.quorate.core.quorum.SnapshotTransfer;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Sends 200 chunks from a {@link SnapshotTransfer} to a {@link SnapshotReceiver}. */
final class SnapshotTransferTest {
  private static final NodeId PEER = NodeId.of("n2");
  private static final int CHUNK_BYTES = 10;
  private static final int SIZE_BYTES = 1995;
  private static final int TIMEOUT_ROUND_TRIPS = 5;
  private static final SnapshotRef SNAPSHOT =
      new SnapshotRef("s", 1, 1, ChainHash.ROOT, 1, 0, new byte[0], SIZE_BYTES, new byte[32]);

  @Test
  void sendsFourChunksPerRoundTrip() {
    assertThat(roundTrips(0, 0, /* olderReceiver= */ false)).isEqualTo(51);
  }

  @Test
  void olderReceiverKeepsAboutOneChunkPerRoundTrip() {
    assertThat(roundTrips(0, 0, /* olderReceiver= */ true)).isLessThan(220);
  }

  @Test
  void survivesLossDuplicatesAndShortReads() {
    for (int seed = 0; seed < 200; seed++) {
      assertThat(roundTrips(seed, 0.05, seed % 2 == 0)).as("seed %s", seed).isLessThan(600);
    }
  }

  private static int roundTrips(int seed, double faultRate, boolean olderReceiver) {
    var random = new Random(seed);
    byte[] content = new byte[SIZE_BYTES];
    random.nextBytes(content);
    var stored = new ByteArrayOutputStream();
    var out = RecordingProtocolOutput.logOnDisk();
    List<Long> acks = new ArrayList<>();
    var receiver = new SnapshotReceiver("test", (to, id, next, effects) -> acks.add(next));
    var sender = new SnapshotTransfer(PEER, SNAPSHOT, CHUNK_BYTES, new Now(0, 0), out);
    int trips = 0;
    while (stored.size() < SIZE_BYTES && trips < 1000) {
      Now now = new Now(++trips, 0);
      while (!out.chunkReads.isEmpty()) {
        int offset = (int) out.chunkReads.removeFirst().offset();
        int length = random.nextDouble() < faultRate ? 3 : CHUNK_BYTES;
        byte[] chunk = Arrays.copyOfRange(content, offset, Math.min(offset + length, SIZE_BYTES));
        if (sender.onRead(offset, chunk, now) == SnapshotTransfer.ChunkStatus.NEXT
            && (!olderReceiver || out.chunkWrites.isEmpty())) {
          deliver(random, faultRate, () -> receiver.onChunk(PEER, SNAPSHOT, offset, chunk, out));
        }
      }
      while (!out.chunkWrites.isEmpty()) {
        stored.writeBytes(out.chunkWrites.removeFirst().bytes());
        receiver.onWritten(
            new Event.SnapshotReceived(SNAPSHOT, stored.size(), stored.size() == SIZE_BYTES),
            PEER,
            out);
      }
      acks.forEach(next -> deliver(random, faultRate, () -> sender.onAck("s", next, now, out)));
      acks.clear();
      sender.tick(TIMEOUT_ROUND_TRIPS, now, out);
    }
    assertThat(stored.toByteArray()).isEqualTo(content);
    return trips;
  }

  private static void deliver(Random random, double faultRate, Runnable message) {
    if (random.nextDouble() >= faultRate) {
      message.run();
    }
    if (random.nextDouble() < faultRate) {
      message.run();
    }
  }
}
