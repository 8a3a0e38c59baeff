// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Sorts set elements or map entries by their encoding, so that the output is deterministic. */
final class CanonicalItemSorter {
  private final CborWriter out;
  private final SortedMap<byte[], byte[]> sorted = new TreeMap<>(Arrays::compareUnsigned);
  private final boolean requiresOrder;

  /** Creates a sorter for the items of a set or map. */
  CanonicalItemSorter(CborWriter out, Object collection) {
    this.out = out;
    this.requiresOrder = out.requiresOrder && ElementOrder.isLinked(collection);
  }

  void add(Consumer<CborWriter> key, Consumer<CborWriter> value) {
    byte[] encodedKey = encoded(key);
    if (sorted.put(encodedKey, encoded(value)) != null) {
      throw new IllegalArgumentException("two set elements or map keys have the same encoding");
    }
    if (requiresOrder && !Arrays.equals(sorted.lastKey(), encodedKey)) {
      throw new IllegalArgumentException(
          "a linked map or set would lose its order in the snapshot. Declare the component as"
              + " SequencedMap or SequencedSet, or pass a sorted copy if the order does not"
              + " matter");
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
    sorted.forEach((key, value) -> {
      out.raw(key);
      out.raw(value);
    });
  }
}
