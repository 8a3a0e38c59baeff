// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Encodes a map sorted by encoded key, regardless of its iteration order. */
final class MapFormat extends CborFormat {
  private final CborFormat key;
  private final CborFormat value;

  MapFormat(CborFormat key, CborFormat value) {
    this.key = key;
    this.value = value;
  }

  @Override
  void write(CborWriter out, Object map) {
    CanonicalItemSorter items = new CanonicalItemSorter(out);
    ((Map<?, ?>) map)
        .forEach((eachKey, eachValue) ->
            items.add(
                item -> key.writeOrNull(item, eachKey),
                item -> value.writeOrNull(item, eachValue)));
    out.map(items.size());
    items.write();
  }

  @Override
  Object read(CborReader in) {
    int count = in.map();
    in.enter();
    Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>(CborReader.capacity(count));
    for (int i = 0; i < count; i++) {
      Object eachKey = key.readOrNull(in);
      if (map.containsKey(eachKey)) {
        throw new IllegalArgumentException("duplicate map key");
      }
      map.put(eachKey, value.readOrNull(in));
    }
    in.leave();
    return Collections.unmodifiableMap(map);
  }

  @Override
  Object defaultValue() {
    return Map.of();
  }
}
