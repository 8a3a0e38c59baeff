// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.micrometer;

import io.quorate.api.error.Closed;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.QuorateNode;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Caches a replica's status for a short time, so that meters that are read together use the same
 * sample. This class is thread-safe.
 */
final class StatusCache {
  private static final long MAX_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A status sample. After the replica stops, its counters keep the last sampled values. */
  record StatusSample(
      ReplicaReport report, ConsensusMetrics metrics, boolean running, long atNanos) {}

  private final QuorateNode node;
  private @Nullable StatusSample last;

  StatusCache(QuorateNode node) {
    this.node = node;
  }

  /** Returns a recent sample, or null if the replica has never been seen running. */
  synchronized @Nullable StatusSample sample() {
    long now = System.nanoTime();
    StatusSample before = last;
    if (before != null && now - before.atNanos < MAX_AGE_NANOS) {
      return before;
    }
    try {
      last = new StatusSample(node.status(), node.metrics(), true, now);
    } catch (Closed e) {
      last = before == null ? null : new StatusSample(before.report, before.metrics, false, now);
    }
    return last;
  }
}
