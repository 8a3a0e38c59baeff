// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.api.ReadConsistency;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.core.apply.Applier;
import io.quorate.core.port.Gateway.ReplySink;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A pending read.
 *
 * @param query the query for the state machine
 * @param runtimeQuery replaces the query if the read is about sessions, timers or side effects
 */
public record PendingReadRequest(
    ReadConsistency consistency,
    byte[] query,
    @Nullable BiFunction<Applier, QueryContext, byte[]> runtimeQuery,
    ReplySink sink,
    long tag,
    long deadlineNanos) {
  /** The value of {@code freshUntilNanos} for reads that have no staleness bound. */
  public static final long NO_EXPIRY = Long.MAX_VALUE;

  /** The value of {@code maxEpoch} for reads that this replica has not confirmed as the leader. */
  public static final long ANY_EPOCH = Long.MAX_VALUE;

  /**
   * The query of a read that must see every entry that any replica may have applied. With {@code
   * s3.read-barrier = committed}, a follower can be ahead of the leader's linearizable reads.
   */
  public static final BiFunction<Applier, QueryContext, byte[]> WHOLE_LOG =
      (applier, context) -> new byte[0];

  /** Returns true if the query is {@link #WHOLE_LOG}. */
  public boolean needsWholeLog() {
    return WHOLE_LOG.equals(runtimeQuery);
  }

  /**
   * The conditions for serving a read.
   *
   * @param minSlot the slot that must be applied first
   * @param minIndex the command index that must be applied first
   * @param freshUntilNanos the monotonic time after which serving the read would exceed its
   *     staleness bound
   * @param maxEpoch the latest epoch whose entries the read may see
   */
  public record Preconditions(long minSlot, long minIndex, long freshUntilNanos, long maxEpoch) {}
}
