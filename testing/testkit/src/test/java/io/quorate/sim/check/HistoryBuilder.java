// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds a history for tests. Consecutive events are one microsecond apart. */
final class HistoryBuilder {
  private final History history = new History();
  private final Map<Integer, Integer> running = new HashMap<>();
  private long nowNanos;

  /** Records the invocation of an operation. */
  HistoryBuilder call(int client, String function, String key, String... arguments) {
    running.put(client, history.call(client, Call.of(function, key, arguments), tick()));
    return this;
  }

  /** Completes the client's pending operation successfully. */
  HistoryBuilder ok(int client, @Nullable String value) {
    return ok(client, value, 0);
  }

  /** Completes the client's pending operation successfully at the given log index. */
  HistoryBuilder ok(int client, @Nullable String value, long index) {
    history.ok(operation(client), value, index, tick());
    return this;
  }

  /** Marks the client's pending operation as failed and not applied. */
  HistoryBuilder fail(int client) {
    history.fail(operation(client), "refused", tick());
    return this;
  }

  /** Marks the outcome of the client's pending operation as indeterminate. */
  HistoryBuilder info(int client) {
    history.info(operation(client), "timed out", tick());
    return this;
  }

  /** Records an invocation that is immediately followed by its response. */
  HistoryBuilder completed(
      int client, String function, String key, @Nullable String value, String... args) {
    return call(client, function, key, args).ok(client, value);
  }

  void assertPassed(Model<?> model) {
    Verdict verdict = Linearizability.check(history, model);
    assertThat(verdict.passed()).as(verdict.text()).isTrue();
  }

  void assertViolated(Model<?> model) {
    assertThat(Linearizability.check(history, model)).isInstanceOf(Verdict.Violated.class);
  }

  History build() {
    return history;
  }

  private int operation(int client) {
    Integer id = running.remove(client);
    if (id == null) {
      throw new IllegalStateException("client " + client + " has no pending operation");
    }
    return id;
  }

  private long tick() {
    nowNanos += 1000;
    return nowNanos;
  }
}
