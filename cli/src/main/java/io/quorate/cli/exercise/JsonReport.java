// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.support.Json;

/** The result of every test, for a script that assigns marks. */
final class JsonReport {
  private final ObjectNode root = Json.object();
  private final ArrayNode tests;

  JsonReport(boolean compiled) {
    root.put("compiled", compiled).put("passed", compiled);
    tests = root.putArray("tests");
  }

  void addPassed(Stage stage, Stage.Test test) {
    add(stage, test, "passed");
  }

  void addSkipped(Stage stage, Stage.Test test) {
    add(stage, test, "skipped");
  }

  void addFailed(Stage stage, Stage.Test test, long seed, Failure failure) {
    root.put("passed", false);
    add(stage, test, "failed")
        .put("seed", seed)
        .put("violated", failure.property().toString())
        .put("because", failure.explanation());
  }

  boolean passed() {
    return root.get("passed").asBoolean();
  }

  private ObjectNode add(Stage stage, Stage.Test test, String result) {
    return tests
        .addObject()
        .put("stage", stage.name())
        .put("test", test.name())
        .put("result", result);
  }

  @Override
  public String toString() {
    return root.toString();
  }
}
