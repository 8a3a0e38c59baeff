// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.script;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.fault.ScriptDurations;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Evaluates the expressions of a scenario. A value is a number, a duration, a truth value, a text,
 * a replica, a client call, or a list. An expression is compiled first, because {@code until}
 * evaluates it after every event.
 */
final class Expressions {

  /** The value {@code none}, such as the leader during an election. */
  static final Object NONE = List.of();

  /** The binary operators, from the lowest precedence to the highest. */
  private static final List<List<String>> OPERATORS =
      List.of(
          List.of("or"),
          List.of("and"),
          List.of("==", "!=", "<", "<=", ">", ">=", "contains", "starts-with"),
          List.of("+", "-"),
          List.of("*", "%"));

  private static final Pattern PROPERTY = Pattern.compile("(.+)\\.(\\w+)(?:\\((.*)\\))?");
  private static final Pattern LIST = Pattern.compile("([\\w+-]+)([+-])(\\w+)");
  private static final Pattern CALL = Pattern.compile("(\\w*)\\(([^)]*)\\)");

  final Map<String, Object> variables = new HashMap<>();
  private final Supplier<Scenario> scenario;
  private final Map<String, Supplier<Object>> values;

  Expressions(Supplier<Scenario> scenario, Map<String, Supplier<Object>> suiteValues) {
    this.scenario = scenario;
    values = new HashMap<>(suiteValues);
    values.put("none", () -> NONE);
    values.put("leader", () -> Objects.requireNonNullElse(s().cluster().leader(), NONE));
    values.put("all", () -> List.copyOf(s().cluster().nodes()));
    values.put(
        "voters", () -> Probes.configuration(s()).voters().stream().map(this::node).toList());
    values.put("now", () -> Duration.ofNanos(s().world().now()));
    values.put("committed", () -> s().cluster().oracle().lastSlot());
    values.put("leaders", () -> (long) s().cluster().oracle().leaders().size());
  }

  Object evaluate(List<String> words) {
    return compile(words).get();
  }

  /** Returns true if the word starts with a name whose value a fault line cannot resolve itself. */
  boolean isComputed(String word) {
    String name = word.split("[.+-]", -1)[0];
    return variables.containsKey(name)
        || values.containsKey(name)
        || word.matches("follower\\d.*|.*[(+].*");
  }

  /** Lists the current values of the operands, for a failure message. */
  String describe(List<String> words) {
    return words.stream()
        .filter(word -> word.length() > 1 && !word.startsWith("\"") && isComputed(word))
        .distinct()
        .map(word -> word + " is " + text(operand(word).get()))
        .collect(Collectors.joining(", "));
  }

  Supplier<Object> compile(List<String> words) {
    for (List<String> level : OPERATORS) {
      if (level.contains("==") && words.getFirst().equals("not")) {
        Supplier<Object> negated = compile(words.subList(1, words.size()));
        return () -> !isTrue(negated.get());
      }
      for (int i = words.size() - 2; i > 0; i--) {
        if (level.contains(words.get(i))) {
          return binary(
              compile(words.subList(0, i)),
              words.get(i),
              compile(words.subList(i + 1, words.size())));
        }
      }
    }
    if (words.size() != 1) {
      throw new IllegalArgumentException("expected an operator in: " + words);
    }
    return operand(words.getFirst());
  }

  private static Supplier<Object> binary(
      Supplier<Object> left, String operator, Supplier<Object> right) {
    return switch (operator) {
      case "or" -> () -> isTrue(left.get()) || isTrue(right.get());
      case "and" -> () -> isTrue(left.get()) && isTrue(right.get());
      case "+", "-", "*", "%" -> () -> calculate(left.get(), operator, right.get());
      default -> () -> compare(left.get(), operator, right.get());
    };
  }

  private static Object calculate(Object left, String operator, Object right) {
    if (left instanceof String prefix && operator.equals("+")) {
      return prefix + text(right);
    }
    long result =
        switch (operator) {
          case "+" -> magnitude(left) + magnitude(right);
          case "-" -> magnitude(left) - magnitude(right);
          case "*" -> magnitude(left) * magnitude(right);
          default -> magnitude(left) % magnitude(right);
        };
    return left instanceof Duration ? Duration.ofNanos(result) : (Object) result;
  }

  /** A comparison with a list on its left must hold for every element. */
  private static boolean compare(Object left, String operator, Object right) {
    if (left instanceof List<?> list && !list.isEmpty()) {
      return list.stream().allMatch(each -> compare(each, operator, right));
    }
    if (!left.equals(NONE) && !right.equals(NONE) && left.getClass() != right.getClass()) {
      throw new IllegalArgumentException("cannot compare " + left + " with " + right);
    }
    return switch (operator) {
      case "==" -> left.equals(right);
      case "!=" -> !left.equals(right);
      case "<" -> magnitude(left) < magnitude(right);
      case "<=" -> magnitude(left) <= magnitude(right);
      case ">" -> magnitude(left) > magnitude(right);
      case ">=" -> magnitude(left) >= magnitude(right);
      case "contains" -> ((String) left).contains((String) right);
      default -> ((String) left).startsWith((String) right);
    };
  }

  private Supplier<Object> operand(String word) {
    Matcher call = CALL.matcher(word);
    Matcher property = PROPERTY.matcher(word);
    Matcher list = LIST.matcher(word);
    if (call.matches()) {
      return call(call.group(1), call.group(2));
    } else if (word.startsWith("\"")) {
      return () -> word.substring(1, word.length() - 1);
    } else if (property.matches()) {
      Supplier<Object> owner = operand(property.group(1));
      String name = property.group(2);
      String argument = Objects.requireNonNullElse(property.group(3), "");
      return () -> property(owner.get(), name, argument);
    } else if (list.matches()) {
      Supplier<Object> left = operand(list.group(1));
      Supplier<Object> right = operand(list.group(3));
      return list.group(2).equals("+")
          ? () -> join(left.get(), right.get())
          : () -> without(left.get(), right.get());
    } else if (word.matches("follower\\d")) {
      return () -> s().follower(Integer.parseInt(word.substring("follower".length())));
    } else if (values.containsKey(word)) {
      return values.get(word);
    }
    Object constant = constant(word);
    return () -> constant;
  }

  private Object constant(String word) {
    if (word.matches("\\d+")) {
      return Long.valueOf(word);
    } else if (word.matches("\\d.*")) {
      return Duration.ofNanos(ScriptDurations.parseNanos(word));
    } else if (word.matches("n\\d+")) {
      return node(NodeId.of(word));
    } else if (word.matches("c\\d+")) {
      return word;
    } else if (word.matches("[A-Z]+")) {
      return Role.valueOf(word);
    }
    return Objects.requireNonNull(variables.get(word), () -> word + " is not defined");
  }

  private Supplier<Object> call(String function, String argument) {
    return switch (function) {
      case "" -> compile(Step.split(argument));
      case "count" -> () -> s().count(argument);
      case "client" -> () -> "c" + evaluate(Step.split(argument));
      default -> throw new IllegalArgumentException("unknown function " + function);
    };
  }

  private Object property(Object owner, String name, String argument) {
    if (name.equals("size")) {
      return (long) elements(owner).size();
    } else if (owner.equals(NONE)) {
      throw new AssertionError("cannot read " + name + " of none");
    } else if (name.equals("first")) {
      return elements(owner).getFirst();
    }
    return switch (owner) {
      case List<?> list -> list.stream().map(each -> property(each, name, argument)).toList();
      case Pending call -> Probes.ofCall(call, name);
      default ->
          Probes.ofReplica(s(), (SimNode) owner, name, new Arguments(Step.split(argument), this));
    };
  }

  static Object join(Object left, Object right) {
    return Stream.concat(elements(left).stream(), elements(right).stream()).toList();
  }

  private static Object without(Object left, Object right) {
    List<?> rest = elements(left).stream().filter(each -> !elements(right).contains(each)).toList();
    return rest.size() == 1 ? rest.getFirst() : rest;
  }

  static List<?> elements(Object value) {
    return value instanceof List<?> list ? list : List.of(value);
  }

  static boolean isTrue(Object value) {
    List<?> all = elements(value);
    return !all.isEmpty() && all.stream().allMatch(each -> (Boolean) each);
  }

  /** Formats a value as a fault line expects it. */
  static String text(Object value) {
    return switch (value) {
      case SimNode node -> node.id().value();
      case Duration time -> ScriptDurations.format(time.toNanos());
      case List<?> list when list.isEmpty() -> "none";
      case List<?> list -> list.stream().map(Expressions::text).collect(Collectors.joining("+"));
      default -> value.toString();
    };
  }

  private static long magnitude(Object value) {
    return value instanceof Duration time ? time.toNanos() : (Long) value;
  }

  private SimNode node(NodeId name) {
    return s().cluster().node(name);
  }

  private Scenario s() {
    return scenario.get();
  }
}
