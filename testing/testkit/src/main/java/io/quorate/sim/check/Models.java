// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The sequential models that histories are checked against. */
public final class Models {
  private static final String NO_VALUE = "absent";
  private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,18}");

  private Models() {}

  /**
   * Returns a model of a key-value store. Its operations and responses are:
   *
   * <ul>
   *   <li>{@code put k v}: any response
   *   <li>{@code get k}: the value, or none
   *   <li>{@code delete k}: "true" if there was a value, "false" if not, or none if not reported
   *   <li>{@code cas k expected v}: "true" or "false"; an absent key never matches
   *   <li>{@code create k v}: puts if absent; "true" or "false"
   *   <li>{@code incr k n}: the new value; an absent key counts as 0; "error" and no change if the
   *       value is not a number
   * </ul>
   */
  public static Model<Value> keyValue() {
    return KeyValueModel.INSTANCE;
  }

  /**
   * Returns a model of a counter that starts at 0. The operation {@code add n} returns the new
   * value or nothing, and {@code read} returns the value.
   */
  public static Model<Long> counter() {
    return CounterModel.INSTANCE;
  }

  /**
   * Returns a model of an append-only list. The operation {@code append v} returns the new length
   * or nothing, and {@code read} returns the elements separated by spaces.
   */
  public static Model<List<String>> listAppend() {
    return ListAppendModel.INSTANCE;
  }

  /**
   * State of a key.
   *
   * @param text the value, or null if the key is absent
   */
  public record Value(@Nullable String text) {
    /** The state of a key that does not exist. */
    public static final Value ABSENT = new Value(null);
  }

  private static boolean responseMatches(@Nullable Answer answer, @Nullable String value) {
    return answer == null || Objects.equals(answer.value(), value);
  }

  private static boolean responseMatchesOrIsEmpty(@Nullable Answer answer, String value) {
    return answer == null || answer.value() == null || answer.value().equals(value);
  }

  private static @Nullable Long parseNumber(@Nullable Answer answer) {
    String value = answer == null ? null : answer.value();
    return value != null && NUMBER.matcher(value).matches() ? Long.valueOf(value) : null;
  }

  private static boolean isAnswer(@Nullable Answer answer, String value) {
    return answer != null && value.equals(answer.value());
  }

  private static IllegalArgumentException unknown(String model, Call call) {
    return new IllegalArgumentException(model + " does not support " + call);
  }

  private enum KeyValueModel implements Model<Value> {
    INSTANCE;

    @Override
    public String title() {
      return "key-value";
    }

    @Override
    public Value initial() {
      return Value.ABSENT;
    }

    @Override
    public boolean isRead(Call call, @Nullable Answer answer) {
      return switch (call.function()) {
        case "get" -> true;
        case "cas", "create", "delete" -> isAnswer(answer, "false");
        case "incr" -> isAnswer(answer, "error");
        default -> false;
      };
    }

    @Override
    public @Nullable Value step(Value state, Call call, @Nullable Answer answer) {
      return switch (call.function()) {
        case "put" -> new Value(call.argument(0));
        case "get" -> responseMatches(answer, state.text()) ? state : null;
        case "delete" ->
            responseMatchesOrIsEmpty(answer, String.valueOf(state.text() != null))
                ? Value.ABSENT
                : null;
        case "cas" -> {
          boolean matches = call.argument(0).equals(state.text());
          yield applyConditionalWrite(matches, state, call.argument(1), answer);
        }
        case "create" ->
            applyConditionalWrite(state.text() == null, state, call.argument(0), answer);
        case "incr" -> increment(state, Long.parseLong(call.argument(0)), answer);
        default -> throw unknown(title(), call);
      };
    }

    @Override
    public String initialValue() {
      return NO_VALUE;
    }

    @Override
    public @Nullable Touch touch(Call call, @Nullable Answer answer) {
      if (isRead(call, answer)) {
        boolean isGet = call.function().equals("get");
        return isGet && answer != null ? new Touch(valueOf(answer), null) : Touch.NOTHING;
      }
      boolean known = answer != null;
      return switch (call.function()) {
        case "put" -> new Touch(null, "=" + call.argument(0));
        case "delete" -> new Touch(null, NO_VALUE);
        case "cas" -> new Touch(known ? "=" + call.argument(0) : null, "=" + call.argument(1));
        case "create" -> new Touch(known ? NO_VALUE : null, "=" + call.argument(0));
        case "incr" -> touchForIncrement(call, answer);
        default -> null;
      };
    }

    private static String valueOf(Answer answer) {
      return answer.value() == null ? NO_VALUE : "=" + answer.value();
    }

    private static @Nullable Touch touchForIncrement(Call call, @Nullable Answer answer) {
      Long after = parseNumber(answer);
      if (after == null) {
        return null;
      }
      long before = after - Long.parseLong(call.argument(0));
      // An absent key counts as 0, so a previous value of 0 may also mean that the key was absent.
      return new Touch(before == 0 ? null : "=" + before, "=" + after);
    }

    private static @Nullable Value applyConditionalWrite(
        boolean holds, Value state, String value, @Nullable Answer answer) {
      if (!responseMatches(answer, String.valueOf(holds))) {
        return null;
      }
      return holds ? new Value(value) : state;
    }

    private static @Nullable Value increment(Value state, long by, @Nullable Answer answer) {
      String next;
      try {
        next = String.valueOf(Long.parseLong(state.text() == null ? "0" : state.text()) + by);
      } catch (NumberFormatException e) {
        return responseMatches(answer, "error") ? state : null;
      }
      return responseMatches(answer, next) ? new Value(next) : null;
    }

    @Override
    public String describe(Value state) {
      return state.text() == null ? NO_VALUE : state.text();
    }
  }

  private enum CounterModel implements Model<Long> {
    INSTANCE;

    @Override
    public String title() {
      return "counter";
    }

    @Override
    public Long initial() {
      return 0L;
    }

    @Override
    public boolean isRead(Call call, @Nullable Answer answer) {
      return call.function().equals("read");
    }

    @Override
    public @Nullable Long step(Long state, Call call, @Nullable Answer answer) {
      return switch (call.function()) {
        case "read" -> responseMatches(answer, String.valueOf(state)) ? state : null;
        case "add" -> {
          long next = state + Long.parseLong(call.argument(0));
          yield responseMatchesOrIsEmpty(answer, String.valueOf(next)) ? Long.valueOf(next) : null;
        }
        default -> throw unknown(title(), call);
      };
    }

    @Override
    public String initialValue() {
      return "0";
    }

    @Override
    public @Nullable Touch touch(Call call, @Nullable Answer answer) {
      if (call.function().equals("read")) {
        return new Touch(answer == null ? null : answer.value(), null);
      }
      Long after = parseNumber(answer);
      if (after == null) {
        return null;
      }
      return new Touch(String.valueOf(after - Long.parseLong(call.argument(0))), "" + after);
    }
  }

  private enum ListAppendModel implements Model<List<String>> {
    INSTANCE;

    @Override
    public String title() {
      return "list";
    }

    @Override
    public List<String> initial() {
      return List.of();
    }

    @Override
    public boolean isRead(Call call, @Nullable Answer answer) {
      return call.function().equals("read");
    }

    @Override
    public @Nullable List<String> step(List<String> state, Call call, @Nullable Answer answer) {
      return switch (call.function()) {
        case "read" -> responseMatches(answer, String.join(" ", state)) ? state : null;
        case "append" -> {
          if (!responseMatchesOrIsEmpty(answer, String.valueOf(state.size() + 1))) {
            yield null;
          }
          List<String> longer = new ArrayList<>(state);
          longer.add(call.argument(0));
          yield List.copyOf(longer);
        }
        default -> throw unknown(title(), call);
      };
    }
  }
}
