// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the values of one type. A lenient mapper skips unknown record components.
 *
 * @param <T> the type
 */
public class CborMapper<T> {
  private final ResolvedType type;
  private final CborFormat format;
  private final boolean lenient;

  protected CborMapper(ResolvedType type, boolean lenient) {
    this(type, lenient, Map.of());
  }

  protected CborMapper(
      ResolvedType type, boolean lenient, Map<Class<?>, TypeConversion<?, ?>> conversions) {
    this.type = type;
    this.format = new FormatFactory(conversions).of(type);
    this.lenient = lenient;
  }

  /** Encodes a value. Equal values in the same order produce identical bytes. */
  public byte[] encode(T value) {
    CborWriter out = new CborWriter();
    format.writeOrNull(out, value);
    return out.toByteArray();
  }

  /** Decodes a value, or throws {@link IllegalArgumentException}. */
  @SuppressWarnings({"unchecked", "NullAway"}) // Returns null only if null was encoded.
  public T decode(byte[] bytes) {
    CborReader in = new CborReader(bytes, lenient);
    @Nullable Object value;
    try {
      value = format.readOrNull(in);
      in.end();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("cannot decode " + type + ": " + e.getMessage(), e);
    }
    return (T) value;
  }

  @Override
  public String toString() {
    return "codec of " + type;
  }
}
