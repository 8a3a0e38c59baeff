// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.util.AbstractMap.SimpleEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Map entries in an array sorted by key. Keys are usually inserted in ascending order, so most
 * inserts append to the array.
 */
final class SortedEntries<K, V> {
  private final List<Map.Entry<K, V>> entries = new ArrayList<>();
  private final @Nullable Comparator<? super K> order;

  SortedEntries(@Nullable Comparator<? super K> order) {
    this.order = order;
  }

  @Nullable Comparator<? super K> order() {
    return order;
  }

  @SuppressWarnings("unchecked")
  int compare(K one, K other) {
    return order != null
        ? order.compare(one, other)
        : ((Comparable<? super K>) one).compareTo(other);
  }

  int size() {
    return entries.size();
  }

  Map.Entry<K, V> at(int index) {
    return entries.get(index);
  }

  /** Returns the index of the first key greater than (or optionally equal to) the given key. */
  int firstFrom(K key, boolean orEqual) {
    int from = 0;
    int to = entries.size();
    while (from < to) {
      int middle = (from + to) >>> 1;
      int compared = compare(entries.get(middle).getKey(), key);
      if (compared > 0 || (compared == 0 && orEqual)) {
        to = middle;
      } else {
        from = middle + 1;
      }
    }
    return from;
  }

  /** Returns the index of the key, or -1 if it is absent. */
  int find(K key) {
    int at = firstFrom(key, true);
    return at < entries.size() && compare(entries.get(at).getKey(), key) == 0 ? at : -1;
  }

  @Nullable V put(K key, V value) {
    Objects.requireNonNull(key);
    int at = firstFrom(key, true);
    if (at < entries.size() && compare(entries.get(at).getKey(), key) == 0) {
      return entries.get(at).setValue(value);
    }
    entries.add(at, new SimpleEntry<>(key, value));
    return null;
  }

  void remove(int from, int to) {
    if (to - from == 1) {
      entries.remove(from);
    } else {
      entries.subList(from, to).clear();
    }
  }
}
