// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.security.CodeSource;
import java.security.ProtectionDomain;
import org.jspecify.annotations.Nullable;

/**
 * Reloads a state machine's classes to imitate another JVM: enum constants get new identities, and
 * static fields are reinitialized. Only classes from the state machine's jar or directory are
 * reloaded. All others, including the Quorate API, are shared.
 */
final class FreshClasses extends ClassLoader {
  private static final String API = "io.quorate.api.";

  private final ClassLoader first;
  private final @Nullable CodeSource origin;

  private FreshClasses(ClassLoader first, @Nullable CodeSource origin) {
    super(first);
    this.first = first;
    this.origin = origin;
  }

  /**
   * Creates an empty state machine from reloaded classes.
   *
   * @return null if it has no no-argument constructor, or its classes cannot be read
   */
  static @Nullable StateMachine another(StateMachine machine) {
    Class<?> kind = machine.getClass();
    ClassLoader loader = kind.getClassLoader();
    if (loader == null || kind.isHidden()) {
      return null;
    }
    CodeSource origin = kind.getProtectionDomain().getCodeSource();
    try {
      Class<?> fresh = new FreshClasses(loader, origin).loadClass(kind.getName());
      Constructor<?> constructor = fresh.getDeclaredConstructor();
      constructor.setAccessible(true);
      return fresh == kind ? null : (StateMachine) constructor.newInstance();
    } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
      return null;
    }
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
      return ours ? anew(shared, domain) : shared;
    }
  }

  private Class<?> anew(Class<?> shared, ProtectionDomain domain) throws ClassNotFoundException {
    String file = shared.getName().replace('.', '/') + ".class";
    try (InputStream in = first.getResourceAsStream(file)) {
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
