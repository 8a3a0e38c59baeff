// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
@Timeout(60)
final class BackgroundWorkTest {
  @Test
  void waitsOnceForABusyProcessButNotForOneThatHasExited()
      throws IOException, InterruptedException {
    var work = new BackgroundWork();
    Process busy = new ProcessBuilder("sh", "-c", "echo; while :; do :; done").start();
    List<Long> processes = List.of(busy.pid());
    try {
      assertThat(busy.getInputStream().read()).isEqualTo('\n');
      Duration timeout = Duration.ofMillis(50);
      long start = System.nanoTime();

      assertThat(work.awaitEnd(processes, timeout) - start)
          .isGreaterThanOrEqualTo(timeout.toNanos());
      assertThat(work.awaitEnd(processes, Duration.ofDays(1)))
          .isLessThanOrEqualTo(System.nanoTime());
    } finally {
      busy.destroyForcibly().waitFor();
    }

    assertThat(work.awaitEnd(processes, Duration.ofDays(1))).isLessThanOrEqualTo(System.nanoTime());
  }
}
