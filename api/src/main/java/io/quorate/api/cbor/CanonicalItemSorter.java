// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sorts set elements or map entries by their encoding, so that the output is deterministic. In a
 * snapshot, a linked set or map keeps its order, so that a restored replica iterates like the rest.
 */
final class CanonicalItemSorter {
  private final CborWriter out;
  private final Map<byte[], byte[]> sorted = new TreeMap<>(Arrays::compareUnsigned);

  /** The keys and values in iteration order, or null if that order is not kept. */
  private final @Nullable List<byte[]> linked;

  /** Creates a sorter for the items of a set or map. */
  CanonicalItemSorter(CborWriter out, Object collection) {
    this.out = out;
    this.linked = out.keepsOrder && ElementOrder.isLinked(collection) ? new ArrayList<>() : null;
  }

  void add(Consumer<CborWriter> key, Consumer<CborWriter> value) {
    byte[] encodedKey = encoded(key);
    byte[] encodedValue = encoded(value);
    if (sorted.put(encodedKey, encodedValue) != null) {
      throw new IllegalArgumentException("two set elements or map keys have the same encoding");
    }
    if (linked != null) {
      linked.add(encodedKey);
      linked.add(encodedValue);
    }
  }

  private byte[] encoded(Consumer<CborWriter> item) {
    CborWriter own = out.nestedWriter();
    item.accept(own);
    return own.toByteArray();
  }

  int size() {
    return sorted.size();
  }

  void write() {
    if (linked != null) {
      linked.forEach(out::raw);
      return;
    }
    sorted.forEach((key, value) -> {
      out.raw(key);
      out.raw(value);
    });
  }
}
