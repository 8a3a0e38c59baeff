// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Generates random histories by running clients against a model. Each operation takes effect
 * between its invocation and its completion, so the history is linearizable unless responses are
 * deliberately corrupted.
 */
final class RandomHistoryGenerator {
  /** The fraction of operations with an indeterminate outcome. */
  double indeterminateRate;

  /** The fraction of responses that are replaced by an earlier response. */
  double corruptRate;

  /** Whether responses carry their position in the order of effects, as a log index. */
  boolean indexed;

  private final Random random;

  /** Generates the operation with a given id. */
  interface CallGenerator {
    Call next(Random random, int id);
  }

  private record Applied(int id, @Nullable String answer, long index) {}

  RandomHistoryGenerator(long seed) {
    random = new Random(seed);
  }

  <S> History generate(Model<S> model, CallGenerator calls, int clients, int operations) {
    History history = new History();
    Map<String, S> states = new HashMap<>();
    List<Integer> invoked = new ArrayList<>();
    List<Applied> applied = new ArrayList<>();
    List<String> seen = new ArrayList<>();
    long index = 0;
    for (long now = 0; history.size() < operations || invoked.size() + applied.size() > 0; now++) {
      int roll = random.nextInt(3);
      int id = history.size();
      if (roll == 0 && invoked.size() + applied.size() < clients && id < operations) {
        invoked.add(history.call(id % clients, calls.next(random, id), now));
      } else if (roll == 1 && !invoked.isEmpty()) {
        id = invoked.remove(/* index */ random.nextInt(invoked.size()));
        Call call = history.operation(id).call();
        S state = states.getOrDefault(call.key(), model.initial());
        String answer = findValidResponse(model, state, call);
        states.put(call.key(), Objects.requireNonNull(model.step(state, call, Answer.of(answer))));
        applied.add(new Applied(id, answer, indexed ? ++index : 0));
      } else if (roll == 2 && !applied.isEmpty()) {
        complete(history, applied.remove(random.nextInt(Math.min(4, applied.size()))), seen, now);
      }
    }
    return history;
  }

  private void complete(History history, Applied operation, List<String> seen, long nowNanos) {
    if (random.nextDouble() < indeterminateRate) {
      history.info(operation.id, "timed out", nowNanos);
      return;
    }
    boolean corrupt = !seen.isEmpty() && random.nextDouble() < corruptRate;
    seen.add(corrupt ? seen.get(random.nextInt(seen.size())) : operation.answer);
    history.ok(operation.id, seen.getLast(), operation.index, nowNanos);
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
