// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a protobuf message as a byte string, with its map fields sorted. It uses reflection,
 * because this module depends only on the JDK and the application may have relocated protobuf.
 */
final class ProtobufFormat extends CborFormat {
  private final Method parseFrom;
  private final Method size;
  private final Method writeTo;
  private final Method newOutput;
  private final Method makeDeterministic;

  private ProtobufFormat(Class<?> type, Class<?> messageLite) throws ReflectiveOperationException {
    Class<?> output =
        Class.forName(
            messageLite.getPackageName() + ".CodedOutputStream",
            false,
            messageLite.getClassLoader());
    parseFrom = type.getMethod("parseFrom", byte[].class);
    RecordFormat.open(type, parseFrom);
    size = messageLite.getMethod("getSerializedSize");
    writeTo = messageLite.getMethod("writeTo", output);
    newOutput = output.getMethod("newInstance", byte[].class);
    makeDeterministic = output.getMethod("useDeterministicSerialization");
  }

  /** Returns the format, or null if the type is not a generated protobuf message. */
  static @Nullable CborFormat of(Class<?> type) {
    Class<?> messageLite = messageLiteOf(type);
    try {
      return messageLite == null ? null : new ProtobufFormat(type, messageLite);
    } catch (ReflectiveOperationException notGenerated) {
      return null;
    }
  }

  /** Returns the interface {@code MessageLite}, or null if the type does not implement it. */
  static @Nullable Class<?> messageLiteOf(Class<?> type) {
    for (Class<?> each = type; each != null; each = each.getSuperclass()) {
      for (Class<?> implemented : each.getInterfaces()) {
        if (implemented.getSimpleName().equals("MessageLite")) {
          return implemented;
        }
      }
    }
    return null;
  }

  @Override
  void write(CborWriter out, Object message) {
    try {
      byte[] bytes = new byte[(Integer) size.invoke(message)];
      Object output = newOutput.invoke(null, (Object) bytes);
      makeDeterministic.invoke(output);
      writeTo.invoke(message, output);
      out.bytes(bytes);
    } catch (ReflectiveOperationException e) {
      throw failure(e);
    }
  }

  @Override
  Object read(CborReader in) {
    try {
      Object message = parseFrom.invoke(null, (Object) in.bytes());
      in.onMessage(message);
      return message;
    } catch (ReflectiveOperationException e) {
      throw failure(e);
    }
  }

  private static IllegalArgumentException failure(ReflectiveOperationException e) {
    Throwable cause = e.getCause() == null ? e : e.getCause();
    if (cause instanceof Error error) {
      throw error;
    }
    return new IllegalArgumentException("invalid protobuf message: " + cause.getMessage(), cause);
  }
}
