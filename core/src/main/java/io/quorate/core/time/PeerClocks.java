// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.time;

import io.quorate.api.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The latest clock reading of each peer, advanced by the local monotonic clock. A delayed message
 * makes a clock seem behind, but never ahead, so no round trip is needed. Not thread-safe.
 */
final class PeerClocks {
  /** Longer than the slow heartbeat of a sleeping group, and too short for drift to matter. */
  private static final long SAMPLE_TTL_NANOS = 60_000_000_000L;

  /** For this long, an earlier reading is taken for a message that was overtaken. */
  private static final long REORDER_NANOS = 1_000_000_000;

  private record Sample(ClockReading reading, long receivedNanos) {
    boolean isExpired(long nowNanos) {
      return nowNanos - receivedNanos > SAMPLE_TTL_NANOS;
    }

    long consensusTime(long nowNanos) {
      return reading.consensusNanos() + (nowNanos - receivedNanos);
    }
  }

  private final Map<NodeId, Sample> samples = new LinkedHashMap<>();
  private @Nullable Sample lastLeader;

  void record(NodeId peer, ClockReading reading, long nowNanos) {
    Sample known = samples.get(peer);
    boolean delayed =
        known != null
            && nowNanos - known.receivedNanos < REORDER_NANOS
            && reading.wallNanos() < known.reading.wallNanos();
    if (!delayed) {
      samples.put(peer, new Sample(reading, nowNanos));
      recordIfLeading(reading, nowNanos);
    }
  }

  /** Keeps a leader's reading, which may be this replica's own, for {@link #leaderLagNanos}. */
  void recordIfLeading(ClockReading reading, long nowNanos) {
    if (reading.isFromLeader()) {
      lastLeader = new Sample(reading, nowNanos);
    }
  }

  /** Drops the expired samples, and adds the wall clocks of the remaining voters. */
  void addVotes(LongStream.Builder votes, Predicate<NodeId> isVoter, long nowNanos) {
    samples.values().removeIf(sample -> sample.isExpired(nowNanos));
    samples.forEach((peer, sample) -> {
      if (isVoter.test(peer)) {
        votes.add(sample.reading.wallNanos() + (nowNanos - sample.receivedNanos));
      }
    });
  }

  OptionalLong consensusTime(NodeId leader, long nowNanos) {
    Sample sample = samples.get(leader);
    return sample == null || !sample.reading.isFromLeader()
        ? OptionalLong.empty()
        : OptionalLong.of(sample.consensusTime(nowNanos));
  }

  /**
   * Returns how far the last leader's time is behind {@code timeNanos}, or 0 if that is unknown or
   * too far. A delayed reading exaggerates the lag, so it is limited to the lag behind the leader's
   * own clock.
   */
  long leaderLagNanos(long timeNanos, long nowNanos) {
    if (lastLeader == null || lastLeader.isExpired(nowNanos)) {
      return 0;
    }
    long behindOwnClock = lastLeader.reading.wallNanos() - lastLeader.reading.consensusNanos();
    if (behindOwnClock > ConsensusClock.LAG_MAX_NANOS) {
      return 0;
    }
    return Math.max(0, Math.min(timeNanos - lastLeader.consensusTime(nowNanos), behindOwnClock));
  }
}
