// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Builds the format of a type and, recursively, of its components. */
final class Formats {
  private static final String CHOICE =
      "components may be primitives, String, byte[], enums, BigInteger, BigDecimal, UUID, Instant,"
          + " Duration, LocalDate, Optional, List, Set, Map, records, and sealed interfaces of"
          + " records";

  private final Map<TypeUse, Format> made = new HashMap<>();

  Format of(TypeUse use) {
    Format known = made.get(use);
    if (known != null) {
      return known;
    }
    Class<?> type = use.type();
    Format scalar = Scalars.of(type);
    if (scalar != null) {
      return scalar;
    }
    if (type.isEnum()) {
      return new EnumFormat(type);
    }
    if (type.isRecord()) {
      return record(use);
    }
    if (type.isInterface() && type.isSealed()) {
      return sealed(use);
    }
    if (type.equals(Optional.class)) {
      return new OptionalFormat(argument(use, 0));
    }
    if (type.equals(List.class)) {
      return new ListFormat(argument(use, 0));
    }
    if (type.equals(Set.class)) {
      return new SetFormat(argument(use, 0));
    }
    if (type.equals(Map.class)) {
      return new MapFormat(argument(use, 0), argument(use, 1));
    }
    throw new IllegalArgumentException("unsupported type " + use + "; " + CHOICE);
  }

  private Format argument(TypeUse use, int which) {
    if (use.arguments().isEmpty()) {
      throw new IllegalArgumentException(
          "raw type " + use + " is not supported. Add its type arguments");
    }
    return of(use.arguments().get(which));
  }

  private RecordFormat record(TypeUse use) {
    RecordFormat format = new RecordFormat(use.type());
    made.put(use, format); // register first, because the type may be recursive
    List<RecordFormat.Part> parts = new ArrayList<>();
    for (RecordComponent component : use.type().getRecordComponents()) {
      String place = use.type().getSimpleName() + "." + component.getName();
      try {
        Format part = of(TypeUse.of(component.getGenericType(), use.variables()));
        parts.add(new RecordFormat.Part(place, RecordFormat.accessor(component), part));
      } catch (Misplaced e) {
        throw e;
      } catch (IllegalArgumentException e) {
        throw new Misplaced(place, e);
      }
    }
    format.consistsOf(parts);
    return format;
  }

  private Format sealed(TypeUse use) {
    SealedFormat format = new SealedFormat(use.type());
    made.put(use, format);
    for (Class<?> kind : kinds(use.type())) {
      if (!kind.isRecord() || kind.getTypeParameters().length > 0) {
        throw new IllegalArgumentException(
            kind.getSimpleName()
                + ", a subtype of "
                + use
                + ", must be a record without type parameters");
      }
      format.add(kind, (RecordFormat) of(TypeUse.of(kind)));
    }
    return format;
  }

  private static Set<Class<?>> kinds(Class<?> sealed) {
    Set<Class<?>> kinds = new LinkedHashSet<>();
    for (Class<?> kind : sealed.getPermittedSubclasses()) {
      if (kind.isInterface() && kind.isSealed()) {
        kinds.addAll(kinds(kind));
      } else {
        kinds.add(kind);
      }
    }
    return kinds;
  }
}
