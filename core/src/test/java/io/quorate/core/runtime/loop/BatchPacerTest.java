// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class BatchPacerTest {
  private static final long MILLISECOND = 1_000_000;

  private final BatchPacer pacer = new BatchPacer();

  /** Commits one batch after the given time, and then proposes another. Returns the time. */
  private long proposeAfterCommit(long commitMillis, int commands) {
    long now = commitMillis * MILLISECOND;
    pacer.onProposed(1, 1, 0);
    pacer.onCommitted(1, now);
    pacer.onProposed(2, commands, now);
    return now;
  }

  @Test
  void batchWaitsUntilItIsAsLargeAsThoseInFlight() {
    long now = proposeAfterCommit(1, 10);

    assertThat(pacer.shouldWait(9, now)).isTrue();
    assertThat(pacer.shouldWait(10, now)).isFalse();
    pacer.onCommitted(2, now);
    assertThat(pacer.shouldWait(1, now)).isFalse();
  }

  @Test
  void fewCallersNeverWait() {
    assertThat(pacer.shouldWait(1, proposeAfterCommit(1, 3))).isFalse();
  }

  @Test
  void slowLinkKeepsItsPipelining() {
    assertThat(pacer.shouldWait(1, proposeAfterCommit(2, 1000))).isFalse();
  }

  @Test
  void waitEndsIfCommitsStop() {
    assertThat(pacer.shouldWait(1, proposeAfterCommit(1, 10) + 100 * MILLISECOND)).isFalse();
  }

  @Test
  void lostBatchesDelayNothing() {
    long now = proposeAfterCommit(1, 10);
    pacer.reset();
    assertThat(pacer.shouldWait(1, now)).isFalse();
  }
}
