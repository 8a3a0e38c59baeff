// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.util.Collections;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Encodes a map as a CBOR map. */
final class MapFormat extends CborFormat {
  private final CborFormat key;
  private final CborFormat value;
  private final ElementOrder order;
  private final Supplier<Map<@Nullable Object, @Nullable Object>> factory;

  MapFormat(
      CborFormat key,
      CborFormat value,
      ElementOrder order,
      Supplier<Map<@Nullable Object, @Nullable Object>> factory) {
    this.key = key;
    this.value = value;
    this.order = order;
    this.factory = factory;
  }

  @Override
  void write(CborWriter out, Object map) {
    order.check(map);
    if (order == ElementOrder.INSERTION) {
      writeInOrder(out, (Map<?, ?>) map);
      return;
    }
    CanonicalItemSorter items = new CanonicalItemSorter(out, map, key, value);
    ((Map<?, ?>) map).forEach(items::add);
    out.map(items.size());
    items.write();
  }

  private void writeInOrder(CborWriter out, Map<?, ?> map) {
    out.enter();
    out.map(map.size());
    map.forEach((eachKey, eachValue) -> {
      key.writeOrNull(out, eachKey);
      value.writeOrNull(out, eachValue);
    });
    out.leave();
  }

  @Override
  Object read(CborReader in) {
    int count = in.map();
    in.enter();
    Map<@Nullable Object, @Nullable Object> map = factory.get();
    for (int i = 0; i < count; i++) {
      Object eachKey = order == ElementOrder.NATURAL ? key.read(in) : key.readOrNull(in);
      if (map.containsKey(eachKey)) {
        throw new IllegalArgumentException("duplicate map key");
      }
      map.put(eachKey, value.readOrNull(in));
    }
    in.leave();
    if (order != ElementOrder.NONE) {
      return map;
    }
    return in.keepsOrder && map instanceof SequencedMap<?, ?> linked
        ? Collections.unmodifiableSequencedMap(linked)
        : Collections.unmodifiableMap(map);
  }

  @Override
  Object defaultValue() {
    return order == ElementOrder.NONE ? Map.of() : factory.get();
  }

  @Override
  boolean isDefaultValue(@Nullable Object value) {
    return value instanceof Map<?, ?> map && map.isEmpty() && order.canRestore(map);
  }
}
