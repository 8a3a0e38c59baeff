// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.kv;

import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map that provides immutable views without copying its contents.
 *
 * <p>While a view is open, the base map is not modified and changes go to an overlay. After the
 * last view is closed, each write merges a few overlay entries into the base, which spreads the
 * cost. Creating a view takes time proportional to the size of the overlay, which is usually empty.
 * Lookups search both trees until the overlay is merged.
 *
 * <p>A single thread reads and writes the map. Each view may be read by another thread.
 *
 * @param <V> the type of the values, which must be immutable
 */
final class FreezableMap<V> {
  private static final int MOVED_WITH_EACH_CHANGE = 8;

  private final TreeMap<String, V> base = new TreeMap<>();

  /** The overlay. An empty value marks a removed key. */
  private final TreeMap<String, Optional<V>> overlay = new TreeMap<>();

  private final AtomicInteger openViews = new AtomicInteger();
  private int size;

  int size() {
    return size;
  }

  @Nullable V get(String key) {
    Optional<V> changed = overlay.get(key);
    return changed != null ? changed.orElse(null) : base.get(key);
  }

  /** Sets a key, or removes it if the value is null. Returns the previous value. */
  @Nullable V set(String key, @Nullable V value) {
    V previous = get(key);
    size += (value == null ? 0 : 1) - (previous == null ? 0 : 1);
    if (openViews.get() > 0) {
      overlay.put(key, Optional.ofNullable(value));
    } else {
      mergeOverlay();
      overlay.remove(key);
      setBase(key, value);
    }
    return previous;
  }

  /** Returns the entries from key {@code first} on, in ascending order. */
  Iterator<Map.Entry<String, V>> from(String first) {
    return new MergingIterator<>(base.tailMap(first, true), overlay.tailMap(first, true));
  }

  /** Returns a view of the current contents. The caller must close it. */
  View<V> view() {
    openViews.incrementAndGet();
    return new View<>(base, new TreeMap<>(overlay), openViews);
  }

  private void mergeOverlay() {
    for (int moved = 0; moved < MOVED_WITH_EACH_CHANGE; moved++) {
      Map.Entry<String, Optional<V>> change = overlay.pollFirstEntry();
      if (change == null) {
        return;
      }
      setBase(change.getKey(), change.getValue().orElse(null));
    }
  }

  private void setBase(String key, @Nullable V value) {
    if (value == null) {
      base.remove(key);
    } else {
      base.put(key, value);
    }
  }

  /** A point-in-time view of the map. */
  static final class View<V> implements AutoCloseable {
    private final NavigableMap<String, V> base;
    private final NavigableMap<String, Optional<V>> overlay;
    private final AtomicInteger openViews;

    View(
        NavigableMap<String, V> base,
        NavigableMap<String, Optional<V>> overlay,
        AtomicInteger openViews) {
      this.base = base;
      this.overlay = overlay;
      this.openViews = openViews;
    }

    /** Returns all entries in ascending order. */
    Iterator<Map.Entry<String, V>> entries() {
      return new MergingIterator<>(base, overlay);
    }

    /**
     * Releases this view. The base map can be modified again once all views are closed. Must be
     * called exactly once.
     */
    @Override
    public void close() {
      openViews.decrementAndGet();
    }
  }

  /** Iterates over the base and the overlay, merged in ascending order. */
  private static final class MergingIterator<V> implements Iterator<Map.Entry<String, V>> {
    private final Iterator<Map.Entry<String, V>> lower;
    private final Iterator<Map.Entry<String, Optional<V>>> upper;
    private Map.@Nullable Entry<String, V> nextLower;
    private Map.@Nullable Entry<String, Optional<V>> nextUpper;
    private Map.@Nullable Entry<String, V> next;

    MergingIterator(NavigableMap<String, V> base, NavigableMap<String, Optional<V>> overlay) {
      lower = base.entrySet().iterator();
      upper = overlay.entrySet().iterator();
      nextLower = lower.hasNext() ? lower.next() : null;
      nextUpper = upper.hasNext() ? upper.next() : null;
      next = advance();
    }

    @Override
    public boolean hasNext() {
      return next != null;
    }

    @Override
    public Map.Entry<String, V> next() {
      Map.Entry<String, V> result = next;
      if (result == null) {
        throw new NoSuchElementException();
      }
      next = advance();
      return result;
    }

    private Map.@Nullable Entry<String, V> advance() {
      while (nextUpper != null || nextLower != null) {
        Map.Entry<String, V> low = nextLower;
        Map.Entry<String, Optional<V>> up = nextUpper;
        int order = order(low, up);
        if (order <= 0) {
          nextLower = lower.hasNext() ? lower.next() : null;
        }
        if (order >= 0) {
          nextUpper = upper.hasNext() ? upper.next() : null;
        }
        if (order < 0) {
          return low;
        }
        if (up != null && up.getValue().isPresent()) {
          return Map.entry(up.getKey(), up.getValue().get());
        }
      }
      return null;
    }

    private static int order(
        Map.@Nullable Entry<String, ?> low, Map.@Nullable Entry<String, ?> up) {
      if (low == null) {
        return 1;
      }
      return up == null ? -1 : low.getKey().compareTo(up.getKey());
    }
  }
}
