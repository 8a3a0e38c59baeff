// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** How the values of one type are written. */
abstract class Format {

  /** Writes a value. */
  abstract void write(CborWriter out, Object value);

  /** Reads what {@link #write} wrote; throws {@link IllegalArgumentException} on anything else. */
  abstract Object read(CborReader in);

  void writeOrNull(CborWriter out, @Nullable Object value) {
    if (value == null) {
      out.nothing();
    } else {
      write(out, value);
    }
  }

  @Nullable Object readOrNull(CborReader in) {
    return in.nothing() ? null : read(in);
  }

  /** What a component of this type is in bytes that do not have it. */
  @Nullable Object absent() {
    return null;
  }

  final boolean isAbsent(@Nullable Object value) {
    return Objects.equals(value, absent());
  }
}
