// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package example.host;

import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.protocol.ProtocolMessage;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Encodes a record as its type and components, 8 bytes each. A component is a long, a boolean or a
 * list of longs, or the record's only list of entries, which are attached without copying.
 */
public final class WireFormat implements MessageCodec {
  private record Layout(Constructor<?> constructor, List<Field> fields) {}

  private final List<Class<? extends ProtocolMessage>> types;
  private final List<Layout> layouts;

  /** Creates a codec in which a type is identified by its position in the list, from 1. */
  public WireFormat(List<Class<? extends ProtocolMessage>> types) {
    this.types = types;
    this.layouts = types.stream().map(WireFormat::layoutOf).toList();
  }

  @Override
  public WireMessage encode(ProtocolMessage message) {
    int type = types.indexOf(message.getClass());
    LongStream.Builder numbers = LongStream.builder().add(type + 1L);
    List<byte[]> attachments = new ArrayList<>();
    for (Field field : layouts.get(type).fields()) {
      switch (valueOf(field, message)) {
        case Boolean flag -> numbers.add(flag ? 1 : 0);
        case List<?> entries when holdsEntries(field) ->
            entries.forEach(entry -> attachments.add(((Entry) entry).frame()));
        case List<?> list -> {
          numbers.add(list.size());
          list.forEach(number -> numbers.add((Long) number));
        }
        case Object number -> numbers.add((Long) number);
      }
    }
    long[] values = numbers.build().toArray();
    byte[] head = new byte[values.length * Long.BYTES];
    ByteBuffer.wrap(head).asLongBuffer().put(values);
    return new WireMessage(head, attachments);
  }

  @Override
  public ProtocolMessage decode(WireMessage wire) throws MalformedMessage {
    LongBuffer in = ByteBuffer.wrap(wire.head()).asLongBuffer();
    try {
      long type = in.get();
      if (type < 1 || type > layouts.size()) {
        throw new MalformedMessage("unknown message type");
      }
      Layout layout = layouts.get((int) type - 1);
      List<Object> values = new ArrayList<>();
      for (Field field : layout.fields()) {
        values.add(holdsEntries(field) ? entries(wire) : read(field.getType(), in));
      }
      return (ProtocolMessage) layout.constructor().newInstance(values.toArray());
    } catch (BufferUnderflowException | ReflectiveOperationException | CorruptEntry e) {
      throw new MalformedMessage("truncated or damaged message", e);
    }
  }

  private static Object read(Class<?> type, LongBuffer in) {
    long number = in.get();
    if (type == List.class) {
      List<Long> list = new ArrayList<>();
      while (list.size() < number) {
        list.add(in.get());
      }
      return list;
    }
    return type == boolean.class ? (Object) (number == 1) : number;
  }

  private static List<Entry> entries(WireMessage wire) throws CorruptEntry {
    List<Entry> entries = new ArrayList<>();
    for (byte[] frame : wire.attachments()) {
      entries.add(Entry.decode(frame));
      entries.getLast().verifyBody();
    }
    return entries;
  }

  private static boolean holdsEntries(Field field) {
    return field.getGenericType() instanceof ParameterizedType list
        && list.getActualTypeArguments()[0].equals(Entry.class);
  }

  private static Object valueOf(Field field, ProtocolMessage message) {
    try {
      return field.get(message);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Layout layoutOf(Class<?> type) {
    try {
      List<Field> fields = new ArrayList<>();
      for (var component : type.getRecordComponents()) {
        fields.add(type.getDeclaredField(component.getName()));
        fields.getLast().setAccessible(true);
      }
      Constructor<?> constructor =
          type.getDeclaredConstructor(fields.stream().map(Field::getType).toArray(Class<?>[]::new));
      constructor.setAccessible(true);
      return new Layout(constructor, fields);
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException(type + " is not a record", e);
    }
  }
}
