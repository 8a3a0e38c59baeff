// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Encodes a set as a list sorted by encoded element, regardless of its iteration order. */
final class SetFormat extends CborFormat {
  private final CborFormat element;

  SetFormat(CborFormat element) {
    this.element = element;
  }

  @Override
  void write(CborWriter out, Object value) {
    CanonicalItemSorter items = new CanonicalItemSorter(out);
    for (Object each : (Set<?>) value) {
      items.add(item -> element.writeOrNull(item, each), item -> {});
    }
    out.list(items.size());
    items.write();
  }

  @Override
  Object read(CborReader in) {
    int count = in.list();
    in.enter();
    Set<@Nullable Object> set = new LinkedHashSet<>(CborReader.capacity(count));
    for (int i = 0; i < count; i++) {
      if (!set.add(element.readOrNull(in))) {
        throw new IllegalArgumentException("duplicate set element");
      }
    }
    in.leave();
    return Collections.unmodifiableSet(set);
  }

  @Override
  Object defaultValue() {
    return Set.of();
  }
}
