// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.api.ReadConsistency;
import io.quorate.core.outbox.Question;
import io.quorate.core.port.Gateway.ReplySink;
import org.jspecify.annotations.Nullable;

/**
 * One read between arrival and answer.
 *
 * @param query for the state machine
 * @param question instead of the query, if it is about timers and effects
 */
public record ReadCall(
    ReadConsistency consistency,
    byte[] query,
    @Nullable Question question,
    ReplySink sink,
    long tag,
    long deadlineNanos) {
  /** Of reads that stay as fresh as they must be, however late they are answered. */
  public static final long EVER = Long.MAX_VALUE;

  /**
   * What a read needs.
   *
   * @param minSlot to be applied before
   * @param minIndex to be applied before
   * @param freshUntilNanos monotonic time after which what was proved is older than promised
   */
  public record Terms(long minSlot, long minIndex, long freshUntilNanos) {}
}
