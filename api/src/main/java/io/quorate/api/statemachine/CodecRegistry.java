// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import io.quorate.api.cbor.ResolvedType;
import io.quorate.api.cbor.TypeConversion;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Creates record codecs that support additional types. Instances are immutable and thread-safe.
 *
 * <pre>{@code
 * static final CodecRegistry TYPES =
 *     CodecRegistry.DEFAULT.with(
 *         Locale.class, String.class, Locale::toLanguageTag, Locale::forLanguageTag);
 *
 * public Codec<Command> commands() { return TYPES.codec(Command.class); }
 * }</pre>
 */
public final class CodecRegistry {
  /** Supports only the types that {@link Codec#of(Class)} supports. */
  public static final CodecRegistry DEFAULT = new CodecRegistry(Map.of());

  private record Key(Class<?> type, boolean lenient) {}

  private final Map<Class<?>, TypeConversion<?, ?>> conversions;
  private final Map<Key, Codec<?>> codecs = new ConcurrentHashMap<>();

  private CodecRegistry(Map<Class<?>, TypeConversion<?, ?>> conversions) {
    this.conversions = conversions;
  }

  /**
   * Returns a registry that also supports components whose declared type is {@code type}. The
   * functions must be deterministic and thread-safe. They never receive null, and must not return
   * it.
   *
   * @param representation a type that needs no registration, which is encoded in place of {@code
   *     type}
   * @throws IllegalArgumentException if the type is primitive or already registered
   */
  public <T, R> CodecRegistry with(
      Class<T> type,
      Class<R> representation,
      Function<? super T, ? extends R> to,
      Function<? super R, ? extends T> from) {
    if (type.isPrimitive() || conversions.containsKey(type)) {
      throw new IllegalArgumentException(
          "cannot register "
              + type.getName()
              + (type.isPrimitive() ? ", which is primitive" : " twice"));
    }
    Map<Class<?>, TypeConversion<?, ?>> extended = new HashMap<>(conversions);
    extended.put(
        type,
        new TypeConversion<>(
            type,
            Objects.requireNonNull(representation, "representation"),
            Objects.requireNonNull(to, "to"),
            Objects.requireNonNull(from, "from")));
    return new CodecRegistry(extended);
  }

  /** Like {@link Codec#of(Class)}, with the registered types. */
  public <T> Codec<T> codec(Class<T> type) {
    return lookUp(type, false);
  }

  /** Like {@link Codec#lenient(Class)}, with the registered types. */
  public <T> Codec<T> lenient(Class<T> type) {
    return lookUp(type, true);
  }

  @SuppressWarnings("unchecked") // Safe because each class is mapped to its own codec.
  private <T> Codec<T> lookUp(Class<T> type, boolean lenient) {
    Key key = new Key(type, lenient);
    // Avoid computeIfAbsent: creating a codec can run a static initializer that calls this method.
    Codec<?> codec = codecs.get(key);
    if (codec == null) {
      codecs.putIfAbsent(key, new CborCodec<>(ResolvedType.of(type), lenient, conversions));
      return lookUp(type, lenient);
    }
    return (Codec<T>) codec;
  }
}
