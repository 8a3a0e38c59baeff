// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import java.util.Objects;
import java.util.function.Function;

/**
 * Turns values into bytes and back. Equal values must give equal bytes on every replica and JVM.
 *
 * <p>{@link #of(Class)} has one for records and for sealed interfaces of records. For classes that
 * bring a format of their own, as those of protobuf do, there is {@link #of(Function, Decoder)}.
 *
 * @param <T> type of the values
 */
public interface Codec<T> {

  /** Encodes a value. */
  byte[] encode(T value);

  /**
   * Decodes what {@link #encode} gave; throws {@link IllegalArgumentException} on anything else.
   */
  T decode(byte[] bytes);

  /**
   * The codec of a record, or of a sealed interface whose subtypes are records. Their components
   * may be primitives, strings, {@code byte[]}, enums, big numbers, {@code UUID}, {@code Instant},
   * {@code Duration}, {@code LocalDate}, {@code Optional}, {@code List}, {@code Set}, {@code Map},
   * and again such records and interfaces.
   *
   * <p>The format stays, and is CBOR: {@code docs/library.md} has it. A later version of the record
   * may have more components at its end: absent ones are read as zero, null or empty. Bytes in
   * which a component has a value that this version does not know cannot be decoded, since a
   * command must not be executed in part.
   *
   * <p>A replica stops at a logged command that it cannot decode. To prevent that, declare a new
   * subtype, constant or component in {@link TypedStateMachine#requiredVersionTyped}.
   *
   * @return the same at each call
   * @throws IllegalArgumentException if a component has another type; the message names it
   */
  static <T> Codec<T> of(Class<T> type) {
    return CborCodec.of(type, false);
  }

  /**
   * As {@link #of(Class)}, but passes over components that it does not know: for results and
   * events, which replicas may already send to clients of an older version.
   */
  static <T> Codec<T> lenient(Class<T> type) {
    return CborCodec.of(type, true);
  }

  /**
   * A codec of two methods, such as {@code Codec.of(Move::toByteArray, Move::parseFrom)} for a
   * message of protobuf.
   */
  static <T> Codec<T> of(Function<? super T, byte[]> encode, Decoder<? extends T> decode) {
    Objects.requireNonNull(encode, "encode");
    Objects.requireNonNull(decode, "decode");
    return new Codec<>() {
      @Override
      public byte[] encode(T value) {
        return encode.apply(value);
      }

      @Override
      public T decode(byte[] bytes) {
        try {
          return decode.decode(bytes);
        } catch (IllegalArgumentException e) {
          throw e;
        } catch (Exception e) {
          throw new IllegalArgumentException("the bytes cannot be decoded: " + e.getMessage(), e);
        }
      }
    };
  }

  /**
   * Makes a value of bytes.
   *
   * @param <T> type of the value
   */
  @FunctionalInterface
  interface Decoder<T> {
    /** Refuses bytes by any exception. */
    T decode(byte[] bytes) throws Exception;
  }
}
