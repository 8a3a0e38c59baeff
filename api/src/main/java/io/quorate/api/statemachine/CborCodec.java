// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import io.quorate.api.cbor.CborMapper;
import io.quorate.api.cbor.ResolvedType;
import io.quorate.api.cbor.TypeConversion;
import io.quorate.api.cbor.UnknownFields;
import java.util.Map;

/** The default codec, which encodes values as CBOR. */
final class CborCodec<T> extends CborMapper<T> implements Codec<T> {
  private static final ClassValue<Codec<?>> STRICT = cache(false);
  private static final ClassValue<Codec<?>> LENIENT = cache(true);

  CborCodec(ResolvedType type, boolean lenient) {
    super(type, lenient);
  }

  CborCodec(ResolvedType type, boolean lenient, Map<Class<?>, TypeConversion<?, ?>> conversions) {
    super(type, lenient, conversions);
  }

  /**
   * Returns the codec for a type. Codecs are cached because callers may look one up for every
   * value.
   */
  @SuppressWarnings("unchecked") // Safe because each class is mapped to its own codec.
  static <T> Codec<T> of(Class<T> type, boolean lenient) {
    return (Codec<T>) (lenient ? LENIENT : STRICT).get(type);
  }

  /** Decodes a command with any codec, and refuses it if it would be executed only in part. */
  static <T> T decodeNewCommand(Codec<T> codec, byte[] bytes) {
    if (codec instanceof CborCodec<T> own) {
      return own.decodeNewCommand(bytes);
    }
    T command = codec.decode(bytes);
    UnknownFields.refuse(command);
    return command;
  }

  private static ClassValue<Codec<?>> cache(boolean lenient) {
    return new ClassValue<>() {
      @Override
      protected Codec<?> computeValue(Class<?> type) {
        return new CborCodec<>(ResolvedType.of(type), lenient);
      }
    };
  }
}
