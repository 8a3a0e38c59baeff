// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectResult;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class OutageLoggingStoreTest {
  private static final ObjectResult FAILURE = new ObjectResult.Unclear("connection refused");
  private static final ObjectResult SUCCESS = new ObjectResult.Absent();

  private final OutageLoggingStore log =
      new OutageLoggingStore(ObjectStore.NONE, "the bucket orders");

  private String recordResult(ObjectResult result, long second) {
    return log.recordResult(result, TimeUnit.SECONDS.toNanos(second));
  }

  @Test
  void logsOutageOncePerMinuteAndOnRecovery() {
    assertThat(recordResult(FAILURE, 100)).isEmpty();
    assertThat(recordResult(FAILURE, 104))
        .isEqualTo("the bucket orders has been unavailable for 4 s: connection refused");
    assertThat(recordResult(FAILURE, 163)).isEmpty();
    assertThat(recordResult(FAILURE, 164)).contains("unavailable for 64 s");
    assertThat(recordResult(SUCCESS, 170))
        .isEqualTo("the bucket orders is available again after 70 s");
    assertThat(recordResult(SUCCESS, 171)).isEmpty();
  }

  @Test
  void doesNotLogIntermittentErrors() {
    for (int second = 0; second < 100; second += 2) {
      assertThat(recordResult(FAILURE, second)).isEmpty();
      assertThat(recordResult(SUCCESS, second + 1)).isEmpty();
    }
  }
}
