// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.sim.SimResult;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.rule.Rule;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.teavm.jso.JSExport;

/**
 * The API exported to JavaScript. Results are JSON; invalid input returns {@code {"error":
 * "message"}}.
 */
public final class LabApi {
  private static final Map<String, ScenarioRecording> RUNS = new LinkedHashMap<>();

  private LabApi() {}

  /** An empty entry point for TeaVM. The page calls the exported methods directly. */
  public static void main(String[] args) {}

  private static String respond(Supplier<String> supplier) {
    try {
      return supplier.get();
    } catch (IllegalArgumentException e) {
      return JsonWriter.write(Map.of("error", String.valueOf(e.getMessage())));
    }
  }

  /** Parses a lesson or scenario, and returns its title, description, protocols and questions. */
  @JSExport
  public static String lesson(String script) {
    return respond(() -> {
      Lesson lesson = Lesson.parse(script);
      RUNS.clear();
      return lesson.toJson();
    });
  }

  /** Runs a script on a protocol and returns the recording. */
  @JSExport
  public static String record(String protocol, String script) {
    return respond(() -> {
      ScenarioRecording run = ScenarioRecording.of(protocol, script);
      RUNS.put(protocol, run);
      return run.toJson();
    });
  }

  /**
   * Returns the correct options for each question, based on the runs recorded for the current
   * lesson.
   */
  @JSExport
  public static String outcomes(String script) {
    return respond(() -> JsonWriter.write(Lesson.parse(script).correctOptions(RUNS)));
  }

  /** Returns the messages of {@link Lesson#mistakes}. */
  @JSExport
  public static String mistakes(String script) {
    return JsonWriter.write(Lesson.mistakes(script));
  }

  /**
   * Runs a script as {@code ./quorate sim --scenario} does. Returns the trace hash, any failure,
   * and the command-line option that disables the same protocol rule as the script.
   */
  @JSExport
  public static String check(String protocol, String script) {
    return respond(() -> {
      Lesson.parse(script).disableRule(protocol);
      SimResult result =
          Simulation.of(SeedRunner.backend(protocol)).runWithoutFeatures(SimScript.parse(script));
      Map<String, @Nullable Object> response = new LinkedHashMap<>();
      response.put("option", Rule.option());
      response.put("hash", result.hashText());
      response.put("failure", result.failure());
      return JsonWriter.write(response);
    });
  }

  /** See {@link SeedRunner#run}. */
  @JSExport
  public static String seed(String protocol, int seed, int seconds) {
    Rule.leaveOut(null);
    return SeedRunner.run(protocol, seed, seconds);
  }

  /** See {@link CollectionsFuzzer#run}. */
  @JSExport
  public static String collections(String kind, int seed) {
    return CollectionsFuzzer.run(kind, seed);
  }
}
