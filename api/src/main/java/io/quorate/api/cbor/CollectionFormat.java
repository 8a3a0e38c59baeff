// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.SequencedSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Encodes a collection as a CBOR array. */
final class CollectionFormat<C extends Collection<@Nullable Object>> extends CborFormat {
  private final CborFormat element;
  private final ElementOrder order;
  private final boolean nullable;
  private final Supplier<C> factory;
  private final UnaryOperator<C> finisher;

  /** The shared empty value, or null if decoded collections are modifiable. */
  private final @Nullable Object empty;

  CollectionFormat(
      CborFormat element,
      ElementOrder order,
      Supplier<C> factory,
      UnaryOperator<C> finisher,
      @Nullable Object empty) {
    this.element = element;
    this.order = order;
    this.nullable = order != ElementOrder.NATURAL && !(factory.get() instanceof ArrayDeque);
    this.factory = factory;
    this.finisher = finisher;
    this.empty = empty;
  }

  @Override
  void write(CborWriter out, Object value) {
    order.check(value);
    Collection<?> collection = (Collection<?>) value;
    if (order == ElementOrder.INSERTION) {
      out.enter();
      out.list(collection.size());
      for (Object each : collection) {
        if (each == null && !nullable) {
          throw new IllegalArgumentException("a Deque must not contain null");
        }
        element.writeOrNull(out, each);
      }
      out.leave();
      return;
    }
    CanonicalItemSorter items = new CanonicalItemSorter(out, value, element, null);
    for (Object each : collection) {
      items.add(each, null);
    }
    out.list(items.size());
    items.write();
  }

  @Override
  Object read(CborReader in) {
    int count = in.list();
    in.enter();
    C collection = factory.get();

    for (int i = 0; i < count; i++) {
      if (!collection.add(nullable ? element.readOrNull(in) : element.read(in))) {
        throw new IllegalArgumentException("duplicate set element");
      }
    }
    in.leave();
    if (in.keepsOrder && order == ElementOrder.NONE && collection instanceof SequencedSet<?> set) {
      return Collections.unmodifiableSequencedSet(set);
    }
    return finisher.apply(collection);
  }

  @Override
  Object defaultValue() {
    return empty == null ? factory.get() : empty;
  }

  @Override
  boolean isDefaultValue(@Nullable Object value) {
    return value instanceof Collection<?> collection
        && collection.isEmpty()
        && order.canRestore(value);
  }
}
