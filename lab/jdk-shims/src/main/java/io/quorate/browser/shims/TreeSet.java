// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.util.Collection;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** A sorted set. It replaces TeaVM's version, whose views ignore whether a bound is inclusive. */
public final class TreeSet<E> extends SortedKeys<E> {
  private final NavigableMap<E, Boolean> map;

  private TreeSet(NavigableMap<E, Boolean> map) {
    super(map);
    this.map = map;
  }

  /** Creates an empty set with natural ordering. */
  public TreeSet() {
    this(new TreeMap<>());
  }

  /** Creates an empty set with the given comparator. */
  public TreeSet(@Nullable Comparator<? super E> order) {
    this(new TreeMap<>(order));
  }

  /** Creates a set of the given elements, with natural ordering. */
  public TreeSet(Collection<? extends E> elements) {
    this();
    addAll(elements);
  }

  /** Creates a copy of the given sorted set, with the same ordering. */
  public TreeSet(SortedSet<E> elements) {
    this(elements.comparator());
    addAll(elements);
  }

  @Override
  public boolean add(E element) {
    return map.put(element, true) == null;
  }
}
