// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.time;

import io.quorate.api.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * The latest clock reading of each peer, advanced by the local monotonic clock. A delayed message
 * makes a clock seem behind, but never ahead, so no round trip is needed. Not thread-safe.
 */
final class PeerClocks {
  /** Longer than the slow heartbeat of a sleeping group, and too short for drift to matter. */
  private static final long SAMPLE_TTL_NANOS = 60_000_000_000L;

  /** For this long, an earlier reading is taken for a message that was overtaken. */
  private static final long REORDER_NANOS = 1_000_000_000;

  private record Sample(ClockReading reading, long receivedNanos) {}

  private final Map<NodeId, Sample> samples = new LinkedHashMap<>();

  void record(NodeId peer, ClockReading reading, long nowNanos) {
    Sample known = samples.get(peer);
    boolean delayed =
        known != null
            && nowNanos - known.receivedNanos < REORDER_NANOS
            && reading.wallNanos() < known.reading.wallNanos();
    if (!delayed) {
      samples.put(peer, new Sample(reading, nowNanos));
    }
  }

  /** Drops the expired samples, and adds the wall clocks of the remaining voters. */
  void addVotes(LongStream.Builder votes, Predicate<NodeId> isVoter, long nowNanos) {
    samples.values().removeIf(sample -> nowNanos - sample.receivedNanos > SAMPLE_TTL_NANOS);
    samples.forEach((peer, sample) -> {
      if (isVoter.test(peer)) {
        votes.add(sample.reading.wallNanos() + (nowNanos - sample.receivedNanos));
      }
    });
  }

  OptionalLong consensusTime(NodeId peer, long nowNanos) {
    Sample sample = samples.get(peer);
    return sample == null
        ? OptionalLong.empty()
        : OptionalLong.of(sample.reading.consensusNanos() + (nowNanos - sample.receivedNanos));
  }
}
