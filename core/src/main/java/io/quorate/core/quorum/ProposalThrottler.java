// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.core.protocol.Now;
import java.util.Map;
import java.util.TreeMap;

/**
 * Throttles a heavily loaded leader so that lagging voters can catch up. A commit needs only the
 * fastest quorum, so the other voters could otherwise fall behind the start of the retained log.
 *
 * <p>The leader spends at most as much time waiting for lagging voters as it has spent replicating
 * under heavy load. Throttling therefore reduces throughput by at most about half, and does not
 * affect a lightly loaded leader.
 *
 * <p>Rule: Throttle writes when a voter lags.
 */
final class ProposalThrottler {
  private static final long HEAVY_LOAD_BYTES = 1 << 20;
  private static final long SAMPLE_BYTES = 1 << 20;
  private static final int SAMPLES_MAX = 4096;

  private final FollowerTracker<?> followers;
  private final long creditNanosMax;

  /**
   * The value of {@link #committedBytes} at a sample of recent slots, used to convert a follower's
   * lag from slots to bytes.
   */
  private final TreeMap<Long, Long> samples = new TreeMap<>();

  private long committedBytes;
  private long sampledBytes;
  private long creditNanos;
  private long updatedNanos;
  private boolean loaded;
  private boolean waiting;

  ProposalThrottler(FollowerTracker<?> followers, long creditNanosMax) {
    this.followers = followers;
    this.creditNanosMax = creditNanosMax;
  }

  /**
   * Records that the commit position advanced to {@code slot}. {@code bytes} is the total size of
   * the newly committed entries.
   */
  void onCommitted(long slot, long bytes) {
    committedBytes += bytes;
    if (committedBytes - sampledBytes >= SAMPLE_BYTES) {
      sampledBytes = committedBytes;
      samples.put(slot, committedBytes);
      if (samples.size() > SAMPLES_MAX) {
        samples.pollFirstEntry();
      }
    }
  }

  /**
   * Returns true if proposals should be delayed for a lagging voter. The leader earns a time budget
   * while it is heavily loaded, and spends it while it waits. No timer is needed to end the delay,
   * because the next heartbeat calls this method again. Any excess waiting time is deducted from
   * the future budget.
   */
  boolean shouldWait(long uncommittedBytes, Now now) {
    long elapsedNanos = now.monotonicNanos() - updatedNanos;
    updatedNanos = now.monotonicNanos();
    if (loaded) {
      creditNanos = Math.min(creditNanos + elapsedNanos, creditNanosMax);
    } else if (waiting) {
      creditNanos -= elapsedNanos;
    }
    loaded = uncommittedBytes >= HEAVY_LOAD_BYTES;
    waiting = creditNanos > 0 && hasLaggingVoter(now);
    return waiting;
  }

  private boolean hasLaggingVoter(Now now) {
    boolean found = false;
    for (FollowerProgress follower : followers.all()) {
      if (followers.isReplicatingVoter(follower.node(), now)) {
        found |= follower.lag().update(lagBytes(follower.match()), committedBytes);
      }
    }
    return found;
  }

  private long lagBytes(long match) {
    Map.Entry<Long, Long> sample = samples.floorEntry(match);
    return sampledBytes - (sample == null ? 0 : sample.getValue());
  }
}
