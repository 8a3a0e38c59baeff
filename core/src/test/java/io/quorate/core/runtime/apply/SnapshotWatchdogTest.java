// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.port.Actor;
import io.quorate.core.port.ActorHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SnapshotWatchdogTest implements ActorHost {
  private final List<Runnable> timers = new ArrayList<>();
  private final SnapshotWatchdog watchdog = new SnapshotWatchdog(this, Duration.ofSeconds(10));
  private final AtomicLong bytes = new AtomicLong();

  @Override
  public Handle host(String name, Actor actor, FailureHandler onFailure) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Runnable schedule(long delayNanos, Runnable task) {
    assertThat(Duration.ofNanos(delayNanos)).hasSeconds(1);
    timers.add(task);
    return () -> timers.remove(task);
  }

  private void passSeconds(int seconds) {
    for (int i = 0; i < seconds; i++) {
      List<Runnable> due = List.copyOf(timers);
      timers.clear();
      due.forEach(Runnable::run);
    }
  }

  @Test
  void slowCallThatMakesProgressIsNeverReported() {
    Runnable end = watchdog.begin("writeTo()", false, bytes::get);
    for (int i = 0; i < 100; i++) {
      bytes.incrementAndGet();
      passSeconds(10);
      assertThat(watchdog.stallReason()).isNull();
    }
    end.run();

    assertThat(timers).isEmpty();
  }

  @Test
  void reportsTheAgeUntilTheCallMakesProgress() {
    var _ = watchdog.begin("writeTo()", false, bytes::get);
    passSeconds(4);
    bytes.incrementAndGet();
    passSeconds(13);

    assertThat(watchdog.stallReason())
        .contains("hangs in writeTo()", "began 17000 ms ago", "no progress for 12000 ms");
    assertThat(watchdog.blockingStallReason()).isNull();

    bytes.incrementAndGet();
    passSeconds(1);

    assertThat(watchdog.stallReason()).isNull();
  }

  @Test
  void restoreBlocksCommandsUntilItReturns() {
    var _ = watchdog.begin("writeTo()", false, () -> 0);
    Runnable end = watchdog.begin("restore()", true, bytes::get);
    passSeconds(10);

    assertThat(watchdog.blockingStallReason()).contains("restore()");

    end.run();

    assertThat(watchdog.blockingStallReason()).isNull();
    assertThat(watchdog.stallReason()).contains("writeTo()");
  }
}
