// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Encodes a value of a sealed interface as the record's simple name and its components. */
final class SealedInterfaceFormat extends CborFormat {
  private record Subtype(String name, RecordFormat format) {}

  private final Class<?> type;
  private final Map<Class<?>, Subtype> byClass = new HashMap<>();
  private final Map<String, Subtype> byName = new TreeMap<>();

  SealedInterfaceFormat(Class<?> type) {
    this.type = type;
  }

  void add(Class<?> record, RecordFormat format) {
    Subtype kind = new Subtype(record.getSimpleName(), format);
    if (byName.put(kind.name, kind) != null) {
      throw new IllegalArgumentException(
          "two subtypes of " + type.getSimpleName() + " have the name " + kind.name);
    }
    byClass.put(record, kind);
  }

  @Override
  void write(CborWriter out, Object value) {
    Subtype kind = byClass.get(value.getClass());
    if (kind == null) {
      throw new IllegalArgumentException(value.getClass() + " is not a subtype of " + type);
    }
    kind.format.write(out, kind.name, value);
  }

  @Override
  Object read(CborReader in) {
    int count = in.list();
    if (count == 0) {
      throw new IllegalArgumentException("the name of the subtype is missing");
    }
    String name = in.text();
    Subtype kind = byName.get(name);
    if (kind == null) {
      throw new IllegalArgumentException(
          "unknown subtype \""
              + name
              + "\"; expected one of "
              + String.join(", ", byName.keySet()));
    }
    return kind.format.read(in, count - 1);
  }
}
