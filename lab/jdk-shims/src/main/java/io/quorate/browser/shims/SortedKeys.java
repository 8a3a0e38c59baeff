// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.util.AbstractSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/** A navigable view of the keys of a sorted map. */
class SortedKeys<E> extends AbstractSet<E> implements NavigableSet<E> {
  private final NavigableMap<E, ?> map;

  SortedKeys(NavigableMap<E, ?> map) {
    this.map = map;
  }

  private static <E> @Nullable E key(Map.@Nullable Entry<E, ?> entry) {
    return entry == null ? null : entry.getKey();
  }

  @Override
  public int size() {
    return map.size();
  }

  @Override
  public boolean contains(@Nullable Object key) {
    return map.containsKey(key);
  }

  @Override
  public boolean remove(@Nullable Object key) {
    boolean existed = map.containsKey(key);
    map.remove(key);
    return existed;
  }

  @Override
  public void clear() {
    map.clear();
  }

  @Override
  public Iterator<E> iterator() {
    Iterator<? extends Map.Entry<E, ?>> each = map.entrySet().iterator();
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return each.hasNext();
      }

      @Override
      public E next() {
        return each.next().getKey();
      }

      @Override
      public void remove() {
        each.remove();
      }
    };
  }

  @Override
  public Iterator<E> descendingIterator() {
    return descendingSet().iterator();
  }

  @Override
  public @Nullable Comparator<? super E> comparator() {
    return map.comparator();
  }

  @Override
  public E first() {
    return map.firstKey();
  }

  @Override
  public E last() {
    return map.lastKey();
  }

  @Override
  public @Nullable E lower(E key) {
    return map.lowerKey(key);
  }

  @Override
  public @Nullable E floor(E key) {
    return map.floorKey(key);
  }

  @Override
  public @Nullable E ceiling(E key) {
    return map.ceilingKey(key);
  }

  @Override
  public @Nullable E higher(E key) {
    return map.higherKey(key);
  }

  @Override
  public @Nullable E pollFirst() {
    return key(map.pollFirstEntry());
  }

  @Override
  public @Nullable E pollLast() {
    return key(map.pollLastEntry());
  }

  @Override
  public NavigableSet<E> descendingSet() {
    return new SortedKeys<>(map.descendingMap());
  }

  @Override
  public NavigableSet<E> subSet(E from, boolean withFrom, E to, boolean withTo) {
    return new SortedKeys<>(map.subMap(from, withFrom, to, withTo));
  }

  @Override
  public NavigableSet<E> headSet(E to, boolean withTo) {
    return new SortedKeys<>(map.headMap(to, withTo));
  }

  @Override
  public NavigableSet<E> tailSet(E from, boolean withFrom) {
    return new SortedKeys<>(map.tailMap(from, withFrom));
  }

  @Override
  public NavigableSet<E> subSet(E from, E to) {
    return subSet(from, true, to, false);
  }

  @Override
  public NavigableSet<E> headSet(E to) {
    return headSet(to, false);
  }

  @Override
  public NavigableSet<E> tailSet(E from) {
    return tailSet(from, true);
  }
}
