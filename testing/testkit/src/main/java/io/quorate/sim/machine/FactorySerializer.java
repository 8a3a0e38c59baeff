// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.StateMachine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamException;
import java.io.OutputStream;
import java.io.Serializable;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

/** Serializes a state machine factory for another JVM. */
final class FactorySerializer extends ObjectOutputStream {
  private final Set<String> capturingClasses = new HashSet<>();

  private FactorySerializer(OutputStream out) throws IOException {
    super(out);
    enableReplaceObject(true);
  }

  /** Serializes the factory, or else a call of the state machine's no-argument constructor. */
  static byte[] serialize(Supplier<? extends StateMachine> factory) throws IOException {
    try {
      return toBytes(factory);
    } catch (ObjectStreamException e) {
      Class<?> type = factory.get().getClass();
      if (hasNoArgumentConstructor(type)) {
        return toBytes(new NoArgumentFactory(type));
      }
      throw new IOException(
          factory instanceof Serializable
              ? "the factory captures a "
                  + e.getMessage()
                  + ", which is not serializable. Create it inside the lambda, or keep it in a"
                  + " static final field"
              : "the factory is a plain Supplier. Pass a lambda directly, or declare it as a"
                  + " StateMachineFactory",
          e);
    }
  }

  static boolean hasNoArgumentConstructor(Class<?> type) {
    return Arrays.stream(type.getDeclaredConstructors())
        .anyMatch(constructor -> constructor.getParameterCount() == 0);
  }

  private static byte[] toBytes(Supplier<?> factory) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (FactorySerializer out = new FactorySerializer(bytes)) {
      out.writeObject(factory);
    }
    return bytes.toByteArray();
  }

  /** Replaces the test instance, which a lambda captures if it uses a field, with a new one. */
  @Override
  protected Object replaceObject(Object value) {
    if (value instanceof SerializedLambda lambda) {
      capturingClasses.add(lambda.getCapturingClass().replace('/', '.'));
    }
    Class<?> type = value.getClass();
    return !(value instanceof Serializable)
            && capturingClasses.contains(type.getName())
            && hasNoArgumentConstructor(type)
        ? new NewInstance(type)
        : value;
  }

  private record NewInstance(Class<?> type) implements Serializable {
    private Object readResolve() {
      return new NoArgumentFactory(type).get();
    }
  }

  private record NoArgumentFactory(Class<?> type) implements Supplier<Object>, Serializable {
    @Override
    public Object get() {
      try {
        Constructor<?> constructor = type.getDeclaredConstructor();
        constructor.setAccessible(true);
        return constructor.newInstance();
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot create " + type.getName(), e);
      }
    }
  }
}
