// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.inspect;

import io.quorate.node.plugin.SharedLog.Inspection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Collects the findings of an inspection. */
final class Findings {
  private static final int DAMAGE_MAX = 100;

  private final List<Map.Entry<String, String>> facts = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private final List<String> damage = new ArrayList<>();
  private long createdLastHour;

  void fact(String name, Object value) {
    facts.add(Map.entry(name, String.valueOf(value)));
  }

  /** Notes how many objects of a kind were found, unless the count is zero. */
  void note(long count, String description) {
    if (count > 0) {
      notes.add(count + " " + description);
    }
  }

  /** Notes a harmless finding, such as orphans and leftover objects. */
  void note(String message) {
    notes.add(message);
  }

  /**
   * Adds a problem, whose message names the object. The number of problems is capped, so that
   * inspecting a bucket whose objects were all deleted does not exhaust memory.
   */
  void damage(String message) {
    if (damage.size() < DAMAGE_MAX) {
      damage.add(message);
    } else if (damage.size() == DAMAGE_MAX) {
      damage.add("further errors omitted");
    }
  }

  void incrementCreatedLastHour() {
    createdLastHour++;
  }

  Inspection toInspection() {
    return new Inspection(facts, notes, damage, createdLastHour);
  }
}
