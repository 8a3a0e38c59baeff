// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Helpers for code that is loaded from other jars. */
public final class ClassLoaders {
  private static final Pattern VERSIONED_JAR = Pattern.compile("-(\\d[^/]*)\\.jar$");

  /** Work that may throw a checked exception. */
  public interface Work<T, E extends Throwable> {
    T run() throws E;
  }

  private ClassLoaders() {}

  /** Returns the URLs of the jars in a directory, in order. There are none if it is missing. */
  public static List<URL> jarsIn(Path directory) {
    File[] jars = directory.toFile().listFiles((in, name) -> name.endsWith(".jar"));
    return jars == null
        ? List.of()
        : Stream.of(jars).sorted().map(jar -> url(jar.toPath())).toList();
  }

  /** Returns the URLs of the entries of a class path. */
  public static List<URL> urlsOf(String classPath) {
    return Stream.of(classPath.split(File.pathSeparator))
        .map(entry -> url(Path.of(entry)))
        .toList();
  }

  static URL url(Path path) {
    try {
      return path.toUri().toURL();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the jar or directory that a class was loaded from. */
  public static URL locationOf(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation();
  }

  /** Returns the version in the file name of a class's jar. */
  public static Optional<String> versionOf(Class<?> type) {
    return VERSIONED_JAR
        .matcher(locationOf(type).getPath())
        .results()
        .map(match -> match.group(1))
        .findFirst();
  }

  /**
   * Returns a loader that sees only the JDK, the given jars, and the classes of Quorate's class
   * path whose names are {@code shared}. It hides the services and native libraries on that class
   * path.
   */
  public static ClassLoader isolated(String name, List<URL> jars, Predicate<String> shared) {
    return new URLClassLoader(
        name, jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
      @Override
      protected Class<?> findClass(String type) throws ClassNotFoundException {
        return shared.test(type)
            ? ClassLoaders.class.getClassLoader().loadClass(type)
            : super.findClass(type);
      }
    };
  }

  /** Runs work with a context class loader, which the threads that it starts inherit. */
  public static <T, E extends Throwable> T withContext(ClassLoader loader, Work<T, E> work)
      throws E {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      return work.run();
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
