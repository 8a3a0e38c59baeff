// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Loads classes from the class path given by {@code --jars}. Error messages include the
 * command-line option that specified the class.
 */
final class UserClassResolver {
  /**
   * The class loaders by class path. All runs share a loader, because reloading a class would
   * discard its compiled code.
   */
  private static final Map<String, ClassLoader> LOADERS = new ConcurrentHashMap<>();

  private UserClassResolver() {}

  /** Loads a class and returns its public no-argument constructor. */
  static <T> Constructor<? extends T> load(String option, String name, Class<T> type, String jars) {
    String subject = option + ": class " + name;
    try {
      return Class.forName(
              name, true, LOADERS.computeIfAbsent(jars, UserClassResolver::createLoader))
          .asSubclass(type)
          .getConstructor();
    } catch (ClassNotFoundException e) {
      throw new IllegalArgumentException(
          subject + " was not found. Include its package, and pass its jar to --jars", e);
    } catch (ClassCastException e) {
      throw new IllegalArgumentException(subject + " must implement " + type.getName(), e);
    } catch (NoSuchMethodException e) {
      throw new IllegalArgumentException(subject + " needs a public no-argument constructor", e);
    } catch (LinkageError e) {
      throw new IllegalArgumentException(
          subject + " cannot be loaded: " + e + ". Add its dependencies to --jars", e);
    }
  }

  static <T> T create(String option, String name, Class<T> type, String jars) {
    try {
      return load(option, name, type, jars).newInstance();
    } catch (ReflectiveOperationException e) {
      throw new RunFailedException(
          option
              + ": cannot instantiate "
              + name
              + ": "
              + Objects.requireNonNullElse(e.getCause(), e),
          e);
    }
  }

  private static ClassLoader createLoader(String jars) {
    List<URL> urls = new ArrayList<>();
    for (String entry : jars.split(File.pathSeparator, -1)) {
      if (!entry.isBlank()) {
        add(Path.of(entry.strip()), urls);
      }
    }
    return new URLClassLoader(
        "user", urls.toArray(URL[]::new), UserClassResolver.class.getClassLoader());
  }

  /** Adds a jar, or a directory and the jars in it. */
  private static void add(Path entry, List<URL> urls) {
    try (Stream<Path> files = Files.isDirectory(entry) ? Files.list(entry) : Stream.empty()) {
      urls.add(entry.toRealPath().toUri().toURL());
      for (Path jar : files.filter(file -> file.toString().endsWith(".jar")).sorted().toList()) {
        urls.add(jar.toUri().toURL());
      }
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "--jars: " + entry + " does not exist or is not readable", e);
    }
  }
}
