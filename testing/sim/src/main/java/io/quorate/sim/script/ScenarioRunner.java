// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.script;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.api.SessionOptions;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one scenario. A failed expectation is an {@link AssertionError}. A mistake in the file is an
 * {@link IllegalArgumentException}, so that it cannot count as the detection of a mutant.
 */
final class ScenarioRunner {

  private final ScenarioSuite suite;
  private final ScenarioFiles files;
  private final Expressions expressions;
  private final Map<String, Object> variables;
  private @Nullable Scenario scenario;
  private Duration timeout = Duration.ZERO;

  ScenarioRunner(ScenarioSuite suite, ScenarioFiles files) {
    this.suite = suite;
    this.files = files;
    expressions = new Expressions(this::s, suite.scenarioValues());
    variables = expressions.variables;
  }

  void runScenario(String name) {
    Step block = requireNonNull(files.scenarios().get(name), () -> "no scenario " + name);
    within(name, () -> block.body().forEach(this::run));
  }

  /** Adds a location to the message of a failure. */
  private static void within(String location, Runnable steps) {
    try {
      steps.run();
    } catch (AssertionError e) {
      throw new AssertionError(location + ": " + e.getMessage(), e);
    } catch (RuntimeException e) {
      throw new IllegalArgumentException(location + ": " + e.getMessage(), e);
    }
  }

  private void run(Step step) {
    List<String> words = new ArrayList<>(step.words());
    if (variables.get(words.getFirst()) instanceof String fault) {
      words.removeFirst();
      words.addAll(0, Step.split(fault));
    }
    var arguments = new Arguments(words, expressions);
    within(
        step.location(),
        () -> {
          String verb = arguments.word();
          if (step.body().isEmpty() == verb.matches("for|if")) {
            throw new IllegalArgumentException("the next line has the wrong indentation");
          }
          execute(step, verb, arguments);
          if (!arguments.isEmpty()) {
            throw new IllegalArgumentException("unexpected arguments " + arguments.rest());
          }
        });
  }

  private void execute(Step step, String verb, Arguments arguments) {
    switch (verb) {
      case "start" -> start(arguments);
      case "timeout" -> timeout = arguments.duration();
      case "let" -> {
        String name = arguments.word();
        arguments.flag("=");
        variables.put(name, expressions.evaluate(arguments.rest()));
      }
      case "name" -> {
        for (int i = 0; !arguments.isEmpty(); i++) {
          variables.put(arguments.word(), i == 0 ? s().leader() : s().follower(i));
        }
      }
      case "for" -> loop(step, arguments);
      case "if" -> {
        if (Expressions.isTrue(expressions.evaluate(arguments.rest()))) {
          step.body().forEach(this::run);
        }
      }
      case "session" ->
          s().client(
                  arguments.client(),
                  new SessionOptions(
                      SessionOptions.Order.NONE,
                      arguments.option("expires").orElseThrow().duration()));
      case "put", "add-to", "get" -> await(List.of(call(verb, arguments)), arguments);
      case "puts" -> s().puts(arguments.client(), arguments.number(), padding(arguments));
      case "send" -> remember(call(arguments.word(), arguments), arguments);
      case "await" -> await(arguments.list(Pending.class), arguments);
      case "record-requests" -> recordRequests((String) arguments.value(), arguments);
      case "run" -> s().run((Duration) expressions.evaluate(arguments.rest()));
      case "until" -> {
        Duration limit = limit(arguments);
        Supplier<Object> condition = expressions.compile(arguments.rest());
        s().until(() -> Expressions.isTrue(condition.get()), limit, step.text());
      }
      case "await-leader" -> {
        List<SimNode> old = arguments.option("except").map(Arguments::nodes).orElse(List.of());
        if (old.isEmpty()) {
          s().until(() -> s().cluster().leader() != null, limit(arguments), "a leader is elected");
        } else {
          s().untilAnotherLeads(limit(arguments), old.toArray(SimNode[]::new));
        }
      }
      case "await-event" -> {
        String counter = (String) arguments.value();
        long before = s().count(counter);
        s().until(() -> s().count(counter) > before, limit(arguments), step.text());
      }
      case "expect" -> {
        List<String> condition = arguments.rest();
        if (!Expressions.isTrue(expressions.evaluate(condition))) {
          throw new AssertionError(step.text() + "\nbut " + expressions.describe(condition));
        }
      }
      case "converge" -> s().untilEqual();
      case "check" -> s().check();
      default -> {
        Step shared = files.sharedSteps().get(verb);
        if (shared == null) {
          new FaultSteps(s(), expressions).run(verb, arguments);
        } else {
          shared.words().stream().skip(2).forEach(name -> variables.put(name, arguments.value()));
          shared.body().forEach(this::run);
        }
      }
    }
  }

  private void start(Arguments arguments) {
    // The replicas and calls of an earlier group must not be used by mistake.
    variables
        .values()
        .removeIf(
            each -> each instanceof SimNode || each instanceof Pending || each instanceof List);
    if (arguments.flag("group")) {
      scenario = suite.group();
      return;
    }
    var builder = suite.setup(arguments.option("with").map(Arguments::word).orElse("defaults"));
    arguments.option("nodes").ifPresent(nodes -> builder.nodes(nodes.number()));
    arguments.option("seed").ifPresent(seed -> builder.seed(seed.number()));
    scenario = arguments.flag("cold") ? builder.startCold() : builder.start();
  }

  private void loop(Step step, Arguments arguments) {
    String name = arguments.word();
    arguments.flag("in");
    List<Object> values = new ArrayList<>();
    for (String word : arguments.rest()) {
      var bounds = new Arguments(List.of(word.split("\\.\\.")), expressions);
      if (word.contains("..")) {
        LongStream.rangeClosed(bounds.number(), bounds.number()).forEach(values::add);
      } else {
        values.addAll(bounds.list(Object.class));
      }
    }
    for (Object value : values) {
      variables.put(name, value);
      within(name + " = " + Expressions.text(value), () -> step.body().forEach(this::run));
    }
  }

  private Pending call(String verb, Arguments arguments) {
    KvClient client = s().client(arguments.client());
    int key = arguments.number();
    return switch (verb) {
      case "put" -> client.putLarge(key, arguments.number(), padding(arguments));
      case "add-to" -> client.add(key, arguments.number());
      case "get" -> client.get(key, consistency(arguments));
      default -> throw new IllegalArgumentException("unknown call " + verb);
    };
  }

  private static ReadConsistency consistency(Arguments arguments) {
    Optional<Arguments> bound = arguments.option("bounded");
    if (bound.isPresent()) {
      return ReadConsistency.bounded(bound.get().duration());
    }
    return arguments.flag("lease") ? ReadConsistency.LEASE : ReadConsistency.LINEARIZABLE;
  }

  private void await(List<Pending> calls, Arguments arguments) {
    calls.forEach(s()::await);
    arguments
        .option("returns")
        .ifPresent(expected ->
            assertThat(calls)
                .as("the value that was read")
                .map(Pending::value)
                .containsOnly((Long) expected.value()));
  }

  private void recordRequests(String partOfKey, Arguments arguments) {
    List<String> keys = new ArrayList<>();
    s().bucket()
        .holdNext(request -> {
          if (request.key().contains(partOfKey)) {
            keys.add(request.key());
          }
          return false;
        });
    remember(keys, arguments);
  }

  private void remember(Object value, Arguments arguments) {
    arguments.option("as").ifPresent(name -> variables.put(name.word(), value));
    arguments
        .option("into")
        .ifPresent(name -> variables.merge(name.word(), value, Expressions::join));
  }

  private static int padding(Arguments arguments) {
    return arguments.option("padding").map(Arguments::number).orElse(0);
  }

  private Duration limit(Arguments arguments) {
    return arguments.option("within").map(Arguments::duration).orElse(timeout);
  }

  private Scenario s() {
    return requireNonNull(scenario, "the scenario has not started a group");
  }
}
