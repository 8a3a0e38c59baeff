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
final class FormatFactory {
  private static final String SUPPORTED_TYPES =
      "components may be primitives, String, byte[], enums, BigInteger, BigDecimal, UUID, Instant,"
          + " Duration, LocalDate, Optional, List, Set, Map, records, and sealed interfaces of"
          + " records";

  private final Map<ResolvedType, CborFormat> cache = new HashMap<>();

  private final Map<Class<?>, TypeConversion<?, ?>> conversions;

  FormatFactory(Map<Class<?>, TypeConversion<?, ?>> conversions) {
    this.conversions = conversions;
  }

  CborFormat of(ResolvedType use) {
    TypeConversion<?, ?> conversion = conversions.get(use.type());
    return conversion == null
        ? builtIn(use)
        : conversion.format(builtIn(ResolvedType.of(conversion.representation())));
  }

  private CborFormat builtIn(ResolvedType use) {
    CborFormat known = cache.get(use);
    if (known != null) {
      return known;
    }
    Class<?> type = use.type();
    CborFormat scalar = ScalarFormats.of(type);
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
    Class<?> element = type.getComponentType();
    if (element != null && element.isPrimitive()) {
      return new ArrayFormat(element, of(ResolvedType.of(element)));
    }
    CborFormat collection = CollectionFormats.of(use, which -> argument(use, which));
    CborFormat format = collection == null ? ProtobufFormat.of(type) : collection;
    if (format == null) {
      // The released message can enter replicated state, so newer advice goes into the cause.
      throw new IllegalArgumentException(
          "unsupported type " + use + "; " + SUPPORTED_TYPES,
          new IllegalArgumentException(
              "docs/codec.md lists more types. Add others to a CodecRegistry"));
    }
    return format;
  }

  private CborFormat argument(ResolvedType use, int which) {
    if (use.arguments().isEmpty()) {
      throw new IllegalArgumentException(
          "raw type " + use + " is not supported. Add its type arguments");
    }
    return of(use.arguments().get(which));
  }

  private RecordFormat record(ResolvedType use) {
    RecordFormat format = new RecordFormat(use.type());
    cache.put(use, format); // Register the format first, because the type may be recursive.
    List<RecordFormat.Component> parts = new ArrayList<>();
    for (RecordComponent component : use.type().getRecordComponents()) {
      String path = use.type().getSimpleName() + "." + component.getName();
      try {
        CborFormat part = of(ResolvedType.of(component.getGenericType(), use.variables()));
        parts.add(new RecordFormat.Component(path, RecordFormat.accessor(component), part));
      } catch (RecordComponentException e) {
        throw e;
      } catch (IllegalArgumentException e) {
        throw new RecordComponentException(path, e);
      }
    }
    format.setComponents(parts);
    return format;
  }

  private CborFormat sealed(ResolvedType use) {
    SealedInterfaceFormat format = new SealedInterfaceFormat(use.type());
    cache.put(use, format);
    for (Class<?> kind : subtypes(use.type())) {
      if (!kind.isRecord() || kind.getTypeParameters().length > 0) {
        throw new IllegalArgumentException(
            kind.getSimpleName()
                + ", a subtype of "
                + use
                + ", must be a record without type parameters");
      }
      if (!(of(ResolvedType.of(kind)) instanceof RecordFormat subtype)) {
        throw new IllegalArgumentException(
            kind.getSimpleName() + " is a subtype of " + use + ". Register " + use + " instead");
      }
      format.add(kind, subtype);
    }
    return format;
  }

  static Set<Class<?>> subtypes(Class<?> sealed) {
    Set<Class<?>> subtypes = new LinkedHashSet<>();
    for (Class<?> kind : sealed.getPermittedSubclasses()) {
      if (kind.isInterface() && kind.isSealed()) {
        subtypes.addAll(subtypes(kind));
      } else {
        subtypes.add(kind);
      }
    }
    return subtypes;
  }
}
