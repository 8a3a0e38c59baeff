// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.wiring;

import com.google.inject.ConfigurationException;
import com.google.inject.Key;
import com.google.inject.PrivateBinder;
import com.google.inject.Provider;
import com.google.inject.Scopes;
import com.google.inject.TypeLiteral;
import com.google.inject.util.Types;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.statemachine.Codec;
import io.quorate.api.statemachine.Codecs;
import io.quorate.api.statemachine.TypedStateMachine;
import io.quorate.api.typed.TypedLog;
import java.lang.reflect.ParameterizedType;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Binds {@code TypedLog<C, R, Q>} with the type arguments of a state machine. */
public final class TypedLogBindings {
  private TypedLogBindings() {}

  /**
   * Returns the Guice key of the {@code TypedLog}, or empty if the state machine type has no
   * concrete type arguments.
   */
  public static Optional<Key<?>> key(GroupBindingKeys keys, TypeLiteral<?> machine) {
    if (!TypedStateMachine.class.isAssignableFrom(machine.getRawType())
        || !(machine.getSupertype(TypedStateMachine.class).getType()
            instanceof ParameterizedType typed)) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          keys.of(
              TypeLiteral.get(
                  Types.newParameterizedType(TypedLog.class, typed.getActualTypeArguments()))));
    } catch (ConfigurationException e) {
      return Optional.empty(); // Guice does not allow keys that contain type variables.
    }
  }

  /** Binds and exposes a typed view of the group's {@link ReplicatedLog}. */
  @SuppressWarnings("unchecked") // The key and the codecs come from the same state machine.
  public static void expose(
      PrivateBinder binder, GroupBindingKeys keys, Key<?> key, Codecs<?, ?, ?> codecs) {
    Provider<ReplicatedLog> log = binder.getProvider(keys.of(ReplicatedLog.class));
    binder
        .bind((Key<Object>) key)
        .toProvider(
            () -> TypedLog.of(log.get(), codecs.commands(), codecs.results(), codecs.queries()))
        .in(Scopes.SINGLETON);
    binder.expose(key);
  }

  /**
   * Returns codecs that are fetched from the state machine on first use, so that injecting the log
   * cannot form a dependency cycle with the state machine.
   */
  // The cast is safe, because this method is called only for a TypedStateMachine.
  @SuppressWarnings("unchecked")
  public static Codecs<?, ?, ?> codecsOf(Provider<?> stateMachine) {
    var machine = (Provider<TypedStateMachine<Object, Object, Object>>) stateMachine;
    return new Codecs<>(
        new LazyCodec<>(() -> machine.get().commands()),
        new LazyCodec<>(() -> machine.get().results()),
        new LazyCodec<>(() -> machine.get().queries()));
  }

  private static final class LazyCodec<T> implements Codec<T> {
    private final Supplier<Codec<T>> source;
    private volatile @Nullable Codec<T> codec;

    LazyCodec(Supplier<Codec<T>> source) {
      this.source = source;
    }

    private Codec<T> codec() {
      Codec<T> known = codec;
      if (known == null) {
        known = source.get();
        codec = known;
      }
      return known;
    }

    @Override
    public byte[] encode(T value) {
      return codec().encode(value);
    }

    @Override
    public T decode(byte[] bytes) {
      return codec().decode(bytes);
    }
  }
}
