// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.sim.SimPlan;
import io.quorate.sim.SimScript;
import io.quorate.sim.fault.Fault;
import io.quorate.sim.fault.ScriptDurations;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** The lines of a lesson file that are not comments, checked against the limits of the lab. */
final class LessonScenario {
  /** The lab keeps all events in memory, so the duration is limited. */
  private static final long TIME_MAX_NANOS = 300_000_000_000L;

  private final List<ScriptLine> lines;
  private final SimPlan plan;

  LessonScenario(String script, Consumer<String> mistakes) {
    lines = ScriptLine.split(script);
    plan = SimScript.parse(script, OptionalLong.empty(), OptionalLong.empty(), mistakes);
    for (ScriptLine line : lines) {
      String keyword = line.keyword();
      if (keyword.equals("quorum") || keyword.equals("features")) {
        throw line.error(
            "the lab does not support \"" + keyword + "\". Remove the line, or use 'quorate sim'");
      }
      if (keyword.equals("time") && plan.timeNanos() > TIME_MAX_NANOS) {
        throw line.error(
            "the lab supports scenarios of up to "
                + ScriptDurations.format(TIME_MAX_NANOS)
                + ". Shorten this one, or use 'quorate sim'");
      }
    }
  }

  List<ScriptLine> lines() {
    return lines;
  }

  long timeNanos() {
    return plan.timeNanos();
  }

  /** Returns true if a server such as {@code n4} exists from the start, or may be added. */
  boolean hasServer(String name) {
    return Integer.parseInt(name.substring(1)) <= plan.cluster().nodes()
        || plan.faults().stream()
            .anyMatch(fault ->
                switch (fault.kind()) {
                  case ADD, ADD_LEARNER -> fault.place().equals(name);
                  case REPLACE -> fault.other().equals(name);
                  case CHANGE_MEMBERS -> true;
                  default -> false;
                });
  }

  /** Reports the faults of the object store that would hit a protocol without one. */
  void checkStoreFaults(List<String> protocols, Consumer<String> mistakes) {
    for (ScriptLine line : lines) {
      if (!line.keyword().equals("at") && !line.keyword().equals("when")) {
        continue;
      }
      Fault fault = Fault.parse(line.text().split("#", 2)[0]);
      if (fault.kind().needsStore()
          && protocols.stream().anyMatch(each -> !each.equals("s3") && fault.isFor(each))) {
        mistakes.accept(
            line.message(
                fault.kind().word()
                    + " applies only to S3. Use \"# run: s3\", or start the line with \""
                    + (fault.when() == null ? "at TIME s3\"" : "when s3\"")));
      }
    }
  }
}
