// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.inspect;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The result of inspecting a group's objects.
 *
 * @param rootVersion the version of the root used for verification, or 0 if there is no valid root
 * @param facts name-value pairs in display order
 * @param notes harmless findings, such as orphans and leftover objects
 * @param damage one message per problem, naming the object; empty if everything is intact
 * @param createdLastHour the number of existing log objects whose timestamps are in the last hour
 */
public record InspectionReport(
    long rootVersion,
    List<Map.Entry<String, String>> facts,
    List<String> notes,
    List<String> damage,
    long createdLastHour) {

  /** Makes defensive copies of the lists. */
  public InspectionReport {
    facts = List.copyOf(facts);
    notes = List.copyOf(notes);
    damage = List.copyOf(damage);
  }

  /** Collects the findings of an inspection into a report. */
  static final class ReportBuilder {
    private static final int DAMAGE_MAX = 100;

    private final List<Map.Entry<String, String>> facts = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> damage = new ArrayList<>();
    private long createdLastHour;

    void fact(String name, Object value) {
      facts.add(Map.entry(name, String.valueOf(value)));
    }

    /**
     * Adds a note to the report that states how many objects of this kind were found, unless the
     * count is zero.
     */
    void note(long count, String description) {
      if (count > 0) {
        notes.add(count + " " + description);
      }
    }

    void note(String message) {
      notes.add(message);
    }

    /**
     * Adds a problem to the report. The number of problems is capped, so that inspecting a bucket
     * whose objects were all deleted does not exhaust memory.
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

    InspectionReport build(long rootVersion) {
      return new InspectionReport(rootVersion, facts, notes, damage, createdLastHour);
    }
  }
}
