// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.Objects.requireNonNull;

/**
 * The entries of one map, counter or lock. A counter has at most one entry. So does a lock: its
 * value is a {@link Grant}. All three can therefore be read and watched in the same way.
 */
record Table(Kind kind, String name) implements Comparable<Table> {
  static final String ONLY_KEY = "";
  private static final int NAME_CHARS_MAX = 256;

  enum Kind {
    LOCK,
    COUNTER,
    MAP
  }

  Table {
    requireNonNull(kind, "kind");
    checkName(name);
  }

  static Table lock(String name) {
    return new Table(Kind.LOCK, name);
  }

  static void checkName(String name) {
    if (name.isEmpty() || name.length() > NAME_CHARS_MAX) {
      throw new IllegalArgumentException(
          "a name must have 1 to " + NAME_CHARS_MAX + " characters, not " + name.length());
    }
  }

  @Override
  public int compareTo(Table other) {
    return kind == other.kind ? name.compareTo(other.name) : kind.compareTo(other.kind);
  }
}
