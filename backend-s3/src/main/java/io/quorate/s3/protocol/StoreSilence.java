// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.core.protocol.Now;
import io.quorate.s3.protocol.append.Pipeline;
import io.quorate.s3.protocol.store.Requests;
import io.quorate.s3.protocol.store.RootReader;
import io.quorate.s3.protocol.store.Store;

/**
 * Detects that the store has not responded to the leader for {@code step-down-after}. Another
 * replica may still be able to reach it.
 */
final class StoreSilence {
  private final Requests requests;
  private final RootReader reader;
  private final Pipeline pipeline;
  private final long patienceNanos;

  StoreSilence(Store store, Pipeline pipeline) {
    this.requests = store.requests();
    this.reader = store.reader();
    this.pipeline = pipeline;
    this.patienceNanos = store.site().config().timing().stepDownAfter().toNanos();
  }

  /** Returns true if the store has been unresponsive for {@code step-down-after}. */
  boolean isTooLong(Now now) {
    return sinceNanos() <= now.monotonicNanos() - patienceNanos;
  }

  /** Returns when the silence began. A full store is not silent, and is full for all replicas. */
  private long sinceNanos() {
    long oldest = pipeline.full().isEmpty() ? pipeline.oldestNanos() : Long.MAX_VALUE;
    return Math.min(
        requests.noWriteSince(oldest, patienceNanos),
        requests.noReadSince(reader.failingSinceNanos(), patienceNanos));
  }

  /** Returns true if no slot is in flight and reads of the root succeed. */
  boolean isOver() {
    return pipeline.isEmpty() && reader.failingSinceNanos() == Long.MAX_VALUE;
  }

  /** Returns a description of the outage for status and error messages. */
  String describe() {
    return "the store has not responded for " + patienceNanos / 1_000_000 + " ms" + why();
  }

  /** Returns the latest store error prefixed with a colon, or an empty string if there is none. */
  String why() {
    String trouble = requests.trouble();
    return trouble == null ? "" : ": " + trouble;
  }
}
