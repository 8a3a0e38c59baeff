// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.sim.check.Call;
import io.quorate.sim.check.History;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Generates linearizable histories of closed-loop clients. Each operation takes effect on a single
 * copy of the state, at a random time between its invocation and completion.
 */
final class HistoryGenerator {
  private static final long STEP_NANOS = 1000;

  private record PendingCall(int id, int client, Call call) {}

  private record CompletedCall(int id, int client, @Nullable String answer, long index) {}

  private final SplittableRandom random = new SplittableRandom(11);
  private final History history = new History();
  private final Map<String, String> state = new HashMap<>();
  private final ArrayDeque<Integer> idle = new ArrayDeque<>();
  private final List<PendingCall> running = new ArrayList<>();
  private final List<CompletedCall> applied = new ArrayList<>();
  private final int keys;
  private final boolean indexed;
  private long nowNanos;
  private long index;

  private HistoryGenerator(int keys, int clients, boolean indexed) {
    this.keys = keys;
    this.indexed = indexed;
    for (int client = 0; client < clients; client++) {
      idle.add(client);
    }
  }

  /**
   * Generates a key-value history in which every client is always busy.
   *
   * @param indexed whether responses carry the command's index, as they do in a real group
   */
  static History of(int operations, int keys, int clients, boolean indexed) {
    HistoryGenerator generator = new HistoryGenerator(keys, clients, indexed);
    while (generator.history.size() < operations || !generator.isQuiet()) {
      generator.step(operations);
    }
    return generator.history;
  }

  private boolean isQuiet() {
    return running.isEmpty() && applied.isEmpty();
  }

  private void step(int operations) {
    nowNanos += STEP_NANOS;
    if (!idle.isEmpty() && history.size() < operations) {
      int client = idle.remove();
      Call call = nextCall();
      running.add(new PendingCall(history.call(client, call, nowNanos), client, call));
    } else if (!running.isEmpty() && (applied.isEmpty() || random.nextBoolean())) {
      apply(running.remove(random.nextInt(running.size())));
    } else {
      CompletedCall ended = applied.remove(random.nextInt(applied.size()));
      history.ok(ended.id, ended.answer, indexed ? ended.index : 0, nowNanos);
      idle.add(ended.client);
    }
  }

  private Call nextCall() {
    String key = "k" + random.nextInt(keys);
    int unique = history.size();
    return switch (random.nextInt(4)) {
      case 0, 1 -> Call.of("get", key);
      case 2 -> Call.of("cas", key, state.getOrDefault(key, "none"), "v" + unique);
      default -> Call.of("put", key, "v" + unique);
    };
  }

  private void apply(PendingCall next) {
    Call call = next.call;
    String before = state.get(call.key());
    String answer = null;
    switch (call.function()) {
      case "get" -> answer = before;
      case "cas" -> {
        boolean matches = call.argument(0).equals(before);
        answer = Boolean.toString(matches);
        if (matches) {
          state.put(call.key(), call.argument(1));
        }
      }
      default -> state.put(call.key(), call.argument(0));
    }
    index++;
    applied.add(new CompletedCall(next.id, next.client, answer, index));
  }
}
