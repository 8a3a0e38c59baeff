// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.net;

/**
 * The baseline behavior of a one-way link, without injected faults.
 *
 * @param leastNanos minimum latency
 * @param meanNanos mean additional latency, exponentially distributed
 * @param spikeRate fraction of messages with a latency spike
 * @param spikeNanos mean additional latency of a spike
 * @param lossRate fraction of frames that are truncated or lost
 * @param duplicateRate fraction of frames that arrive twice
 * @param ordered whether frames keep their order, as on one connection
 * @param bytesPerSecond bandwidth, or 0 for unlimited
 */
public record LinkProfile(
    long leastNanos,
    long meanNanos,
    double spikeRate,
    long spikeNanos,
    double lossRate,
    double duplicateRate,
    boolean ordered,
    long bytesPerSecond) {

  /** A healthy link within a data centre. */
  public static final LinkProfile CALM = new LinkProfile(100_000, 100_000, 0, 0, 0, 0, true, 0);

  /** A link between regions, with a latency of about 10 ms and no faults. */
  public static final LinkProfile DISTANT =
      new LinkProfile(10_000_000, 100_000, 0, 0, 0, 0, true, 0);

  /** Returns a copy without spikes, loss, duplication, reordering or a bandwidth limit. */
  public LinkProfile withoutFaults() {
    return new LinkProfile(leastNanos, meanNanos, 0, 0, 0, 0, true, 0);
  }
}
