// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

/**
 * Generates ids for reads of the on-disk log, so that each result can be matched to its request.
 */
public final class LogReadIdGenerator {
  private long last;

  /** Creates a generator whose ids start at 1, so that 0 can mean that no read is in progress. */
  public LogReadIdGenerator() {}

  /** Returns an unused id. */
  public long next() {
    return ++last;
  }
}
