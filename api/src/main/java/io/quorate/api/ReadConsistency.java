// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api;

import java.time.Duration;

/**
 * The consistency level of a read. Every backend supports the same four levels; {@code
 * docs/learning/protocol-differences.md} compares their costs.
 */
public sealed interface ReadConsistency {

  /**
   * The read reflects every command that was acknowledged before it began. It contacts the group
   * and does not depend on clocks.
   */
  ReadConsistency LINEARIZABLE = new Linearizable();

  /**
   * Like {@link #LINEARIZABLE}, but does not contact the group while a lease is valid. This is
   * correct only if clocks run at nearly the same rate. The read is rejected unless leases are
   * enabled in the configuration.
   */
  ReadConsistency LEASE = new Lease();

  /**
   * Returns a consistency level that reads local state if the replica has heard from the leader
   * within {@code maxStaleness}. The read sees every command acknowledged at least that long before
   * it began.
   */
  static ReadConsistency bounded(Duration maxStaleness) {
    return new Bounded(maxStaleness);
  }

  /**
   * Returns a consistency level that reads local state once command {@code minIndex} has been
   * applied, or immediately if {@code minIndex} is 0. Pass the index of your last {@link Receipt}
   * to read your own writes on any replica.
   */
  static ReadConsistency local(long minIndex) {
    return new Local(minIndex);
  }

  /** See {@link #LINEARIZABLE}. */
  record Linearizable() implements ReadConsistency {}

  /** See {@link #LEASE}. */
  record Lease() implements ReadConsistency {}

  /** See {@link #bounded(Duration)}. */
  record Bounded(Duration maxStaleness) implements ReadConsistency {
    /** Checks that the bound is positive, and caps it at 100 years. */
    public Bounded {
      if (maxStaleness.isNegative() || maxStaleness.isZero()) {
        throw new IllegalArgumentException("max staleness must be positive, was " + maxStaleness);
      }
      maxStaleness = DurationLimit.cap(maxStaleness);
    }
  }

  /** See {@link #local(long)}. */
  record Local(long minIndex) implements ReadConsistency {
    /** Checks that the index is not negative. Zero means no lower bound. */
    public Local {
      if (minIndex < 0) {
        throw new IllegalArgumentException("min index must be 0 or more, was " + minIndex);
      }
    }
  }
}
