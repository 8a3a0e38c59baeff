// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

/** The usual reasons why replicas of a state machine come apart. */
public enum Cause {
  /** Differs between two times of one run, but not at one time. */
  CLOCK("it reads a clock; take the time from context.time()"),
  /** Differs at once. */
  CHANCE(
      "it depends on chance, a fine clock such as Instant.now(), the identity of objects or a"
          + " static field; draw from context.random(), take the time from context.time(), and"
          + " keep all state in fields of the state machine"),
  /** The same in another order. */
  ORDER("it depends on the order of a HashMap or HashSet; use a TreeMap or a LinkedHashMap"),
  /** Enum constants have other hash codes in another JVM. */
  ORDER_OF_ENUMS(
      "it depends on the order of a HashMap or HashSet whose elements hash otherwise in another"
          + " JVM, as enum constants do, or on a static field; use an EnumMap or a TreeMap"),
  /** A restored copy behaves otherwise. */
  SNAPSHOT("a field is missing in the snapshot, or restore() does not bring it back"),
  /** A restored copy behaves otherwise if it had a state before. */
  LEFTOVERS("restore() leaves some of the old state in place; clear it first"),
  /** What was captured changes. */
  LIVE_VIEW("what capture() returned changed with the next command; copy the state in capture()"),
  /** A query is no query. */
  QUERY("query() changes the state; only apply() may"),
  /** A result changes after it was returned. */
  RESULT("apply() returned an array that it changed later; return a copy");

  private final String text;

  Cause(String text) {
    this.text = text;
  }

  /** What it is, and what to do. */
  public String text() {
    return text;
  }
}
