// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class LinearizabilityTest {
  private static final Model<?> KV = Models.keyValue();

  @Test
  void anEmptyHistoryIsLinearizable() {
    assertThat(Linearizability.check(new History(), KV).passed()).isTrue();
  }

  @Test
  void detectsStaleRead() {
    var h =
        new HistoryBuilder()
            .completed(1, "put", "x", null, "1")
            .completed(1, "put", "x", null, "2")
            .completed(2, "get", "x", "1");
    h.assertViolated(KV);
  }

  @Test
  void detectsValueThatWasNeverWritten() {
    new HistoryBuilder().completed(1, "get", "x", "7").assertViolated(KV);
  }

  @Test
  void detectsLostWrite() {
    var h = new HistoryBuilder().completed(1, "put", "x", null, "1").completed(2, "get", "x", null);
    h.assertViolated(KV);
  }

  @Test
  void detectsNonMonotonicReads() {
    var h =
        new HistoryBuilder()
            .completed(1, "put", "x", null, "1")
            .call(1, "put", "x", "2")
            .completed(2, "get", "x", "2")
            .completed(3, "get", "x", "1")
            .ok(1, null);
    h.assertViolated(KV);
  }

  @Test
  void concurrentReadMaySeeOldOrNewValue() {
    for (String seen : new String[] {"1", "2"}) {
      var h =
          new HistoryBuilder()
              .completed(1, "put", "x", null, "1")
              .call(1, "put", "x", "2")
              .completed(2, "get", "x", seen)
              .ok(1, null);
      h.assertPassed(KV);
    }
  }

  @Test
  void aFailedOperationMustNotHaveTakenEffect() {
    var h = new HistoryBuilder().call(1, "put", "x", "1").fail(1).completed(2, "get", "x", "1");
    h.assertViolated(KV);
    var clean =
        new HistoryBuilder().call(1, "put", "x", "1").fail(1).completed(2, "get", "x", null);
    clean.assertPassed(KV);
  }

  @Test
  void anIndeterminateOperationMayTakeEffectLate() {
    var h =
        new HistoryBuilder()
            .call(1, "put", "x", "1")
            .info(1)
            .completed(2, "get", "x", null)
            .completed(2, "put", "x", null, "2")
            .completed(3, "get", "x", "2")
            .completed(3, "get", "x", "1")
            .completed(2, "get", "x", "1");
    h.assertPassed(KV);
  }

  @Test
  void anIndeterminateOperationTakesEffectOnce() {
    var h =
        new HistoryBuilder()
            .call(1, "put", "x", "1")
            .info(1)
            .completed(2, "get", "x", "1")
            .completed(2, "put", "x", null, "2")
            .completed(3, "get", "x", "2")
            .completed(3, "get", "x", "1");
    h.assertViolated(KV);
  }

  @Test
  void anIndeterminateOperationMayNeverTakeEffect() {
    var h =
        new HistoryBuilder()
            .call(1, "incr", "x", "5")
            .info(1)
            .completed(2, "incr", "x", "1", "1")
            .completed(2, "get", "x", "1");
    h.assertPassed(KV);
  }

  @Test
  void incompleteOperationIsIndeterminate() {
    var h = new HistoryBuilder().call(1, "put", "x", "1").completed(2, "get", "x", "1");
    h.assertPassed(KV);
  }

  @Test
  void operationCannotTakeEffectBeforeInvocation() {
    var h = new HistoryBuilder().completed(2, "get", "x", "1").call(1, "put", "x", "1").info(1);
    h.assertViolated(KV);
  }

  @Test
  void onlyOneConcurrentCasSucceeds() {
    var h =
        new HistoryBuilder()
            .completed(1, "put", "x", null, "0")
            .call(1, "cas", "x", "0", "1")
            .call(2, "cas", "x", "0", "2")
            .ok(1, "false")
            .ok(2, "true")
            .completed(3, "get", "x", "2");
    h.assertPassed(KV);
    var both =
        new HistoryBuilder()
            .completed(1, "put", "x", null, "0")
            .call(1, "cas", "x", "0", "1")
            .call(2, "cas", "x", "0", "2")
            .ok(1, "true")
            .ok(2, "true");
    both.assertViolated(KV);
  }

  @Test
  void casChainMayLinearizeInReverseInvocationOrder() {
    var h = new HistoryBuilder().completed(9, "put", "x", null, "0");
    for (int i = 7; i >= 0; i--) {
      h.call(i, "cas", "x", String.valueOf(i), String.valueOf(i + 1));
    }
    for (int i = 7; i >= 0; i--) {
      h.ok(i, "true");
    }
    h.completed(9, "get", "x", "8").assertPassed(KV);
  }

  @Test
  void indeterminateCasMayEnableLaterCas() {
    var h =
        new HistoryBuilder()
            .completed(1, "put", "x", null, "0")
            .call(1, "cas", "x", "0", "1")
            .info(1)
            .completed(2, "cas", "x", "true", "1", "2");
    h.assertPassed(KV);
  }

  @Test
  void indeterminateWritesMayApplyInEitherOrder() {
    var h =
        new HistoryBuilder()
            .call(1, "put", "x", "1")
            .info(1)
            .call(2, "put", "x", "2")
            .info(2)
            .completed(3, "get", "x", "2")
            .completed(3, "get", "x", "1");
    h.assertPassed(KV);
    h.completed(3, "get", "x", "2").assertViolated(KV);
  }

  @Test
  void keysAreCheckedIndependently() {
    var h = new HistoryBuilder();
    for (int i = 0; i < 100; i++) {
      h.completed(1, "put", "k" + i, null, "v" + i);
    }
    for (int i = 0; i < 100; i++) {
      h.completed(2, "get", "k" + i, "v" + i);
    }
    h.assertPassed(KV);
    h.completed(2, "get", "k50", "v51").assertViolated(KV);
  }

  @Test
  void wrongIndexHintIsTolerated() {
    var h =
        new HistoryBuilder()
            .call(1, "put", "x", "1")
            .call(2, "put", "x", "2")
            .ok(1, null, 9)
            .ok(2, null, 3)
            .call(3, "get", "x")
            .ok(3, "2", 1);
    h.assertPassed(KV);
  }

  @Test
  void skipsSearchWhenIndexesGiveValidOrder() {
    var limits = new Linearizability.Limits(1, Duration.ofMinutes(1));
    var h = new HistoryBuilder();
    for (int client = 0; client < 30; client++) {
      h.call(client, "append", "x", "v" + client);
    }
    StringBuilder list = new StringBuilder();
    for (int client = 29; client >= 1; client--) {
      h.ok(client, null, 30 - client);
      list.append(client == 29 ? "" : " ").append("v").append(client);
    }
    h.info(0).call(40, "read", "x").ok(40, list + " v0", 30);
    History history = h.build();

    Verdict unhinted = Linearizability.check(history, Models.listAppend(), limits);
    assertThat(unhinted).isInstanceOf(Verdict.Undecided.class);
    history.hint(0, 30);
    Verdict hinted = Linearizability.check(history, Models.listAppend(), limits);
    assertThat(hinted.passed()).isTrue();
  }

  @Test
  void wrongHintsDoNotHideViolation() {
    for (long index : new long[] {1, 2, 3, 9}) {
      History history =
          new HistoryBuilder()
              .call(1, "put", "x", "1")
              .info(1)
              .call(2, "get", "x")
              .ok(2, null, 2)
              .call(3, "put", "x", "3")
              .ok(3, null, 3)
              .call(2, "get", "x")
              .ok(2, null, 4)
              .build();
      history.hint(0, index);
      assertThat(Linearizability.check(history, KV)).isInstanceOf(Verdict.Violated.class);
    }
  }

  @Test
  void returnsUndecidedAtSearchLimit() {
    var h = new HistoryBuilder();
    for (int client = 0; client < 24; client++) {
      h.call(client, "append", "x", "v" + client);
    }
    for (int client = 0; client < 24; client++) {
      h.ok(client, null);
    }
    h.completed(1, "read", "x", "impossible value");
    var limits = new Linearizability.Limits(2000, Duration.ofMinutes(1));

    Verdict verdict = Linearizability.check(h.build(), Models.listAppend(), limits);

    assertThat(verdict).isInstanceOf(Verdict.Undecided.class);
    assertThat(verdict.passed()).isFalse();
    assertThat(verdict.text()).contains("no verdict");
  }

  @Test
  void diagramShowsSmallestFailingWindow() {
    var h = new HistoryBuilder();
    for (int i = 0; i < 200; i++) {
      h.completed(i % 3, "put", "x", null, "old" + i).completed(4, "get", "x", "old" + i);
    }
    h.call(1, "put", "x", "new").completed(2, "get", "x", "new").completed(3, "get", "x", "old199");
    h.ok(1, null).completed(1, "put", "x", null, "later").completed(2, "get", "x", "later");

    Verdict verdict = Linearizability.check(h.build(), KV, Linearizability.Limits.DEFAULT, false);

    assertThat(verdict).isInstanceOf(Verdict.Violated.class);
    assertThat(verdict.text())
        .contains("key x")
        .contains("#402 (get = old199, client 3)")
        .contains(". #400 put new")
        .contains("` old199")
        .doesNotContain("later")
        .doesNotContain("old150");
    assertThat(((Verdict.Violated) verdict).window())
        .extracting(Operation::id)
        .contains(400, 401, 402)
        .hasSizeLessThan(15);
  }

  @Test
  void reportsOrderingConflictBetweenTwoValues() {
    var h = new HistoryBuilder();
    for (int i = 0; i < 200; i++) {
      h.completed(i % 3, "put", "x", null, "old" + i);
    }
    h.completed(1, "put", "x", null, "new")
        .completed(2, "get", "x", "new")
        .completed(3, "get", "x", "old199");

    Verdict verdict = Linearizability.check(h.build(), KV);

    assertThat(verdict.text())
        .contains("value old199 must come before new")
        .contains(
            "also come after that value, because #200 client 1: put x new = - completed before"
                + " #202")
        .contains("` old199");
    assertThat(((Verdict.Violated) verdict).window()).hasSizeLessThan(6);
  }
}
