// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes a list as a CBOR array. */
final class ListFormat extends CborFormat {
  private final CborFormat element;

  ListFormat(CborFormat element) {
    this.element = element;
  }

  @Override
  void write(CborWriter out, Object value) {
    List<?> list = (List<?>) value;
    out.enter();
    out.list(list.size());
    for (Object each : list) {
      element.writeOrNull(out, each);
    }
    out.leave();
  }

  @Override
  Object read(CborReader in) {
    int count = in.list();
    in.enter();
    List<@Nullable Object> list = new ArrayList<>(CborReader.capacity(count));
    for (int i = 0; i < count; i++) {
      list.add(element.readOrNull(in));
    }
    in.leave();
    return Collections.unmodifiableList(list);
  }

  @Override
  Object defaultValue() {
    return List.of();
  }
}
