// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench;

import io.quorate.core.check.Check;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Wraps an object to intercept one method of its interface. All other calls are forwarded,
 * including those of default methods.
 */
public final class Forwarding {
  /** Replaces a method. It may change the arguments before it calls the original. */
  public interface Interceptor {
    @Nullable Object call(Object[] arguments, Original original) throws Throwable;
  }

  /** The intercepted call. */
  public interface Original {
    @Nullable Object call() throws Throwable;
  }

  private Forwarding() {}

  /** Returns a wrapper that passes the calls of the named method to the interceptor. */
  public static <T> T intercept(Class<T> type, T target, String name, Interceptor interceptor) {
    Check.that(
        Stream.of(type.getMethods()).anyMatch(method -> method.getName().equals(name)),
        "%s has no method %s",
        type,
        name);
    InvocationHandler handler =
        (proxy, method, arguments) ->
            method.getName().equals(name)
                ? interceptor.call(arguments, () -> invoke(target, method, arguments))
                : invoke(target, method, arguments);
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /** Returns a wrapper that replaces the results of the named method. */
  public static <T, R> T mapResult(
      Class<T> type, T target, String name, Class<R> result, UnaryOperator<R> mapping) {
    return intercept(
        type,
        target,
        name,
        (_, original) -> mapping.apply(result.cast(Objects.requireNonNull(original.call()))));
  }

  private static @Nullable Object invoke(Object target, Method method, Object[] arguments)
      throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }
}
