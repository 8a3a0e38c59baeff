// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectResult;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class OutageLoggingStoreTest {
  private static final ObjectResult SILENCE = new ObjectResult.Unclear("connection refused");
  private static final ObjectResult ANSWER = new ObjectResult.Absent();

  private final OutageLoggingStore log =
      new OutageLoggingStore(ObjectStore.NONE, "the bucket orders");

  private String note(ObjectResult result, long second) {
    return log.note(result, TimeUnit.SECONDS.toNanos(second));
  }

  @Test
  void logsOutageOncePerMinuteAndOnRecovery() {
    assertThat(note(SILENCE, 100)).isEmpty();
    assertThat(note(SILENCE, 104))
        .isEqualTo("the bucket orders has been unavailable for 4 s: connection refused");
    assertThat(note(SILENCE, 163)).isEmpty();
    assertThat(note(SILENCE, 164)).contains("unavailable for 64 s");
    assertThat(note(ANSWER, 170)).isEqualTo("the bucket orders is available again after 70 s");
    assertThat(note(ANSWER, 171)).isEmpty();
  }

  @Test
  void doesNotLogIntermittentErrors() {
    for (int second = 0; second < 100; second += 2) {
      assertThat(note(SILENCE, second)).isEmpty();
      assertThat(note(ANSWER, second + 1)).isEmpty();
    }
  }
}
