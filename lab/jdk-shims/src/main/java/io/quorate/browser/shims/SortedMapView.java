// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An ascending or descending range of {@link SortedEntries}. It implements both the full map and
 * its views.
 */
class SortedMapView<K, V> extends AbstractMap<K, V> implements NavigableMap<K, V> {
  /** An endpoint of the range. A null bound means that the range is unbounded on that side. */
  record Bound<K>(K key, boolean inclusive) {}

  private final SortedEntries<K, V> entries;
  private final @Nullable Bound<K> low;
  private final @Nullable Bound<K> high;
  private final boolean descending;

  SortedMapView(
      SortedEntries<K, V> entries,
      @Nullable Bound<K> low,
      @Nullable Bound<K> high,
      boolean descending) {
    this.entries = entries;
    this.low = low;
    this.high = high;
    this.descending = descending;
  }

  private int startIndex() {
    return low == null ? 0 : entries.firstFrom(low.key(), low.inclusive());
  }

  private int endIndex() {
    int end = high == null ? entries.size() : entries.firstFrom(high.key(), !high.inclusive());
    return Math.max(startIndex(), end);
  }

  private boolean inRange(K key) {
    if (low != null) {
      int order = entries.compare(key, low.key());
      if (order < 0 || (order == 0 && !low.inclusive())) {
        return false;
      }
    }
    if (high != null) {
      int order = entries.compare(key, high.key());
      return order < 0 || (order == 0 && high.inclusive());
    }
    return true;
  }

  @SuppressWarnings("unchecked")
  private int find(@Nullable Object key) {
    if (key == null) {
      throw new NullPointerException();
    }
    return inRange((K) key) ? entries.find((K) key) : -1;
  }

  @Override
  public int size() {
    return endIndex() - startIndex();
  }

  @Override
  public @Nullable V get(@Nullable Object key) {
    int at = find(key);
    return at < 0 ? null : entries.at(at).getValue();
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return find(key) >= 0;
  }

  @Override
  public @Nullable V put(K key, V value) {
    if (!inRange(key)) {
      throw new IllegalArgumentException("key out of range");
    }
    return entries.put(key, value);
  }

  @Override
  public @Nullable V remove(@Nullable Object key) {
    int at = find(key);
    if (at < 0) {
      return null;
    }
    V value = entries.at(at).getValue();
    entries.remove(at, at + 1);
    return value;
  }

  @Override
  public void clear() {
    entries.remove(startIndex(), endIndex());
  }

  @Override
  public @Nullable Comparator<? super K> comparator() {
    Comparator<? super K> order = entries.order();
    if (!descending) {
      return order;
    }
    return (one, other) -> entries.compare(other, one);
  }

  /** Returns a copy of the entry at the index, or null if the index is outside this range. */
  private Map.@Nullable Entry<K, V> copyEntry(int at) {
    return at < startIndex() || at >= endIndex()
        ? null
        : new SimpleImmutableEntry<>(entries.at(at));
  }

  /** Returns the closest entry above or below the key, or null if there is none. */
  private Map.@Nullable Entry<K, V> closestEntry(K key, boolean above, boolean inclusive) {
    if (above) {
      return copyEntry(Math.max(startIndex(), entries.firstFrom(key, inclusive)));
    }
    return copyEntry(Math.min(endIndex(), entries.firstFrom(key, !inclusive)) - 1);
  }

  private static <K> @Nullable K key(Map.@Nullable Entry<K, ?> entry) {
    return entry == null ? null : entry.getKey();
  }

  private static <K> K requireKey(Map.@Nullable Entry<K, ?> entry) {
    if (entry == null) {
      throw new NoSuchElementException();
    }
    return entry.getKey();
  }

  @Override
  public Map.@Nullable Entry<K, V> firstEntry() {
    return copyEntry(descending ? endIndex() - 1 : startIndex());
  }

  @Override
  public Map.@Nullable Entry<K, V> lastEntry() {
    return copyEntry(descending ? startIndex() : endIndex() - 1);
  }

  @Override
  public Map.@Nullable Entry<K, V> pollFirstEntry() {
    Map.Entry<K, V> first = firstEntry();
    if (first != null) {
      remove(first.getKey());
    }
    return first;
  }

  @Override
  public Map.@Nullable Entry<K, V> pollLastEntry() {
    Map.Entry<K, V> last = lastEntry();
    if (last != null) {
      remove(last.getKey());
    }
    return last;
  }

  @Override
  public K firstKey() {
    return requireKey(firstEntry());
  }

  @Override
  public K lastKey() {
    return requireKey(lastEntry());
  }

  @Override
  public Map.@Nullable Entry<K, V> lowerEntry(K key) {
    return closestEntry(key, descending, false);
  }

  @Override
  public Map.@Nullable Entry<K, V> floorEntry(K key) {
    return closestEntry(key, descending, true);
  }

  @Override
  public Map.@Nullable Entry<K, V> ceilingEntry(K key) {
    return closestEntry(key, !descending, true);
  }

  @Override
  public Map.@Nullable Entry<K, V> higherEntry(K key) {
    return closestEntry(key, !descending, false);
  }

  @Override
  public @Nullable K lowerKey(K key) {
    return key(lowerEntry(key));
  }

  @Override
  public @Nullable K floorKey(K key) {
    return key(floorEntry(key));
  }

  @Override
  public @Nullable K ceilingKey(K key) {
    return key(ceilingEntry(key));
  }

  @Override
  public @Nullable K higherKey(K key) {
    return key(higherEntry(key));
  }

  private @Nullable Bound<K> higher(@Nullable Bound<K> one, @Nullable Bound<K> other) {
    if (one == null || other == null) {
      return one == null ? other : one;
    }
    int order = entries.compare(one.key(), other.key());
    return order > 0 || (order == 0 && !one.inclusive()) ? one : other;
  }

  private @Nullable Bound<K> lower(@Nullable Bound<K> one, @Nullable Bound<K> other) {
    if (one == null || other == null) {
      return one == null ? other : one;
    }
    int order = entries.compare(one.key(), other.key());
    return order < 0 || (order == 0 && !one.inclusive()) ? one : other;
  }

  private NavigableMap<K, V> subView(@Nullable Bound<K> first, @Nullable Bound<K> last) {
    return descending
        ? new SortedMapView<>(entries, higher(last, low), lower(first, high), true)
        : new SortedMapView<>(entries, higher(first, low), lower(last, high), false);
  }

  @Override
  public NavigableMap<K, V> subMap(K from, boolean withFrom, K to, boolean withTo) {
    if (entries.compare(from, to) * (descending ? -1 : 1) > 0) {
      throw new IllegalArgumentException("fromKey > toKey");
    }
    return subView(new Bound<>(from, withFrom), new Bound<>(to, withTo));
  }

  @Override
  public NavigableMap<K, V> headMap(K to, boolean withTo) {
    return subView(null, new Bound<>(to, withTo));
  }

  @Override
  public NavigableMap<K, V> tailMap(K from, boolean withFrom) {
    return subView(new Bound<>(from, withFrom), null);
  }

  @Override
  public NavigableMap<K, V> subMap(K from, K to) {
    return subMap(from, true, to, false);
  }

  @Override
  public NavigableMap<K, V> headMap(K to) {
    return headMap(to, false);
  }

  @Override
  public NavigableMap<K, V> tailMap(K from) {
    return tailMap(from, true);
  }

  @Override
  public NavigableMap<K, V> descendingMap() {
    return new SortedMapView<>(entries, low, high, !descending);
  }

  @Override
  public NavigableSet<K> navigableKeySet() {
    return new SortedKeys<>(this);
  }

  @Override
  public Set<K> keySet() {
    return navigableKeySet();
  }

  @Override
  public NavigableSet<K> descendingKeySet() {
    return descendingMap().navigableKeySet();
  }

  @Override
  public Set<Map.Entry<K, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public int size() {
        return SortedMapView.this.size();
      }

      @Override
      public void clear() {
        SortedMapView.this.clear();
      }

      @Override
      public Iterator<Map.Entry<K, V>> iterator() {
        return new EntryIterator();
      }
    };
  }

  private final class EntryIterator implements Iterator<Map.Entry<K, V>> {
    private int left = size();
    private int next = descending ? endIndex() - 1 : startIndex();
    private int last = -1;

    @Override
    public boolean hasNext() {
      return left > 0;
    }

    @Override
    public Map.Entry<K, V> next() {
      if (left == 0) {
        throw new NoSuchElementException();
      }
      left--;
      last = next;
      next += descending ? -1 : 1;
      return entries.at(last);
    }

    @Override
    public void remove() {
      if (last < 0) {
        throw new IllegalStateException();
      }
      entries.remove(last, last + 1);
      next -= descending ? 0 : 1;
      last = -1;
    }
  }
}
