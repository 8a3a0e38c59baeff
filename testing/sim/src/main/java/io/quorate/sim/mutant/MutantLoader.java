// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.mutant;

import java.io.File;
import java.lang.reflect.Constructor;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reloads all Quorate classes, including tests, and replaces the mutated ones. Delegates all other
 * classes to the parent loader.
 */
final class MutantLoader extends URLClassLoader {
  private static final String PACKAGE_PREFIX = "io.quorate.";

  private final Map<String, byte[]> replaced;

  MutantLoader(Map<String, byte[]> replaced) {
    super("mutant", classPathUrls(), MutantLoader.class.getClassLoader());
    this.replaced = replaced;
  }

  /**
   * Returns the test class path. Surefire passes it in a separate property, because it may be too
   * long for a command line.
   */
  static String classPath() {
    String surefire = System.getProperty("surefire.test.class.path");
    return surefire == null ? System.getProperty("java.class.path", "") : surefire;
  }

  /** An action on an instance of a reloaded class. */
  interface InstanceAction<R extends @Nullable Object> {
    R apply(Object object) throws Exception;
  }

  /**
   * Instantiates a class with its no-argument constructor, and runs the action with this loader as
   * the context class loader.
   */
  <R extends @Nullable Object> R withInstance(String className, InstanceAction<R> action) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(this);
    try {
      return action.apply(newInstance(loadClass(className)));
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new LinkageError(className + " cannot be run", e);
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  /** Instantiates a class, which need not be public. */
  static Object newInstance(Class<?> type) throws ReflectiveOperationException {
    Constructor<?> constructor = type.getDeclaredConstructor();
    constructor.setAccessible(true);
    return constructor.newInstance();
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith(PACKAGE_PREFIX)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> known = findLoadedClass(name);
      return known == null ? findClass(name) : known;
    }
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    byte[] bytes = replaced.get(name);
    return bytes == null ? super.findClass(name) : defineClass(name, bytes, 0, bytes.length);
  }

  private static URL[] classPathUrls() {
    String[] paths = classPath().split(File.pathSeparator);
    URL[] urls = new URL[paths.length];
    try {
      for (int i = 0; i < paths.length; i++) {
        urls[i] = new File(paths[i]).toURI().toURL();
      }
    } catch (MalformedURLException e) {
      throw new IllegalStateException("invalid class path: " + classPath(), e);
    }
    return urls;
  }
}
