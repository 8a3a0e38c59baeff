// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** A sorted map; views of the compiler's own forget their bounds when something is removed. */
public final class TreeMap<K, V> extends SortedRange<K, V> {
  /** An empty one in the natural order. */
  public TreeMap() {
    this((Comparator<? super K>) null);
  }

  /** An empty one in this order. */
  public TreeMap(@Nullable Comparator<? super K> order) {
    super(new SortedEntries<>(order), null, null, false);
  }

  /** With these entries, in the natural order. */
  public TreeMap(Map<? extends K, ? extends V> entries) {
    this();
    putAll(entries);
  }

  /** With these entries, in their order. */
  public TreeMap(SortedMap<K, ? extends V> entries) {
    this(entries.comparator());
    putAll(entries);
  }
}
