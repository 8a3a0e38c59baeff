// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import io.quorate.api.GroupId;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a misspelt group from one that is stopped or has yet to start. A process starts its
 * groups one after another, so every name is expected until it has started none for a while.
 * Thread-safe.
 */
final class ExpectedGroups {
  static final long SETTLE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static volatile @Nullable GroupId only;

  private final LongSupplier clockNanos;
  private final Set<String> seen = new HashSet<>();
  private final Set<GroupId> starting = new HashSet<>();
  private long lastStartNanos;

  ExpectedGroups(LongSupplier clockNanos) {
    this.clockNanos = clockNanos;
  }

  static void declareOnly(GroupId group) {
    only = group;
  }

  synchronized void onStarting(GroupId group) {
    seen.add(group.value());
    starting.add(group);
  }

  synchronized void onStartEnded(GroupId group) {
    if (starting.remove(group)) {
      lastStartNanos = clockNanos.getAsLong();
    }
  }

  /** Returns true if a caller should retry, because the group may run on this port later. */
  synchronized boolean includes(String name) {
    if (seen.contains(name)) {
      return true;
    }
    GroupId declared = only;
    boolean complete = declared != null && seen.equals(Set.of(declared.value()));
    return !complete
        && (!starting.isEmpty() || clockNanos.getAsLong() - lastStartNanos < SETTLE_NANOS);
  }
}
