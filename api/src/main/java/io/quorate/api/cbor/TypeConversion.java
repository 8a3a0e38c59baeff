// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Encodes a type by converting it to and from a supported type, its representation. */
public record TypeConversion<T, R>(
    Class<T> type,
    Class<R> representation,
    Function<? super T, ? extends R> to,
    Function<? super R, ? extends T> from) {

  CborFormat format(CborFormat inner) {
    return new CborFormat() {
      @Override
      void write(CborWriter out, Object value) {
        inner.write(out, checkResult(to.apply(type.cast(value))));
      }

      @Override
      @SuppressWarnings("unchecked") // Class.cast would fail for a primitive representation.
      Object read(CborReader in) {
        R value = (R) inner.read(in);
        try {
          return checkResult(from.apply(value));
        } catch (RuntimeException e) {
          throw new IllegalArgumentException("invalid " + type.getSimpleName() + ": " + e, e);
        }
      }
    };
  }

  private Object checkResult(@Nullable Object converted) {
    if (converted == null) {
      throw new IllegalArgumentException(
          "the conversion of " + type.getSimpleName() + " returned null");
    }
    return converted;
  }
}
