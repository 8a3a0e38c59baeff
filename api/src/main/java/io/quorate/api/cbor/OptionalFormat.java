// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Encodes an optional as its value, or as null if it is empty. */
final class OptionalFormat extends CborFormat {
  private final CborFormat value;

  OptionalFormat(CborFormat value) {
    if (value instanceof OptionalFormat) {
      throw new IllegalArgumentException("nested Optional types are not supported");
    }
    this.value = value;
  }

  @Override
  void write(CborWriter out, Object optional) {
    value.writeOrNull(out, ((Optional<?>) optional).orElse(null));
  }

  @Override
  void writeOrNull(CborWriter out, @Nullable Object optional) {
    if (optional == null) {
      throw new IllegalArgumentException("an Optional must not be null. Use Optional.empty()");
    }
    write(out, optional);
  }

  @Override
  Object read(CborReader in) {
    return Optional.of(value.read(in));
  }

  @Override
  Object readOrNull(CborReader in) {
    return in.tryReadNull() ? Optional.empty() : read(in);
  }

  @Override
  Object defaultValue() {
    return Optional.empty();
  }
}
