// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StaleReadsTest {
  private static final ReadConsistency BOUNDED = ReadConsistency.bounded(Duration.ofNanos(10_000));
  private static final List<Effect> EFFECTS = List.of(new Effect(0, 3), new Effect(1, 7));

  /** Returns a history that writes 1 at index 3 and 2 at index 7, and ends after 4 microseconds. */
  private static HistoryBuilder historyWithTwoWrites() {
    return new HistoryBuilder()
        .call(1, "put", "x", "1")
        .ok(1, null, 3)
        .call(1, "put", "x", "2")
        .ok(1, null, 7);
  }

  @Test
  void aLocalReadMaySeeAnyPrefix() {
    assertPassed(historyWithTwoWrites().read(2, ReadConsistency.local(0), "x").ok(2, null, 2));
    assertPassed(historyWithTwoWrites().read(2, ReadConsistency.local(0), "x").ok(2, "1", 6));
    assertPassed(historyWithTwoWrites().read(2, ReadConsistency.local(3), "x").ok(2, "1", 3));
    assertPassed(historyWithTwoWrites().read(2, ReadConsistency.local(0), "y").ok(2, null, 5));
  }

  @Test
  void detectsReadThatMatchesNoPrefix() {
    assertViolated(
        historyWithTwoWrites().read(2, ReadConsistency.local(0), "x").ok(2, "2", 6),
        "does not match the log at index 6");
    assertViolated(
        historyWithTwoWrites().read(2, ReadConsistency.local(0), "x").ok(2, "1", 7), "at index 7");
    assertViolated(
        historyWithTwoWrites().read(2, ReadConsistency.local(0), "x").ok(2, "1", 2), "at index 2");
  }

  @Test
  void localReadMustReachRequestedIndex() {
    assertViolated(
        historyWithTwoWrites().read(2, ReadConsistency.local(7), "x").ok(2, "1", 6),
        "should have seen index 7");
  }

  @Test
  void acceptsStaleReadWithinBound() {
    assertPassed(historyWithTwoWrites().read(2, BOUNDED, "x").ok(2, "1", 5));
    assertPassed(historyWithTwoWrites().advance(5_000).read(2, BOUNDED, "x").ok(2, null, 0));
  }

  @Test
  void detectsReadBeyondStalenessBound() {
    assertViolated(
        historyWithTwoWrites().advance(10_000).read(2, BOUNDED, "x").ok(2, "1", 5),
        "should have seen index 7");
    Verdict withSlack =
        StaleReads.check(
            historyWithTwoWrites().advance(10_000).read(2, BOUNDED, "x").ok(2, "1", 5).build(),
            Models.keyValue(),
            EFFECTS,
            5_000);
    assertThat(withSlack.passed()).isTrue();
  }

  @Test
  void linearizableReadSeesAcknowledgedWrites() {
    for (ReadConsistency fresh :
        new ReadConsistency[] {ReadConsistency.LINEARIZABLE, ReadConsistency.LEASE}) {
      assertPassed(historyWithTwoWrites().read(2, fresh, "x").ok(2, "2", 7));
      assertPassed(historyWithTwoWrites().read(2, fresh, "x").ok(2, "2", 9));
      assertViolated(
          historyWithTwoWrites().read(2, fresh, "x").ok(2, "1", 6), "should have seen index 7");
    }
  }

  @Test
  void readMayMissConcurrentWrite() {
    var h =
        new HistoryBuilder()
            .call(1, "put", "x", "1")
            .ok(1, null, 3)
            .call(1, "put", "x", "2")
            .read(2, ReadConsistency.LINEARIZABLE, "x")
            .ok(1, null, 7)
            .ok(2, "1", 6);
    assertPassed(h);
  }

  @Test
  void detectsWrongCommandResult() {
    var h = new HistoryBuilder().call(1, "put", "x", "1").ok(1, null, 3);
    h.call(1, "cas", "x", "5", "6").ok(1, "true", 7);
    assertViolated(h, "a result that does not match the log");
  }

  @Test
  void readMaySeeAppliedIndeterminateCommand() {
    var h =
        new HistoryBuilder()
            .call(1, "put", "x", "1")
            .info(1)
            .call(2, "put", "x", "2")
            .info(2)
            .read(3, ReadConsistency.LINEARIZABLE, "x")
            .ok(3, "1", 3)
            .read(3, ReadConsistency.LINEARIZABLE, "x")
            .ok(3, "2", 8);
    assertPassed(h);
  }

  @Test // On an object store without a read barrier, followers can be ahead of the leader.
  void linearizableReadMayLagBehindLocalReadsIfAllowed() {
    History history =
        new HistoryBuilder()
            .call(1, "put", "x", "1")
            .info(1)
            .call(2, "put", "x", "2")
            .info(2)
            .read(3, ReadConsistency.local(0), "x")
            .ok(3, "2", 8)
            .read(3, ReadConsistency.LINEARIZABLE, "x")
            .ok(3, "1", 3)
            .build();
    assertThat(StaleReads.check(history, Models.keyValue(), EFFECTS, 0, false))
        .isInstanceOf(Verdict.Passed.class);
    assertThat(StaleReads.check(history, Models.keyValue(), EFFECTS, 0, true))
        .isInstanceOf(Verdict.Violated.class);
  }

  private static void assertPassed(HistoryBuilder histories) {
    Verdict verdict = StaleReads.check(histories.build(), Models.keyValue(), EFFECTS, 0);
    assertThat(verdict.passed()).as(verdict.text()).isTrue();
  }

  private static void assertViolated(HistoryBuilder histories, String text) {
    Verdict verdict = StaleReads.check(histories.build(), Models.keyValue(), EFFECTS, 0);
    assertThat(verdict).isInstanceOf(Verdict.Violated.class);
    assertThat(verdict.text()).contains(text);
  }
}
