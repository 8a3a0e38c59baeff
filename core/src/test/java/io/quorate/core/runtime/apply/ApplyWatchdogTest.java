// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.apply.Applier;
import io.quorate.core.log.Entry;
import io.quorate.core.runtime.shared.ApplyQueue;
import io.quorate.core.verify.ResultHistoryFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the detection of a stuck state machine. The tests run the watchdog from inside {@code
 * apply}, so that no thread has to block.
 */
final class ApplyWatchdogTest {
  private static final long SECOND = 1_000_000_000;

  private final ScriptedStateMachine machine = new ScriptedStateMachine();
  private final Applier applier = machine.newApplier();
  private final ApplyQueue queue = new ApplyQueue();
  private final ApplyWatchdog watchdog = new ApplyWatchdog(applier, queue, Duration.ofSeconds(10));
  private final List<String> reasons = new ArrayList<>();
  private long nowNanos;

  private void apply(int commands, int samplesPerCommand, long stepNanos) {
    machine.duringApply =
        () -> {
          for (int i = 0; i < samplesPerCommand; i++) {
            watchdog.turn(nowNanos);
            nowNanos += stepNanos;
          }
          reasons.add(String.valueOf(watchdog.stallReason()));
        };
    Entry entry = new ResultHistoryFixture().next(1, commands);
    queue.offerEntry(entry, null);
    watchdog.attach();
    watchdog.beforeApply(entry);
    applier.apply(entry, null);
  }

  @Test
  void reportsStuckCommandUntilItReturns() {
    apply(1, 11, SECOND);

    assertThat(reasons.get(0)).startsWith("command 1 ").contains("10000 ms", "admin skip 1-");
    assertThat(watchdog.stallReason()).isNull();
  }

  @Test
  void reportsStuckValidation() {
    queue.offerSubmission(() -> {});

    applier.runWithWatchdog(() -> {
      for (int i = 0; i < 11; i++) {
        watchdog.turn(i * SECOND);
      }
      reasons.add(watchdog.stallReason());
    });

    assertThat(reasons).singleElement().asString().contains("validation");
  }

  @Test
  void consecutiveSlowCommandsAreNotAStall() {
    apply(3, 10, SECOND);

    assertThat(reasons).containsExactly("null", "null", "null");
  }

  @Test
  void processPauseIsNotAStall() {
    apply(1, 2, 3600 * SECOND);

    assertThat(reasons).containsExactly("null");
  }

  @Test
  void hasNoDeadlineWhileQueueIsEmpty() {
    assertThat(watchdog.turn(0)).isEqualTo(Long.MAX_VALUE);
  }
}
