// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.world;

import io.quorate.s3.S3Config;
import io.quorate.sim.world.SimRandom;
import java.time.Duration;

/**
 * Generates valid but unusual configurations, because some bugs appear only when limits are very
 * small.
 */
public final class S3ConfigGenerator {
  private S3ConfigGenerator() {}

  /** Returns a random configuration; the same seed gives the same result. */
  public static S3Config generate(SimRandom random) {
    return new S3Config(
        random.coin() ? "" : "base/of/keys",
        randomTiming(random),
        randomAppend(random),
        randomReads(random),
        randomRequests(random),
        new S3Config.Snapshots(
            random.bitsBetween(3, 300),
            (int) random.bitsBetween(300, 100_000),
            random.coin() ? 0 : random.bitsBetween(1, 100),
            Duration.ofMillis(random.bitsBetween(500, 60_000))),
        new S3Config.Members(
            Duration.ofMillis(random.bitsBetween(200, 10_000)),
            Duration.ofMillis(random.bitsBetween(500, 60_000))));
  }

  private static S3Config.Timing randomTiming(SimRandom random) {
    long heartbeat = random.bitsBetween(20, 200);
    long failure = heartbeat * random.between(3, 8);
    return new S3Config.Timing(
        Duration.ofMillis(heartbeat),
        Duration.ofMillis(failure),
        Duration.ofMillis(random.bitsBetween(10, 200)),
        random.coin() ? Duration.ZERO : Duration.ofMillis(random.bitsBetween(50, 500)),
        Duration.ofMillis(random.bitsBetween(500, 5_000)),
        Duration.ofMillis(random.bitsBetween(200, 5_000)));
  }

  private static S3Config.Append randomAppend(SimRandom random) {
    Duration linger = Duration.ofMillis(random.coin() ? 0 : random.between(1, 20));
    return new S3Config.Append(
        (int) random.bitsBetween(1, 16),
        random.bitsBetween(500, 1 << 20),
        // Keep the batch limits reasonably high. Each batch needs a slow PUT, so tiny batches could
        // not keep up with the workload.
        (int) random.bitsBetween(8_000, 1 << 20),
        (int) random.bitsBetween(16, 1_000),
        linger,
        linger.plusMillis(random.bitsBetween(1, 200)),
        random.coin() ? 0 : (int) random.bitsBetween(50, 200),
        (int) random.bitsBetween(1, 40));
  }

  private static S3Config.Reads randomReads(SimRandom random) {
    return new S3Config.Reads(
        random.coin() ? Duration.ZERO : Duration.ofMillis(random.bitsBetween(50, 1_000)),
        0.01,
        random.coin() ? S3Config.ReadBarrier.COMMITTED : S3Config.ReadBarrier.SENT);
  }

  private static S3Config.Requests randomRequests(SimRandom random) {
    long timeout = random.bitsBetween(50, 1_000);
    long backoff = random.bitsBetween(5, 100);
    long poll = random.bitsBetween(10, 100);
    return new S3Config.Requests(
        Duration.ofMillis(timeout),
        Duration.ofMillis(timeout * random.between(1, 8)),
        Duration.ofMillis(backoff),
        Duration.ofMillis(backoff * random.between(1, 16)),
        random.coin(),
        (int) random.bitsBetween(1, 32),
        random.bitsBetween(500, 1 << 20),
        Duration.ofMillis(poll),
        Duration.ofMillis(poll * random.between(1, 16)));
  }
}
