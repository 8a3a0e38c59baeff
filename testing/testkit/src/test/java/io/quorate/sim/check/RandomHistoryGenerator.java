// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Generates random histories by running clients against a model. Each operation takes effect
 * between its invocation and its completion, so the history is linearizable unless responses are
 * deliberately corrupted.
 */
final class RandomHistoryGenerator {
  private final Random random;

  RandomHistoryGenerator(long seed) {
    random = new Random(seed);
  }

  /** Generates a client's next operation. */
  interface CallGenerator {
    Call next(Random random, int client);
  }

  private static final class PendingOperation {
    private final int id;
    private final Call call;
    private boolean done;
    private @Nullable String answer;

    private PendingOperation(int id, Call call) {
      this.id = id;
      this.call = call;
    }
  }

  /**
   * Generates a history.
   *
   * @param indeterminateRate the fraction of operations with an indeterminate outcome
   * @param corruptRate the fraction of responses that are replaced by an earlier response
   */
  <S> History generate(
      Model<S> model,
      CallGenerator calls,
      int clients,
      int operations,
      double indeterminateRate,
      double corruptRate) {
    History history = new History();
    List<PendingOperation> running = new ArrayList<>();
    List<PendingOperation> lost = new ArrayList<>();
    List<String> seen = new ArrayList<>();
    S state = model.initial();
    int called = 0;
    long now = 0;
    while (called < operations || !running.isEmpty()) {
      now += 1000;
      if (running.size() < clients && called < operations && random.nextInt(3) != 0) {
        Call call = calls.next(random, running.size());
        running.add(new PendingOperation(history.call(called % clients, call, now), call));
        called++;
        continue;
      }
      if (running.isEmpty()) {
        continue;
      }
      boolean late = !lost.isEmpty() && random.nextInt(8) == 0;
      PendingOperation pending = pick(late ? lost : running);
      if (!pending.done) {
        String answer = findValidResponse(model, state, pending.call);
        state = Objects.requireNonNull(model.step(state, pending.call, Answer.of(answer)));
        pending.answer = answer;
        pending.done = true;
        continue;
      }
      if (late) {
        continue;
      }
      running.remove(pending);
      if (random.nextDouble() < indeterminateRate) {
        history.info(pending.id, "gave up", now);
        continue;
      }
      String answer = pending.answer;
      if (!seen.isEmpty() && random.nextDouble() < corruptRate) {
        answer = seen.get(random.nextInt(seen.size()));
      }
      seen.add(answer);
      history.ok(pending.id, answer, 0, now);
    }
    return history;
  }

  private PendingOperation pick(List<PendingOperation> from) {
    return from.get(random.nextInt(from.size()));
  }

  /** Finds a response that the model accepts by trying all candidates. */
  private static <S> @Nullable String findValidResponse(Model<S> model, S state, Call call) {
    for (String value : new String[] {"true", "false", "error"}) {
      if (canReturn(call, value) && model.step(state, call, Answer.of(value)) != null) {
        return value;
      }
    }
    String described = model.describe(state);
    String list = described.replaceAll("[\\[\\],]", "");
    for (String value : new String[] {described, list}) {
      if (model.isRead(call, null) && model.step(state, call, Answer.of(value)) != null) {
        return value;
      }
    }
    for (long number = -1; number < 100; number++) {
      if (call.function().equals("incr")
          && model.step(state, call, Answer.of("" + number)) != null) {
        return "" + number;
      }
    }
    return null;
  }

  private static boolean canReturn(Call call, String value) {
    return switch (call.function()) {
      case "cas", "delete", "create" -> value.equals("true") || value.equals("false");
      case "incr" -> value.equals("error");
      default -> false;
    };
  }
}
