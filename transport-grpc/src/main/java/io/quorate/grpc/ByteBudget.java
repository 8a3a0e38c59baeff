// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A limit on memory, divided into nested shares. A share may grow only while it holds less than its
 * parent has available. One share can therefore take at most half of the budget, and the shares
 * need no fixed sizes.
 *
 * <p>Callers check {@link #available} before they {@link #add}, so each thread can exceed the limit
 * by one item. This also lets an item through that is larger than the budget. Thread-safe.
 */
public final class ByteBudget {
  /** Shares report whole units only, so that most calls do not touch a shared counter. */
  public static final int UNIT_BYTES = 16 << 10;

  private final @Nullable ByteBudget parent;
  private final long limit;
  private final AtomicLong used = new AtomicLong();

  // Guarded by this.
  private long reported;
  private boolean closed;

  public ByteBudget(long limit) {
    this(null, limit);
  }

  private ByteBudget(@Nullable ByteBudget parent, long limit) {
    this.parent = parent;
    this.limit = limit;
  }

  public ByteBudget newShare() {
    return new ByteBudget(this, limit);
  }

  /** Records an allocation, or a release if {@code bytes} is negative. */
  public void add(long bytes) {
    long after = used.addAndGet(bytes);
    if (after / UNIT_BYTES != (after - bytes) / UNIT_BYTES) {
      report();
    }
  }

  public long used() {
    return used.get();
  }

  /** Returns the limit of the whole budget. */
  public long limit() {
    return limit;
  }

  /** Returns a positive number if this share may grow. */
  public long available() {
    return (parent == null ? limit : parent.available()) - used.get();
  }

  /** Returns everything to the parent. Later changes no longer affect the parent. */
  public synchronized void close() {
    closed = true;
    report();
  }

  private synchronized void report() {
    if (parent != null) {
      long bytes = closed ? 0 : used.get() / UNIT_BYTES * UNIT_BYTES;
      parent.add(bytes - reported);
      reported = bytes;
    }
  }
}
