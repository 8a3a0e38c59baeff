// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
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
  private final Layout layout;
  private final boolean hasComponents;

  protected CborMapper(ResolvedType type, boolean lenient) {
    this(type, lenient, Map.of());
  }

  protected CborMapper(
      ResolvedType type, boolean lenient, Map<Class<?>, TypeConversion<?, ?>> conversions) {
    this.type = type;
    this.format = new FormatFactory(conversions).of(type);
    this.lenient = lenient;
    this.layout = LayoutFactory.of(type, conversions);
    this.hasComponents = format instanceof RecordFormat || format instanceof SealedInterfaceFormat;
  }

  /** Returns the layout of a default codec, and {@link Layout#NONE} for any other. */
  public static Layout layoutOf(Object codec) {
    return codec instanceof CborMapper<?> mapper ? mapper.layout : Layout.NONE;
  }

  /** Encodes a value. Equal values in the same order produce identical bytes. */
  public byte[] encode(T value) {
    CborWriter out = new CborWriter();
    write(out, value);
    return out.toByteArray();
  }

  /** Writes the bytes of {@link #encode} to a stream. */
  public void encodeTo(T value, OutputStream stream) throws IOException {
    CborWriter out = new CborWriter(stream);
    try {
      write(out, value);
      out.drain();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private void write(CborWriter out, T value) {
    LayoutObserver observer = hasComponents ? LayoutObserver.current() : null;
    if (observer != null) {
      observer.onEncode(layout);
      out.keepsOrder = observer.writesSnapshot();
    }
    format.writeOrNull(out, value);
  }

  /** Decodes a value, or throws {@link IllegalArgumentException}. */
  public T decode(byte[] bytes) {
    return read(new CborReader(bytes, lenient));
  }

  /** Decodes the rest of a stream like {@link #decode}. */
  public T decodeFrom(InputStream stream) throws IOException {
    try {
      return read(new CborReader(stream, lenient));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /**
   * Decodes a command that is not logged yet. Unlike {@link #decode}, which must replay old logs,
   * this also refuses what a protobuf parser would ignore.
   */
  public T decodeNewCommand(byte[] bytes) {
    CborReader in = new CborReader(bytes, lenient);
    T value = read(in);
    in.refuseUnknownFields();
    return value;
  }

  @SuppressWarnings({"unchecked", "NullAway"}) // Returns null only if null was encoded.
  private T read(CborReader in) {
    LayoutObserver observer = hasComponents ? LayoutObserver.current() : null;
    if (observer != null) {
      observer.onDecode(layout);
      in.keepsOrder = observer.restoresSnapshot();
    }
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
