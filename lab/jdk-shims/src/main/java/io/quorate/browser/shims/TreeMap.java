// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** A sorted map. It replaces TeaVM's version, whose views ignore their bounds on removal. */
public final class TreeMap<K, V> extends SortedMapView<K, V> {
  /** Creates an empty map with natural ordering. */
  public TreeMap() {
    this((Comparator<? super K>) null);
  }

  /** Creates an empty map with the given comparator. */
  public TreeMap(@Nullable Comparator<? super K> order) {
    super(new SortedEntries<>(order), null, null, false);
  }

  /** Creates a copy of the given map, with natural ordering. */
  public TreeMap(Map<? extends K, ? extends V> entries) {
    this();
    putAll(entries);
  }

  /** Creates a copy of the given sorted map, with the same ordering. */
  public TreeMap(SortedMap<K, ? extends V> entries) {
    this(entries.comparator());
    putAll(entries);
  }
}
