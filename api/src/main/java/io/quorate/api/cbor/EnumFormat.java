// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.util.Map;
import java.util.TreeMap;

/** Encodes an enum constant as its name. */
final class EnumFormat extends CborFormat {
  private final Map<String, Object> constants = new TreeMap<>();

  EnumFormat(Class<?> type) {
    for (Object constant : type.getEnumConstants()) {
      constants.put(((Enum<?>) constant).name(), constant);
    }
  }

  @Override
  void write(CborWriter out, Object value) {
    out.text(((Enum<?>) value).name());
  }

  @Override
  Object read(CborReader in) {
    String name = in.text();
    Object constant = constants.get(name);
    if (constant == null) {
      throw new IllegalArgumentException(
          "unknown enum constant \""
              + name
              + "\"; expected one of "
              + String.join(", ", constants.keySet()));
    }
    return constant;
  }
}
