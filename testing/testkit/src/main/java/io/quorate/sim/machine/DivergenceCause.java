// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

/**
 * Common causes of divergence between replicas of a state machine.
 *
 * @hidden
 */
public enum DivergenceCause {
  /** Replays match at the same wall-clock time, but differ at different times. */
  CLOCK("the code reads the system clock; use context.time() instead"),
  /** Replays differ even at the same wall-clock time. */
  RANDOMNESS(
      "the code depends on random numbers, a high-resolution clock such as Instant.now(), object"
          + " identity or a static field; use context.random() and context.time(), and keep all"
          + " state in instance fields"),
  /** Replays produce the same bytes in a different order. */
  ORDER(
      "the code depends on the iteration order of a HashMap or HashSet; use a TreeMap or a"
          + " TreeSet, and check that restore() also creates one"),
  /** Enum constants have different hash codes in each JVM. */
  ORDER_OF_ENUMS(
      "the code depends on the iteration order of a HashMap or HashSet whose keys hash differently"
          + " in each JVM (such as enum constants), or on a static field; use an EnumMap or a"
          + " TreeMap"),
  /** Replays match within a JVM, but differ between JVMs. */
  JVM(
      "the code depends on the iteration order of Set.of, Map.of, their copyOf methods, or a hash"
          + " table with enum keys, as from groupingBy; sort the elements, or use a List, TreeSet,"
          + " TreeMap or EnumMap"),
  /** A copy restored from a snapshot behaves differently. */
  SNAPSHOT("a field is missing from the snapshot, or restore() does not read it"),
  /** A restored copy behaves differently if it was not empty before the restore. */
  INCOMPLETE_RESTORE(
      "restore() leaves some of the old state in place; clear the state before reading the"
          + " snapshot"),
  /** Later commands modify a captured snapshot. */
  LIVE_VIEW(
      "a later command modified the state that capture() returned; copy the state in capture()"),
  /** A query modifies the state. */
  QUERY("query() changes the state; modify state only in apply()"),
  /** A result changes after it was returned. */
  RESULT("apply() returned an array that it changed later; return a copy"),
  /** The behavior changes with the JVM's default time zone. */
  TIME_ZONE("the code depends on the default time zone; pass a fixed zone, such as ZoneOffset.UTC"),
  /** The behavior changes with the JVM's default locale. */
  LOCALE(
      "the code depends on the default locale; pass Locale.ROOT when you format values or convert"
          + " case"),
  /**
   * The new state machine accepts a command while the old version is active, but the old state
   * machine cannot apply it.
   */
  NEW_COMMAND(
      "the old code cannot decode or apply a new command; make requiredVersion() or"
          + " requiredVersionTyped() return the new version for that command"),
  /** The new state machine cannot decode a command from the old version. */
  OLD_COMMAND(
      "the new code cannot decode an old command that may still be in the log; keep"
          + " the command's type and encoding unchanged"),
  /** The two versions behave differently while the old one is active. */
  CHANGED_RULE(
      "the new code behaves differently while the old version is active; keep the old"
          + " behavior until context.version() is the new version, and declare new commands"
          + " in requiredVersion()"),
  /** The new state machine cannot read a snapshot written by the old one. */
  OLD_SNAPSHOT(
      "the new code cannot read a snapshot written by the old code; make restore() select the"
          + " format based on its version parameter"),
  /** The old state machine cannot read a snapshot written by the new one. */
  NEW_SNAPSHOT(
      "the old code cannot read a snapshot written by the new code, which prevents a rollback;"
          + " until upgrade() is called, write the old format and return the old version from"
          + " snapshotVersion()"),
  /** A command requires a higher version than the new state machine declares. */
  VERSION_NOT_RAISED("version() was not raised; return the highest version that the code supports");

  private final String text;

  DivergenceCause(String text) {
    this.text = text;
  }

  /** Returns a description of the problem and its fix. */
  public String text() {
    return text;
  }
}
