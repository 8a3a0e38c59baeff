// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.contract;

import io.quorate.s3.endpoint.S3Endpoint;
import io.quorate.sim.contract.ReplicatedLogHarness;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the replicated log contract on S3. All groups share one local server and use different
 * prefixes.
 */
@Tag("full")
@Tag("essential")
final class S3ReplicatedLogTest extends AbstractReplicatedLogTest {
  private static final AtomicInteger GROUPS = new AtomicInteger();

  @TempDir private static Path objects;
  @AutoClose private static S3Endpoint endpoint;

  @BeforeAll
  static void startEndpoint() throws IOException {
    endpoint = S3Endpoint.start(S3Endpoint.Options.DIRECTORY_BUCKETS.withFolder(objects));
  }

  /**
   * Creates a group with a failure timeout of one second. The startup check of the object store is
   * disabled, because it is slow and is tested separately.
   */
  @Override
  public ReplicatedLogHarness group() {
    String settings =
        """
        s3.store = bucket
        s3 {
          bucket = contract, prefix = "group-%d", endpoint = "%s", credentials = none
          probe = false, max-puts-per-second = 0
          heartbeat-interval = 100 ms, failure-timeout = 1 s, takeover-stagger = 300 ms
          log-idle-timeout = 1 s
        }
        """
            .formatted(GROUPS.incrementAndGet(), endpoint.uri());
    return start("s3", settings);
  }
}
