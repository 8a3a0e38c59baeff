// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Chooses the format of a collection or map from its declared type. */
final class CollectionFormats {
  private CollectionFormats() {}

  /**
   * Returns the format, or null if the type is not a supported collection or map.
   *
   * @param argument returns the format of a type argument
   */
  @SuppressWarnings({"unchecked", "rawtypes"}) // The element types are known only at run time.
  static @Nullable CborFormat of(ResolvedType use, IntFunction<CborFormat> argument) {
    if (!use.type().getPackageName().equals("java.util")) {
      return null;
    }
    return switch (use.type().getSimpleName()) {
      case "List" ->
          new CollectionFormat<List<@Nullable Object>>(
              argument.apply(0),
              ElementOrder.INSERTION,
              ArrayList::new,
              list -> Collections.<@Nullable Object>unmodifiableList(list),
              List.of());
      case "Set" ->
          new CollectionFormat<Set<@Nullable Object>>(
              argument.apply(0),
              ElementOrder.NONE,
              LinkedHashSet::new,
              set -> Collections.<@Nullable Object>unmodifiableSet(set),
              Set.of());
      case "SequencedCollection", "ArrayList" ->
          modifiable(argument.apply(0), ElementOrder.INSERTION, ArrayList::new);
      case "Deque", "ArrayDeque" ->
          modifiable(argument.apply(0), ElementOrder.INSERTION, ArrayDeque::new);
      case "SequencedSet", "LinkedHashSet" ->
          modifiable(argument.apply(0), ElementOrder.INSERTION, LinkedHashSet::new);
      case "SortedSet", "NavigableSet", "TreeSet" ->
          modifiable(argument.apply(0), naturalOrder(use), TreeSet::new);
      case "EnumSet" ->
          modifiable(
              argument.apply(0), ElementOrder.NATURAL, () -> EnumSet.noneOf((Class) keyType(use)));
      case "Map" ->
          new MapFormat(
              argument.apply(0), argument.apply(1), ElementOrder.NONE, LinkedHashMap::new);
      case "SequencedMap", "LinkedHashMap" ->
          new MapFormat(
              argument.apply(0), argument.apply(1), ElementOrder.INSERTION, LinkedHashMap::new);
      case "SortedMap", "NavigableMap", "TreeMap" ->
          new MapFormat(argument.apply(0), argument.apply(1), naturalOrder(use), TreeMap::new);
      case "EnumMap" ->
          new MapFormat(
              argument.apply(0),
              argument.apply(1),
              ElementOrder.NATURAL,
              () -> new EnumMap(keyType(use)));
      default -> null;
    };
  }

  private static CborFormat modifiable(
      CborFormat element, ElementOrder order, Supplier<Collection<@Nullable Object>> factory) {
    return new CollectionFormat<>(element, order, factory, UnaryOperator.identity(), null);
  }

  private static Class<?> keyType(ResolvedType use) {
    return use.arguments().getFirst().type();
  }

  private static ElementOrder naturalOrder(ResolvedType use) {
    if (!Comparable.class.isAssignableFrom(keyType(use))) {
      throw new IllegalArgumentException(
          use
              + " has no natural order. Implement Comparable, or declare it as SequencedSet or"
              + " SequencedMap");
    }
    return ElementOrder.NATURAL;
  }
}
