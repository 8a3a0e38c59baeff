// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.browser.Lesson.Question;
import io.quorate.sim.SimPlan;
import io.quorate.sim.SimScript;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the correct answers of a lesson do not depend on the random seed. It finds 20 seeds
 * for which the student sees the same faults, leaders, terms and logs at each question, and
 * verifies that all of them have the same answers.
 */
final class SeedIndependenceChecker implements LongFunction<@Nullable String> {
  private static final int SEEDS = 20;
  private static final int SEEDS_TRIED_MAX = 2_000;

  /** Returns the problem with the lesson at the given index, or null if there is none. */
  @Override
  public @Nullable String apply(long index) {
    Lesson lesson = BuiltInLessons.lesson(BuiltInLessons.names().get((int) index));
    List<List<Integer>> expected = lesson.correctOptions(BuiltInLessons.record(lesson));
    if (expected.stream().anyMatch(correct -> correct.size() != 1)) {
      return "each question needs exactly one correct answer, but they have " + expected;
    }
    Map<String, int[]> seeds = new LinkedHashMap<>();
    lesson.protocols().forEach(protocol -> seeds.put(protocol, similarSeeds(lesson, protocol)));
    if (seeds.values().stream().anyMatch(found -> found.length < SEEDS)) {
      return "too few seeds lead to the situation that the questions describe";
    }
    Lesson extended = withExtendedIntervals(lesson);
    for (int i = 0; i < SEEDS; i++) {
      Map<String, ScenarioRecording> runs = new LinkedHashMap<>();
      List<Integer> used = new ArrayList<>();
      for (String protocol : lesson.protocols()) {
        used.add(seeds.get(protocol)[i]);
        runs.put(protocol, ScenarioRecording.of(protocol, withSeed(lesson, used.getLast())));
      }
      if (!extended.correctOptions(runs).equals(expected)) {
        return "seeds "
            + used
            + " give "
            + extended.correctOptions(runs)
            + " instead of "
            + expected;
      }
    }
    return null;
  }

  private static int[] similarSeeds(Lesson lesson, String protocol) {
    lesson.disableRule(protocol);
    ScenarioPlayer original = new ScenarioPlayer(protocol, lesson.script());
    List<Question> questions = lesson.questions();
    List<String> pictures = questions.stream().map(each -> visibleState(original, each)).toList();
    return IntStream.rangeClosed(1, SEEDS_TRIED_MAX)
        .filter(seed -> {
          ScenarioPlayer player = new ScenarioPlayer(protocol, withSeed(lesson, seed));
          return IntStream.range(0, questions.size())
              .allMatch(i -> visibleState(player, questions.get(i)).equals(pictures.get(i)));
        })
        .limit(SEEDS)
        .toArray();
  }

  private static String visibleState(ScenarioPlayer player, Question question) {
    player.runUntil(question.askNanos());
    return player.outages()
        + player.replicas().stream()
            .map(replica ->
                replica.processState() + replica.isLeader() + replica.epoch() + replica.epochs())
            .toList()
            .toString();
  }

  private static String withSeed(Lesson lesson, int seed) {
    return lesson.script().replaceFirst("(?m)^seed .*", "seed " + seed);
  }

  /**
   * Returns a copy of the lesson in which each question's interval extends to the next scripted
   * event, because the time at which the outcome is decided depends on the seed.
   */
  private static Lesson withExtendedIntervals(Lesson lesson) {
    SimPlan plan = SimScript.parse(lesson.script());
    List<Question> questions = new ArrayList<>();
    for (Question each : lesson.questions()) {
      long endNanos =
          plan.faults().stream()
              .filter(fault -> fault.when() == null)
              .flatMapToLong(
                  fault -> LongStream.of(fault.atNanos(), fault.atNanos() + fault.forNanos()))
              .filter(nanos -> nanos > each.untilNanos())
              .min()
              .orElse(plan.timeNanos());
      questions.add(new Question(each.askNanos(), endNanos - 1, each.text(), each.options(), ""));
    }
    return new Lesson(
        "", "", lesson.protocols(), lesson.without(), lesson.script(), 0, List.of(), questions);
  }
}
