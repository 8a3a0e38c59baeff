// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ShutdownGuardTest {
  @Test
  void shutdownWaitsForStartingResourceAndCleansUpOnce() throws InterruptedException {
    AtomicInteger cleanups = new AtomicInteger();
    try (ShutdownGuard guard = new ShutdownGuard()) {
      Thread shutdown = Thread.ofPlatform().start(guard::cleanUp);
      while (shutdown.isAlive() && shutdown.getState() != Thread.State.WAITING) {
        Thread.onSpinWait();
      }

      guard.setCleanup(cleanups::incrementAndGet);
      shutdown.join();

      assertThat(cleanups).hasValue(1);
    }
    assertThat(cleanups).hasValue(1);
  }
}
