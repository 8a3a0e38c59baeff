// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the fields and enum values of a protobuf message that its class does not declare. Like
 * {@link ProtobufFormat}, it uses reflection. The lite runtime has no descriptors, and is skipped.
 */
public final class UnknownFields {
  private static final ClassValue<Optional<UnknownFields>> BY_TYPE =
      new ClassValue<>() {
        @Override
        protected Optional<UnknownFields> computeValue(Class<?> type) {
          Class<?> lite = ProtobufFormat.messageLiteOf(type);
          try {
            return lite == null
                ? Optional.empty()
                : Optional.of(new UnknownFields(lite))
                    .filter(found -> found.message.isAssignableFrom(type));
          } catch (ReflectiveOperationException liteRuntime) {
            return Optional.empty();
          }
        }
      };

  private final Class<?> message;
  private final Class<?> enumValue;
  private final Method descriptor;
  private final Method fullName;
  private final Method unknownFields;
  private final Method asMap;
  private final Method allFields;
  private final Method index;
  private final Method number;

  private UnknownFields(Class<?> lite) throws ReflectiveOperationException {
    message = sibling(lite, "Message");
    enumValue = sibling(lite, "Descriptors$EnumValueDescriptor");
    descriptor = message.getMethod("getDescriptorForType");
    fullName = sibling(lite, "Descriptors$GenericDescriptor").getMethod("getFullName");
    unknownFields = message.getMethod("getUnknownFields");
    asMap = unknownFields.getReturnType().getMethod("asMap");
    allFields = message.getMethod("getAllFields");
    index = enumValue.getMethod("getIndex");
    number = enumValue.getMethod("getNumber");
  }

  private static Class<?> sibling(Class<?> type, String name) throws ClassNotFoundException {
    return Class.forName(type.getPackageName() + "." + name, false, type.getClassLoader());
  }

  /** Throws {@link UnknownFieldException} if the value is a message with unknown content. */
  public static void refuse(@Nullable Object value) {
    UnknownFields finder = value == null ? null : BY_TYPE.get(value.getClass()).orElse(null);
    if (finder != null) {
      try {
        finder.checkMessage(value);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot inspect a protobuf message", e);
      }
    }
  }

  private void checkMessage(@Nullable Object value) throws ReflectiveOperationException {
    Set<?> unknown = ((Map<?, ?>) asMap.invoke(unknownFields.invoke(value))).keySet();
    if (!unknown.isEmpty()) {
      throw new UnknownFieldException(
          fullName.invoke(descriptor.invoke(value))
              + " has the unknown field "
              + unknown.iterator().next());
    }
    for (Map.Entry<?, ?> field : ((Map<?, ?>) allFields.invoke(value)).entrySet()) {
      checkField(field.getKey(), field.getValue());
    }
  }

  private void checkField(Object field, Object value) throws ReflectiveOperationException {
    if (value instanceof List<?> repeated) {
      for (Object element : repeated) { // A map is a list of messages.
        checkField(field, element);
      }
    } else if (message.isInstance(value)) {
      checkMessage(value);
    } else if (enumValue.isInstance(value) && (Integer) index.invoke(value) < 0) {
      throw new UnknownFieldException(
          fullName.invoke(field) + " has the unknown enum value " + number.invoke(value));
    }
  }
}
