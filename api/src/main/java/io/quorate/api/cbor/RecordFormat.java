// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a record as a list of its components, omitting trailing ones that have their default
 * value. Adding a component at the end of a record therefore does not change the encoding of values
 * that leave it unset.
 */
final class RecordFormat extends CborFormat {
  private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();

  /**
   * A record component.
   *
   * @param path the component name, qualified by the record name
   */
  record Component(String path, MethodHandle accessor, CborFormat format) {}

  private final Class<?> type;
  private final MethodHandle constructor;
  private Component[] parts = {};

  RecordFormat(Class<?> type) {
    this.type = type;
    Class<?>[] components =
        Stream.of(type.getRecordComponents())
            .map(RecordComponent::getType)
            .toArray(Class<?>[]::new);
    try {
      Constructor<?> canonical = type.getDeclaredConstructor(components);
      open(type, canonical);
      constructor =
          LOOKUP
              .unreflectConstructor(canonical)
              .asSpreader(Object[].class, components.length)
              .asType(MethodType.methodType(Object.class, Object[].class));
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("cannot access the constructor of " + type + ": " + e, e);
    }
  }

  static MethodHandle accessor(RecordComponent component) {
    Method method = component.getAccessor();
    open(component.getDeclaringRecord(), method);
    try {
      return LOOKUP.unreflect(method).asType(MethodType.methodType(Object.class, Object.class));
    } catch (IllegalAccessException e) {
      throw new IllegalArgumentException("cannot access the record component: " + e, e);
    }
  }

  static void open(Class<?> type, AccessibleObject member) {
    try {
      member.setAccessible(true);
    } catch (InaccessibleObjectException e) {
      throw new IllegalArgumentException(
          type.getName()
              + " is not open to reflection. Add \"opens "
              + type.getPackageName()
              + ";\" to its module-info.java",
          e);
    }
  }

  void setComponents(List<Component> all) {
    parts = all.toArray(Component[]::new);
  }

  @Override
  void write(CborWriter out, Object value) {
    write(out, null, value);
  }

  /**
   * Writes a record.
   *
   * @param kind the subtype name if it is written as a sealed interface, otherwise null
   */
  void write(CborWriter out, @Nullable String kind, Object value) {
    @Nullable Object[] values = new @Nullable Object[parts.length];
    int used = 0;
    for (int i = 0; i < parts.length; i++) {
      values[i] = get(parts[i], value);
      if (!parts[i].format().isDefaultValue(values[i])) {
        used = i + 1;
      }
    }
    out.enter();
    out.list(kind == null ? used : used + 1);
    if (kind != null) {
      out.text(kind);
    }
    for (int i = 0; i < used; i++) {
      try {
        parts[i].format().writeOrNull(out, values[i]);
      } catch (RecordComponentException e) {
        throw e;
      } catch (IllegalArgumentException e) {
        throw new RecordComponentException(parts[i].path(), e);
      }
    }
    out.leave();
  }

  private static @Nullable Object get(Component part, Object value) {
    try {
      return (@Nullable Object) part.accessor().invokeExact(value);
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      // Unreachable, because record accessors cannot declare checked exceptions.
      throw new IllegalStateException(e);
    }
  }

  @Override
  Object read(CborReader in) {
    return read(in, in.list());
  }

  /**
   * Reads a record.
   *
   * @param written how many components follow
   */
  Object read(CborReader in, int written) {
    in.enter();
    @Nullable Object[] values = new @Nullable Object[parts.length];
    for (int i = 0; i < parts.length; i++) {
      try {
        values[i] =
            i < written ? parts[i].format().readOrNull(in) : parts[i].format().defaultValue();
      } catch (RecordComponentException e) {
        throw e;
      } catch (IllegalArgumentException e) {
        throw new RecordComponentException(parts[i].path(), e);
      }
    }
    if (written > parts.length) {
      in.skipUnknownComponents(written - parts.length, type.getSimpleName(), parts.length);
    }
    in.leave();
    return construct(values);
  }

  private Object construct(@Nullable Object[] values) {
    try {
      return (Object) constructor.invokeExact(values);
    } catch (RuntimeException e) {
      throw new RecordComponentException(type.getSimpleName(), e);
    } catch (Error e) {
      throw e;
    } catch (Throwable e) {
      // Unreachable, because canonical constructors cannot declare checked exceptions.
      throw new IllegalStateException(e);
    }
  }
}
