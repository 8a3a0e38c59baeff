// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.local;

import io.quorate.core.port.LogStore;
import io.quorate.core.port.SmallFile;
import io.quorate.core.port.SnapshotStore;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.StorageEngine;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.function.Consumer;

/** Wraps real objects to inject faults. */
public final class Proxies {
  /** The interfaces through which a replica reaches its files and its peers. */
  private static final Set<Class<?>> PARTS =
      Set.of(
          StorageEngine.Opened.class,
          SmallFile.class,
          LogStore.class,
          SnapshotStore.class,
          Network.RemoteReplica.class);

  private Proxies() {}

  /** Returns a proxy that also rethrows what a method throws if the handler invokes it. */
  public static <T> T of(Class<T> type, InvocationHandler handler) {
    InvocationHandler unwrapping =
        (proxy, method, arguments) -> {
          try {
            return handler.invoke(proxy, method, arguments);
          } catch (InvocationTargetException e) {
            throw e.getTargetException();
          }
        };
    return type.cast(
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, unwrapping));
  }

  /**
   * Runs a hook before each call to an object, or to the files and connections that it returns. The
   * hook receives the names of the methods that led to the call, such as {@code open.log.write}.
   */
  public static <T> T intercept(Class<T> type, Object target, Consumer<String> hook) {
    return of(
        type,
        (proxy, method, arguments) -> {
          hook.accept(method.getName());
          Object result = method.invoke(target, arguments);
          return result != null && PARTS.contains(method.getReturnType())
              ? intercept(
                  method.getReturnType(),
                  result,
                  call -> hook.accept(method.getName() + "." + call))
              : result;
        });
  }
}
