// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

import io.quorate.core.check.Check;
import io.quorate.core.log.Entry;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the configurations in a log by slot, so that a membership change can be rolled back if its
 * entry is truncated.
 *
 * <p>Rule: Use the latest configuration in the log.
 *
 * <p>Invariants: slots are strictly increasing; the first configuration is the snapshot's or the
 * initial one, and is never rolled back.
 */
public final class ConfigurationHistory {
  private record Step(long slot, Configuration configuration) {}

  private final List<Step> steps = new ArrayList<>();

  /** Creates a history with the initial configuration. */
  public ConfigurationHistory(Configuration initial) {
    steps.add(new Step(0, initial));
  }

  /**
   * Returns the configuration in effect at a slot. The result's slot is 0 for the initial
   * configuration.
   */
  public GroupView at(long slot) {
    int i = steps.size() - 1;
    while (i > 0 && steps.get(i).slot > slot) {
      i--;
    }
    return new GroupView(steps.get(i).slot, steps.get(i).configuration);
  }

  /** Returns the latest configuration. */
  public Configuration current() {
    return steps.get(steps.size() - 1).configuration;
  }

  /** Returns the slot of the latest configuration, or 0 for the initial one. */
  public long slot() {
    return steps.get(steps.size() - 1).slot;
  }

  /** Returns true if the log or its snapshot contains a configuration. */
  public boolean isRecorded() {
    return steps.get(steps.size() - 1).slot > 0;
  }

  /** Records an appended configuration entry. */
  public void append(Entry entry) {
    Check.that(
        entry.slot() > steps.get(steps.size() - 1).slot,
        "cannot append a configuration at slot %s: one already exists at that slot or later",
        entry.slot());
    steps.add(new Step(entry.slot(), Configuration.decode(entry.body())));
  }

  /** Records a repaired configuration entry that could not be read before. */
  public void putBack(Entry entry) {
    int at = steps.size();
    while (at > 0 && steps.get(at - 1).slot > entry.slot()) {
      at--;
    }
    // Insert the configuration only if the history does not already have one for this slot.
    if (at > 0 && steps.get(at - 1).slot < entry.slot()) {
      steps.add(at, new Step(entry.slot(), Configuration.decode(entry.body())));
    }
  }

  /** Removes the configurations at {@code slot} and later. */
  public void truncateFrom(long slot) {
    while (steps.size() > 1 && steps.get(steps.size() - 1).slot >= slot) {
      steps.remove(steps.size() - 1);
    }
  }

  /**
   * Replaces the history up to {@code slot} with a snapshot's configuration.
   *
   * @param encoded the snapshot's configuration; if empty, the last one up to that slot is kept
   */
  public void rebase(long slot, byte[] encoded) {
    Configuration known = steps.get(0).configuration;
    long knownSlot = steps.get(0).slot;
    while (!steps.isEmpty() && steps.get(0).slot <= slot) {
      known = steps.get(0).configuration;
      knownSlot = steps.get(0).slot;
      steps.remove(0);
    }
    steps.add(
        0,
        encoded.length == 0
            ? new Step(knownSlot, known)
            : new Step(slot, Configuration.decode(encoded)));
  }
}
