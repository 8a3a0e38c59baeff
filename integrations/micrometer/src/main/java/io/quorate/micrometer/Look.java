// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.micrometer;

import io.quorate.api.error.Closed;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.QuorateNode;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Briefly caches a replica's status, so that meters read together share it. Thread-safe. */
final class Look {
  private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A status sample. After the replica stops, its counters keep the last sampled values. */
  record Seen(ReplicaReport report, ConsensusMetrics metrics, boolean runs, long atNanos) {}

  private final QuorateNode node;
  private @Nullable Seen last;

  Look(QuorateNode node) {
    this.node = node;
  }

  /** Returns a recent sample, or null if the replica has never been seen running. */
  synchronized @Nullable Seen seen() {
    long now = System.nanoTime();
    Seen before = last;
    if (before != null && now - before.atNanos < FRESH_NANOS) {
      return before;
    }
    try {
      last = new Seen(node.status(), node.metrics(), true, now);
    } catch (Closed e) {
      last = before == null ? null : new Seen(before.report, before.metrics, false, now);
    }
    return last;
  }
}
