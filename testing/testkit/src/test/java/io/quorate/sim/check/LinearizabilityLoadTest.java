// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies that the checker reaches a verdict on histories of realistic size. */
final class LinearizabilityLoadTest {

  @Test
  void manyOperationsOverManyKeys() {
    assertReachesVerdict(50_000);
  }

  @Test
  @Tag("slow")
  void aMillionOperationsOverManyKeys() {
    assertReachesVerdict(1_000_000);
  }

  private static void assertReachesVerdict(int operations) {
    History history = generateHistory(1, operations, 1000, 128, 0.001, true);

    Verdict verdict = Linearizability.check(history, Models.keyValue());

    assertThat(verdict.passed()).as(verdict.text()).isTrue();
    assertThat(history.size()).isEqualTo(operations);
  }

  @Test
  void manyClientsOnOneKey() {
    for (int clients : new int[] {64, 256}) {
      for (boolean indexed : new boolean[] {true, false}) {
        History history = generateHistory(clients, 5000, 1, clients, 0.002, indexed);
        Verdict verdict = Linearizability.check(history, Models.keyValue());
        assertThat(verdict.passed()).as(verdict.text()).isTrue();
      }
    }
  }

  @Test
  void detectsInvalidReadAmongManyClients() {
    History history = generateHistory(7, 5000, 1, 64, 0.002, true);
    long now = history.operation(history.size() - 1).calledNanos() + 1_000_000;
    int wrong = history.call(0, Call.of("get", "k0"), now);
    history.ok(wrong, "never written", 0, now + 1);

    Verdict verdict = Linearizability.check(history, Models.keyValue());

    assertThat(verdict).isInstanceOf(Verdict.Violated.class);
    assertThat(verdict.text()).contains("never written");
  }

  /**
   * Unobserved appends may have taken effect in any order, so a single read does not determine the
   * linearization.
   */
  @Test
  void detectsInvalidReadAmongFiftyAppendingClients() {
    for (long seed = 1; seed <= 3; seed++) {
      History history = generateAppendHistory(seed, 1_000, 20, 50);

      Verdict verdict =
          Linearizability.check(
              history,
              Models.listAppend(),
              new Linearizability.Limits(1_000_000, Duration.ofMinutes(10)));

      assertThat(verdict).as(verdict.text()).isInstanceOf(Verdict.Violated.class);
    }
  }

  @Test
  void reportsViolationWhenShrinkingTimesOut() {
    History history = generateAppendHistory(1, 100, 2, 5);

    Verdict inTime =
        Linearizability.check(
            history,
            Models.listAppend(),
            new Linearizability.Limits(100_000, Duration.ofMinutes(10)));
    Verdict late =
        Linearizability.check(
            history, Models.listAppend(), new Linearizability.Limits(100_000, Duration.ZERO));

    assertThat(inTime.text()).contains("first violation when #");
    assertThat(late).isInstanceOf(Verdict.Violated.class);
    assertThat(firstViolationId(late)).isGreaterThan(firstViolationId(inTime));
  }

  private static int firstViolationId(Verdict verdict) {
    String rest = verdict.text().replaceAll("(?s).*?first violation when #", "");
    return Integer.parseInt(rest.substring(0, rest.indexOf(' ')));
  }

  /** Generates a history of list appends and reads, in which one read has two elements swapped. */
  private static History generateAppendHistory(long seed, int operations, int keys, int clients) {
    Random random = new Random(seed);
    History history = new History();
    Map<String, List<String>> lists = new HashMap<>();
    int[] open = new int[clients];
    Arrays.fill(open, -1);
    @Nullable String[] answers = new @Nullable String[clients];
    boolean[] done = new boolean[clients];
    boolean wrong = false;
    for (long now = 1_000; history.size() < operations; now += 1_000) {
      int client = random.nextInt(clients);
      boolean ends = open[client] >= 0;
      if (!ends) {
        String key = "k" + random.nextInt(keys);
        Call call =
            random.nextBoolean()
                ? Call.of("read", key)
                : Call.of("append", key, "v" + history.size());
        open[client] = history.call(client, call, now);
        done[client] = false;
      }
      // The operation takes effect either at its invocation or at its completion.
      if (!done[client] && (ends || random.nextBoolean())) {
        Call call = history.operation(open[client]).call();
        List<String> list = lists.computeIfAbsent(call.key(), key -> new ArrayList<>());
        done[client] = true;
        answers[client] = null;
        if (call.function().equals("append")) {
          list.add(call.argument(0));
        } else {
          List<String> seen = new ArrayList<>(list);
          if (!wrong && history.size() > operations / 2 && seen.size() > 1) {
            Collections.swap(seen, 0, seen.size() - 1);
            wrong = true;
          }
          answers[client] = String.join(" ", seen);
        }
      }
      if (ends) {
        history.ok(open[client], answers[client], 0, now);
        open[client] = -1;
      }
    }
    return history;
  }

  /** Generates a history of closed-loop clients against a key-value store. */
  private static History generateHistory(
      long seed, int operations, int keys, int clients, double indeterminateRate, boolean indexed) {
    var generator = new RandomHistoryGenerator(seed);
    generator.indeterminateRate = indeterminateRate;
    generator.indexed = indexed;
    return generator.generate(
        Models.keyValue(), (random, id) -> randomCall(random, keys, id), clients, operations);
  }

  private static Call randomCall(Random random, int keys, int unique) {
    String key = "k" + random.nextInt(keys);
    return switch (random.nextInt(5)) {
      case 0, 1 -> Call.of("put", key, "v" + unique);
      case 2 -> Call.of("cas", key, "v" + random.nextInt(unique + 1), "v" + unique);
      default -> Call.of("get", key);
    };
  }
}
