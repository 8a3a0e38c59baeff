// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.security.CodeSource;
import java.security.ProtectionDomain;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Reloads a state machine's classes to imitate another JVM: enum constants get new identities, and
 * static fields are reinitialized. Only classes from the state machine's jar or directory are
 * reloaded. All others, including the Quorate API, are shared.
 */
final class ReloadingClassLoader extends ClassLoader {
  private static final String API = "io.quorate.api.";
  private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

  private final ClassLoader original;
  private final @Nullable CodeSource origin;

  private ReloadingClassLoader(ClassLoader original, @Nullable CodeSource origin) {
    super(original);
    this.original = original;
    this.origin = origin;
  }

  /**
   * Creates an empty state machine from reloaded classes.
   *
   * @return null if it has no no-argument constructor, or its classes cannot be read
   */
  static @Nullable StateMachine newInstanceOf(StateMachine machine) {
    Class<?> kind = machine.getClass();
    ClassLoader loader = kind.getClassLoader();
    if (loader == null || kind.isHidden()) {
      return skip(kind);
    }
    CodeSource origin = kind.getProtectionDomain().getCodeSource();
    try {
      Class<?> fresh = new ReloadingClassLoader(loader, origin).loadClass(kind.getName());
      Constructor<?> constructor = fresh.getDeclaredConstructor();
      constructor.setAccessible(true);
      return fresh == kind ? skip(kind) : (StateMachine) constructor.newInstance();
    } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
      return skip(kind);
    }
  }

  private static @Nullable StateMachine skip(Class<?> kind) {
    if (REPORTED.add(kind.getName())) {
      System.err.println(
          "quorate: skipped the check of enum order: cannot reload "
              + kind.getName()
              + " with a no-argument constructor. Use audit() of the test kit");
    }
    return null;
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    synchronized (getClassLoadingLock(name)) {
      Class<?> known = findLoadedClass(name);
      if (known != null) {
        return known;
      }
      Class<?> shared = super.loadClass(name, resolve);
      ProtectionDomain domain = shared.getProtectionDomain();
      boolean ours =
          !name.startsWith(API)
              && origin != null
              && domain != null
              && origin.equals(domain.getCodeSource());
      return ours ? reload(shared, domain) : shared;
    }
  }

  private Class<?> reload(Class<?> shared, ProtectionDomain domain) throws ClassNotFoundException {
    String file = shared.getName().replace('.', '/') + ".class";
    try (InputStream in = original.getResourceAsStream(file)) {
      if (in == null) {
        return shared;
      }
      byte[] bytes = in.readAllBytes();
      return defineClass(shared.getName(), bytes, 0, bytes.length, domain);
    } catch (IOException e) {
      throw new ClassNotFoundException(shared.getName(), e);
    }
  }
}
