// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.statemachine;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;
import java.util.function.Function;

/**
 * Converts values to and from bytes. Equal values must produce equal bytes on every replica and
 * JVM.
 *
 * <p>Use {@link #of(Class)} for records and sealed interfaces of records. Use {@link #of(Function,
 * Decoder)} for classes with their own serialization.
 *
 * @param <T> the value type
 */
public interface Codec<T> {

  /** Encodes a value. */
  byte[] encode(T value);

  /**
   * Decodes bytes produced by {@link #encode}.
   *
   * @throws IllegalArgumentException if the bytes are not a valid encoding
   */
  T decode(byte[] bytes);

  /**
   * Writes the bytes of {@link #encode} to a stream, which is neither flushed nor closed. Use it
   * for snapshots: the codecs of {@link #of(Class)} do not hold the encoding in memory, so its size
   * is unlimited. The default implementation calls {@code encode}.
   */
  default void encodeTo(T value, OutputStream out) throws IOException {
    out.write(encode(value));
  }

  /**
   * Decodes all remaining bytes of a stream, which is not closed. The codecs of {@link #of(Class)}
   * do not hold the encoding in memory. The default implementation calls {@link #decode}.
   *
   * @throws IllegalArgumentException if the bytes are not a valid encoding
   */
  default T decodeFrom(InputStream in) throws IOException {
    return decode(in.readAllBytes());
  }

  /**
   * Returns the codec for a record, or for a sealed interface whose subtypes are records.
   * Components may be primitives and their arrays, strings, enums, common value types of the JDK,
   * {@code Optional}, collections, protobuf messages, and other such records and interfaces. {@link
   * CodecRegistry} adds further types. A component declared as {@code Set} or {@code Map} does not
   * keep its order.
   *
   * <p>The encoding is a stable CBOR format, specified in {@code docs/using/record-encoding.md}. A
   * later version of a record may append components; missing components are read as zero, null or
   * empty. Decoding fails if an unknown component has a value, because a command must not be
   * partially executed. For the same reason, the leader refuses a command with an unknown protobuf
   * field or enum value. A replica or client whose records have a known component at another
   * position, or with an incompatible type, is refused.
   *
   * <p>A replica halts if it cannot decode a logged command. To prevent that, require a higher
   * version for commands that use a new subtype, constant or component; see {@link
   * TypedStateMachine#requiredVersionTyped}.
   *
   * @return the same instance on every call for a given type
   * @throws IllegalArgumentException if a component has an unsupported type; the message names the
   *     component
   */
  static <T> Codec<T> of(Class<T> type) {
    return CborCodec.of(type, false);
  }

  /**
   * Like {@link #of(Class)}, but skips unknown components. Use it for results and events, which
   * upgraded replicas may send to older clients.
   */
  static <T> Codec<T> lenient(Class<T> type) {
    return CborCodec.of(type, true);
  }

  /**
   * Creates a codec from two functions, such as {@code Codec.of(Move::toByteArray,
   * Move::parseFrom)} for a protobuf message.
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
   * A function that decodes a value from bytes.
   *
   * @param <T> the value type
   */
  @FunctionalInterface
  interface Decoder<T> {
    /** Decodes a value. Any exception means that the bytes are invalid. */
    T decode(byte[] bytes) throws Exception;
  }
}
