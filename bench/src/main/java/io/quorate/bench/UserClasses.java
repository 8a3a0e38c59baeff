// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench;

import java.io.File;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Loads classes from the class path given by {@code --jars}. Errors are reported as {@link
 * IllegalArgumentException}, with the command-line option that specified the class.
 */
public final class UserClasses {
  /**
   * The class loaders by class path. All runs share a loader, because reloading a class would
   * discard its compiled code. A loader is never closed, because its classes may load others at any
   * time.
   */
  private static final Map<String, ClassLoader> LOADERS = new ConcurrentHashMap<>();

  private UserClasses() {}

  /** Loads a class, and returns a factory that calls its public no-argument constructor. */
  public static <T> Supplier<T> factory(String option, String name, Class<T> type, String jars) {
    for (Constructor<?> constructor : constructors(option, name, type, jars)) {
      if (constructor.getParameterCount() == 0) {
        return () -> type.cast(instantiate(option, constructor));
      }
    }
    throw new IllegalArgumentException(
        option + ": " + name + " must be public and have a public no-argument constructor");
  }

  /** Loads a class, and returns its public constructors, or none if the class is not public. */
  static List<Constructor<?>> constructors(String option, String name, Class<?> type, String jars) {
    String subject = option + ": " + name;
    try {
      Class<?> loaded =
          Class.forName(name, true, LOADERS.computeIfAbsent(jars, UserClasses::createLoader))
              .asSubclass(type);
      return Modifier.isPublic(loaded.getModifiers())
          ? List.of(loaded.getConstructors())
          : List.of();
    } catch (ClassNotFoundException e) {
      throw new IllegalArgumentException(
          "%s: cannot find class %s%s. Use the fully qualified name, such as example.Accounts"
              .formatted(
                  option, name, jars.isBlank() ? ". Pass its jar with --jars" : " in " + jars),
          e);
    } catch (ClassCastException e) {
      throw new IllegalArgumentException(subject + " does not implement " + type.getName(), e);
    } catch (LinkageError e) {
      throw new IllegalArgumentException(
          subject + " cannot be loaded; a dependency may be missing from --jars: " + e, e);
    }
  }

  static Object instantiate(String option, Constructor<?> constructor, Object... arguments) {
    try {
      return constructor.newInstance(arguments);
    } catch (ReflectiveOperationException e) {
      Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
      throw new IllegalArgumentException(
          option + ": " + constructor.getName() + " cannot be instantiated: " + cause, e);
    }
  }

  /** A directory also adds the jars in it. */
  private static ClassLoader createLoader(String jars) {
    List<URL> urls = new ArrayList<>();
    for (String text : jars.split(File.pathSeparator, -1)) {
      if (!text.isBlank()) {
        Path entry = Path.of(text.strip());
        if (!Files.isReadable(entry)) {
          throw new IllegalArgumentException(
              "--jars: cannot " + (Files.exists(entry) ? "read " : "find ") + entry);
        }
        urls.add(ClassLoaders.url(entry));
        urls.addAll(ClassLoaders.jarsIn(entry));
      }
    }
    return new URLClassLoader("user", urls.toArray(URL[]::new), UserClasses.class.getClassLoader());
  }
}
