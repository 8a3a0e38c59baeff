// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.google.inject.Binder;
import com.google.inject.Key;
import com.google.inject.Provider;
import com.google.inject.Scopes;
import com.google.inject.name.Names;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An object that a group needs from the application, such as its state machine or a handler.
 *
 * @param instance the existing object, or null if the injector creates it
 * @param source the application's call that added the object, for Guice's error messages
 */
record InjectableComponent<T>(
    Key<? extends T> key, @Nullable T instance, StackTraceElement source) {
  private static final Set<Class<?>> BUILDERS =
      Set.of(
          InjectableComponent.class,
          QuorateModule.Builder.class,
          QuorateClientModule.Builder.class);

  static <T> InjectableComponent<T> of(Key<? extends T> key) {
    return new InjectableComponent<>(Objects.requireNonNull(key, "key"), null, caller());
  }

  // The cast is safe, because the runtime class of a T is always a subtype of T.
  @SuppressWarnings("unchecked")
  static <T> InjectableComponent<T> ofInstance(T instance) {
    return new InjectableComponent<>(
        Key.get((Class<? extends T>) instance.getClass()), instance, caller());
  }

  private static StackTraceElement caller() {
    return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .walk(frames ->
            frames.filter(frame -> !BUILDERS.contains(frame.getDeclaringClass())).findFirst())
        .orElseThrow()
        .toStackTraceElement();
  }

  /**
   * Binds the object once per group, in the group's private binder.
   *
   * @param role a name that is unique within the group and appears in Guice's error messages
   */
  @SuppressWarnings("unchecked") // The key is linked to a subtype of T.
  Provider<T> bind(Binder binder, String role) {
    T ready = instance;
    if (ready != null) {
      return () -> ready; // Avoid toInstance(), which would inject the object's fields and methods.
    }
    // Use a linked binding, which satisfies requireExplicitBindings(). A direct lookup would not.
    Key<Object> link = Key.get(Object.class, Names.named("Quorate " + role));
    Binder atCaller = binder.withSource(source);
    atCaller.bind(link).to(key).in(Scopes.SINGLETON);
    return (Provider<T>) atCaller.getProvider(link);
  }
}
