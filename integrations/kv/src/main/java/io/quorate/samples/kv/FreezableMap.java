// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.kv;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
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
  private static final class MergingIterator<V> extends AbstractIterator<Map.Entry<String, V>> {
    private final PeekingIterator<Map.Entry<String, V>> lower;
    private final PeekingIterator<Map.Entry<String, Optional<V>>> upper;

    MergingIterator(NavigableMap<String, V> base, NavigableMap<String, Optional<V>> overlay) {
      lower = Iterators.peekingIterator(base.entrySet().iterator());
      upper = Iterators.peekingIterator(overlay.entrySet().iterator());
    }

    @Override
    protected Map.@Nullable Entry<String, V> computeNext() {
      while (upper.hasNext()) {
        int order = lower.hasNext() ? lower.peek().getKey().compareTo(upper.peek().getKey()) : 1;
        if (order < 0) {
          return lower.next();
        }
        if (order == 0) {
          lower.next(); // The overlay replaces or removes this entry.
        }
        Map.Entry<String, Optional<V>> change = upper.next();
        if (change.getValue().isPresent()) {
          return Map.entry(change.getKey(), change.getValue().get());
        }
      }
      return lower.hasNext() ? lower.next() : endOfData();
    }
  }
}
