// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.batch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.Slab;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatcherTest {
  private static final int RECORD = Slab.RECORD_HEADER_BYTES;

  private static final class Sink implements ReplySink {
    private final List<String> seen = new ArrayList<>();

    @Override
    public void done(long tag, long index, long epoch, byte[] result) {
      seen.add("done " + tag);
    }

    @Override
    public void refused(long tag, Refusal refusal) {
      seen.add("refused " + tag);
    }

    @Override
    public void flush() {
      seen.add("flush");
    }
  }

  private final Sink sink = new Sink();

  private long appendTo(Batcher batcher, long session, long sequence) {
    return batcher.appendUnlessDuplicate(
        SubmitRequest.of(CommandKind.SESSION, session, sequence, 1, new byte[1]), sink, 0);
  }

  @Test
  void countsPendingCommands() {
    Batcher batcher = new Batcher(1024, 2);
    for (long sequence : new long[] {1, 2, 2, 3}) {
      appendTo(batcher, 7, sequence);
    }
    assertThat(batcher.pendingCommands()).as("duplicates are not counted").isEqualTo(3);
    batcher.pollBatch();
    assertThat(batcher.pendingCommands()).isEqualTo(1);
    batcher.pollBatch();
    assertThat(batcher.pendingCommands()).isZero();
  }

  @Test
  void duplicateCommandIsNotAppended() {
    Batcher batcher = new Batcher(1 << 20, 4096);
    long round = batcher.admittedRound();
    for (long sequence = 5; sequence <= 9; sequence++) {
      assertThat(appendTo(batcher, 7, sequence)).isZero();
      assertThat(appendTo(batcher, 8, sequence)).isZero();
    }
    for (long sequence = 5; sequence <= 9; sequence++) {
      assertThat(appendTo(batcher, 7, sequence)).isEqualTo(round);
    }
    assertThat(appendTo(batcher, 7, 4)).as("a sequence number below the tracked range").isZero();
    assertThat(appendTo(batcher, 7, 10)).isZero();
    assertThat(batcher.pollBatch().count()).isEqualTo(12);
  }

  @Test
  void sequenceGapResetsTrackedRange() {
    Batcher batcher = new Batcher(1 << 20, 4096);
    assertThat(appendTo(batcher, 7, 1)).isZero();
    assertThat(appendTo(batcher, 7, 3)).isZero();
    assertThat(appendTo(batcher, 7, 2)).as("a skipped sequence number is appended").isZero();
    assertThat(appendTo(batcher, 7, 3)).isNotZero();
    assertThat(appendTo(batcher, 7, 1)).as("an untracked duplicate is appended again").isZero();
  }

  @Test
  void duplicateIsAppendedAfterReset() {
    Batcher batcher = new Batcher(1 << 20, 4096);
    assertThat(appendTo(batcher, 7, 1)).isZero();
    final long before = appendTo(batcher, 7, 1);
    batcher.resetDuplicateDetection();
    assertThat(batcher.admittedRound()).isNotEqualTo(before);
    assertThat(appendTo(batcher, 7, 1)).isZero();
    assertThat(appendTo(batcher, 7, 1)).isEqualTo(batcher.admittedRound());
  }

  @Test
  void manySessionsCauseNoFalseDuplicates() {
    RecentCommandCache admitted = new RecentCommandCache();
    for (long session = 1; session <= 100_000; session++) {
      assertThat(admitted.admit(session, 1)).isTrue();
      assertThat(admitted.admit(session, 1)).isFalse();
    }
    for (long session = 1; session <= 100_000; session++) {
      assertThat(admitted.admit(session, 2)).isTrue();
    }
  }

  @Test
  void tableGrowsToItsLimitWithoutLosingSessions() {
    RecentCommandCache admitted = new RecentCommandCache();
    int before = admitted.rows();
    for (long session = 1; session <= 8; session++) {
      for (long sequence = 1; sequence <= session; sequence++) {
        assertThat(admitted.admit(session, sequence)).isTrue();
      }
    }
    for (long session = 1; session <= 8; session++) {
      assertThat(admitted.admit(session, session)).as("duplicate of the last command").isFalse();
      assertThat(admitted.admit(session, 1)).as("duplicate of the first command").isFalse();
    }
    assertThat(before).isLessThan(100);
    for (long session = 9; session <= 100_000; session++) {
      assertThat(admitted.admit(session, 1)).isTrue();
    }
    assertThat(admitted.rows()).isEqualTo(RecentCommandCache.ROWS_MAX);
  }

  @Test
  void pendingCommandsFormOneOrderedBatch() throws Exception {
    Batcher batcher = new Batcher(1 << 20, 4096);
    append(batcher, "a", 1);
    append(batcher, "bc", 2);
    Batch batch = batcher.pollBatch();
    assertThat(batch).isNotNull();
    assertThat(batch.count()).isEqualTo(2);
    assertThat(batch.sizeBytes()).isEqualTo(2 * RECORD + 3);
    assertThat(batcher.pendingCommands()).isZero();
    assertThat(batcher.pollBatch()).isNull();

    Entry entry = batch.seal(1, 1, 1, 99, ChainHash.ROOT);
    entry.verifyBody();
    Slab.Cursor cursor = new Slab.Cursor().reset(entry);
    List<String> payloads = new ArrayList<>();
    while (cursor.advance()) {
      payloads.add(new String(cursor.payload(), UTF_8));
    }
    assertThat(payloads).containsExactly("a", "bc");
  }

  @Test
  void batchesStayWithinBytesAndCount() {
    Batcher bytes = new Batcher(2 * RECORD + 2, 4096);
    for (int i = 0; i < 5; i++) {
      append(bytes, "x", i);
    }
    assertThat(counts(bytes)).containsExactly(2, 2, 1);
    Batcher count = new Batcher(1 << 20, 3);
    for (int i = 0; i < 7; i++) {
      append(count, "x", i);
    }
    assertThat(counts(count)).containsExactly(3, 3, 1);
  }

  @Test
  void largeCommandGetsSeparateBatch() {
    Batcher batcher = new Batcher(64, 4096);
    append(batcher, "small", 1);
    append(batcher, "x".repeat(1000), 2);
    append(batcher, "small", 3);
    assertThat(counts(batcher)).containsExactly(1, 1, 1);
  }

  @Test
  void batchIsSealedOnce() {
    Batcher batcher = new Batcher(1 << 20, 4096);
    append(batcher, "a", 1);
    Batch batch = batcher.pollBatch();
    assertThat(batch).isNotNull();
    batch.seal(1, 1, 1, 0, ChainHash.ROOT);
    assertThatThrownBy(() -> batch.seal(2, 1, 1, 0, ChainHash.ROOT))
        .isInstanceOf(InvariantViolation.class);
  }

  @Test
  void rejectingBatchRepliesOncePerCallerAndFlushes() {
    Batcher batcher = new Batcher(1 << 20, 4096);
    append(batcher, "a", 1);
    append(batcher, "b", 2);
    Batch batch = batcher.pollBatch();
    assertThat(batch).isNotNull();
    batch.rejectAll(Refusal.of(RefusalCode.NOT_LEADER, "x"));
    assertThat(sink.seen).containsExactly("refused 1", "refused 2", "flush");
  }

  @Test
  void admissionLimitAllowsSingleOversizedCommand() {
    AdmissionLimiter admission = new AdmissionLimiter(100);
    assertThat(admission.tryAdmit(60)).isTrue();
    assertThat(admission.tryAdmit(60)).isFalse();
    assertThat(admission.bytes()).isEqualTo(60);
    admission.release(60);
    assertThat(admission.tryAdmit(500)).as("an oversized command with nothing in flight").isTrue();
    assertThat(admission.tryAdmit(1)).isFalse();
  }

  private void append(Batcher batcher, String payload, long tag) {
    byte[] bytes = payload.getBytes(UTF_8);
    batcher.append(SubmitRequest.of(CommandKind.PLAIN, bytes), sink, tag);
  }

  private static List<Integer> counts(Batcher batcher) {
    List<Integer> counts = new ArrayList<>();
    for (Batch batch = batcher.pollBatch(); batch != null; batch = batcher.pollBatch()) {
      counts.add(batch.count());
    }
    return counts;
  }
}
