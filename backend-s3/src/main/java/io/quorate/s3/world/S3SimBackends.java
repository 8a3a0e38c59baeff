// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.world;

import io.quorate.s3.S3Config;
import io.quorate.s3.backend.S3Backend;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.oracle.Traits;
import java.util.List;

/**
 * Factory methods that set up the S3 backend for the simulator, with a fixed or random
 * configuration and the bucket invariant checks.
 */
public final class S3SimBackends {
  private S3SimBackends() {}

  /** Returns a backend with a random configuration derived from the seed. */
  public static SimBackend randomized() {
    return new SimBackend(
        "s3",
        random -> new S3Backend(S3ConfigGenerator.generate(random).with("")),
        () -> new S3Backend(S3Config.defaults().with("")),
        Traits.SHARED_STORE,
        () -> List.of(new S3BucketInvariant("")));
  }

  /**
   * Returns a randomly configured backend that always uses {@code ReadBarrier.SENT}, so that the
   * simulator can check the read guarantee of that setting.
   */
  public static SimBackend randomizedWithBarrier() {
    return new SimBackend(
        "s3",
        random -> {
          S3Config generated = S3ConfigGenerator.generate(random).with("");
          S3Config.Reads reads = generated.reads();
          return new S3Backend(
              generated.with(
                  new S3Config.Reads(
                      reads.lease(), reads.clockDriftMax(), S3Config.ReadBarrier.SENT)));
        },
        Traits.SHARED_STORE_WITH_BARRIER,
        () -> List.of(new S3BucketInvariant("")));
  }

  /** Returns a backend with a fixed configuration. */
  public static SimBackend with(S3Config config) {
    return with(config, new S3BucketInvariant(config.prefix()));
  }

  /**
   * Returns a backend with a fixed configuration, for a single run checked by {@code invariant}.
   */
  public static SimBackend with(S3Config config, S3BucketInvariant invariant) {
    boolean sent = config.reads().barrier() == S3Config.ReadBarrier.SENT;
    return new SimBackend(
        "s3",
        random -> new S3Backend(config),
        sent ? Traits.SHARED_STORE_WITH_BARRIER : Traits.SHARED_STORE,
        () -> List.of(invariant));
  }
}
