// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sorts set elements or map entries by their encoding, so that the output is deterministic. In a
 * snapshot, a linked set or map keeps its order, so that a restored replica iterates like the rest.
 *
 * <p>For a stream, only a prefix of each key is held in encoded form, and the rest is encoded when
 * it is needed. An array holds everything anyway, so its items are encoded at once.
 */
final class CanonicalItemSorter {
  private static final int PREFIX_BYTES_MAX = 256;

  /** A set element or map entry. The value is already encoded unless the output is a stream. */
  private record Item(byte[] prefix, @Nullable Object key, @Nullable Object value) {}

  private final CborWriter out;
  private final CborFormat keys;
  private final @Nullable CborFormat values;
  private final boolean keepsOrder;
  private final List<Item> items = new ArrayList<>();

  /**
   * Creates a sorter for the items of a set or map.
   *
   * @param values null for a set
   */
  CanonicalItemSorter(
      CborWriter out, Object collection, CborFormat keys, @Nullable CborFormat values) {
    this.out = out;
    this.keys = keys;
    this.values = values;
    this.keepsOrder = out.keepsOrder && ElementOrder.isLinked(collection);
  }

  void add(@Nullable Object key, @Nullable Object value) {
    byte[] encoded = encode(keys, key);
    if (!out.isStreaming()) {
      items.add(new Item(encoded, key, values == null ? null : encode(values, value)));
    } else if (encoded.length > PREFIX_BYTES_MAX) {
      items.add(new Item(Arrays.copyOf(encoded, PREFIX_BYTES_MAX), key, value));
    } else {
      items.add(new Item(encoded, key, value));
    }
  }

  int size() {
    return items.size();
  }

  void write() {
    List<Item> sorted = keepsOrder ? new ArrayList<>(items) : items;
    sorted.sort(this::compare);
    for (int i = 1; i < sorted.size(); i++) {
      if (compare(sorted.get(i - 1), sorted.get(i)) == 0) {
        throw new IllegalArgumentException("two set elements or map keys have the same encoding");
      }
    }
    for (Item item : items) {
      out.raw(wholeKey(item));
      if (values != null && out.isStreaming()) {
        out.enter();
        values.writeOrNull(out, item.value());
        out.leave();
      } else if (item.value() instanceof byte[] encoded) {
        out.raw(encoded);
      }
    }
  }

  private int compare(Item first, Item second) {
    int order = Arrays.compareUnsigned(first.prefix(), second.prefix());
    return order != 0 ? order : Arrays.compareUnsigned(wholeKey(first), wholeKey(second));
  }

  private byte[] wholeKey(Item item) {
    boolean truncated = out.isStreaming() && item.prefix().length == PREFIX_BYTES_MAX;
    return truncated ? encode(keys, item.key()) : item.prefix();
  }

  private byte[] encode(CborFormat format, @Nullable Object value) {
    CborWriter own = out.nestedWriter();
    format.writeOrNull(own, value);
    return own.toByteArray();
  }
}
