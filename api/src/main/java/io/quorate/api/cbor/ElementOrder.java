// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.util.Comparator;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.SortedMap;
import java.util.SortedSet;

/** The iteration order that the declared type of a collection or map promises. */
enum ElementOrder {
  /** No order. Elements are written sorted by their encoding. */
  NONE,
  /** The order of {@link Comparable}. It is written like {@link #NONE}, and restored by sorting. */
  NATURAL,
  /** Elements are written in iteration order. */
  INSERTION;

  /** Returns true if only the history of a set or map determines its order. */
  static boolean isLinked(Object value) {
    return (value instanceof SequencedMap && !(value instanceof SortedMap))
        || (value instanceof SequencedSet && !(value instanceof SortedSet));
  }

  /** Returns false if the order depends on a comparator, which cannot be encoded. */
  boolean canRestore(Object value) {
    if (this != NATURAL) {
      return true;
    }
    Comparator<?> comparator =
        switch (value) {
          case SortedSet<?> set -> set.comparator();
          case SortedMap<?, ?> map -> map.comparator();
          default -> null;
        };
    return comparator == null || comparator.equals(Comparator.naturalOrder());
  }

  void check(Object value) {
    if (!canRestore(value)) {
      throw new IllegalArgumentException(
          "a comparator cannot be encoded. Use the natural order, or declare the component as"
              + " SequencedSet or SequencedMap");
    }
  }
}
