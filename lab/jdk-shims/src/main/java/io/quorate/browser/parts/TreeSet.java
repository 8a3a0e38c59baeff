// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

import java.util.Collection;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** A sorted set; the compiler's own takes no notice of which ends belong to a view. */
public final class TreeSet<E> extends SortedKeys<E> {
  private final NavigableMap<E, Boolean> map;

  private TreeSet(NavigableMap<E, Boolean> map) {
    super(map);
    this.map = map;
  }

  /** An empty one in the natural order. */
  public TreeSet() {
    this(new TreeMap<>());
  }

  /** An empty one in this order. */
  public TreeSet(@Nullable Comparator<? super E> order) {
    this(new TreeMap<>(order));
  }

  /** With these elements, in the natural order. */
  public TreeSet(Collection<? extends E> elements) {
    this();
    addAll(elements);
  }

  /** With these elements, in their order. */
  public TreeSet(SortedSet<E> elements) {
    this(elements.comparator());
    addAll(elements);
  }

  @Override
  public boolean add(E element) {
    return map.put(element, true) == null;
  }
}
