// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Sorts set elements or map entries by their encoding, so that the output is deterministic. */
final class CanonicalItemSorter {
  private final CborWriter out;
  private final Map<byte[], byte[]> sorted = new TreeMap<>(Arrays::compareUnsigned);

  CanonicalItemSorter(CborWriter out) {
    this.out = out;
  }

  void add(Consumer<CborWriter> key, Consumer<CborWriter> value) {
    if (sorted.put(encoded(key), encoded(value)) != null) {
      throw new IllegalArgumentException("two set elements or map keys have the same encoding");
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
