// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The CBOR encoding of one type. */
abstract class CborFormat {

  abstract void write(CborWriter out, Object value);

  /**
   * Reads a value written by {@link #write}. Throws {@link IllegalArgumentException} if the input
   * is malformed.
   */
  abstract Object read(CborReader in);

  void writeOrNull(CborWriter out, @Nullable Object value) {
    if (value == null) {
      out.writeNull();
    } else {
      write(out, value);
    }
  }

  @Nullable Object readOrNull(CborReader in) {
    return in.tryReadNull() ? null : read(in);
  }

  /** Returns the default value for a record component that is missing from the input. */
  @Nullable Object defaultValue() {
    return null;
  }

  boolean isDefaultValue(@Nullable Object value) {
    return Objects.equals(value, defaultValue());
  }
}
