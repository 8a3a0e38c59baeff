// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import io.quorate.api.statemachine.StateMachine;
import io.quorate.bench.FileErrors;
import io.quorate.cli.support.CommandException;
import io.quorate.coordination.CoordinationStateMachine;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Loads a user's state machine class from the given jars. */
public final class StateMachineLoader {

  private StateMachineLoader() {}

  /**
   * Instantiates a state machine.
   *
   * @param name the fully qualified class name, or {@code coordination}
   * @param classPath a class path of jars and directories; a directory also adds the jars in it
   */
  public static StateMachine load(String name, String classPath) {
    return factory(name, classPath).get();
  }

  /** Returns a factory whose instances share one class loader. */
  static Supplier<StateMachine> factory(String name, String classPath) {
    List<URL> urls = new ArrayList<>();
    for (String entry : classPath.split(File.pathSeparator, -1)) {
      if (!entry.isBlank()) {
        add(Path.of(entry.strip()), urls);
      }
    }
    // The class loader is never closed, because the state machine may load classes at any time.
    URLClassLoader loader =
        new URLClassLoader(
            "own", urls.toArray(URL[]::new), StateMachineLoader.class.getClassLoader());
    return () -> load(name, classPath, loader);
  }

  private static void add(Path entry, List<URL> urls) {
    if (!Files.exists(entry)) {
      throw CommandException.usageError("--jars: cannot find " + entry);
    }
    try {
      urls.add(entry.toUri().toURL());
      if (Files.isDirectory(entry)) {
        try (Stream<Path> inside = Files.list(entry)) {
          for (Path jar :
              inside.filter(each -> each.toString().endsWith(".jar")).sorted().toList()) {
            urls.add(jar.toUri().toURL());
          }
        }
      }

    } catch (IOException e) {
      throw CommandException.usageError(
          "--jars: " + entry + " cannot be read: " + FileErrors.reason(e));
    }
  }

  private static StateMachine load(String name, String classPath, ClassLoader loader) {
    if (name.equals("coordination")) {
      return new CoordinationStateMachine();
    }
    try {
      Class<?> kind = Class.forName(name, true, loader);
      if (!StateMachine.class.isAssignableFrom(kind)) {
        throw invalidClass(name, "does not implement " + StateMachine.class.getName());
      }
      return (StateMachine) kind.getConstructor().newInstance();
    } catch (ClassNotFoundException e) {
      throw CommandException.usageError(
          "--machine: cannot find class "
              + name
              + (classPath.isBlank() ? ". Pass its jar with --jars" : " in " + classPath)
              + ". Use the fully qualified name, such as example.Accounts");
    } catch (NoSuchMethodException | InstantiationException | IllegalAccessException e) {
      throw invalidClass(name, "must be public and have a public no-argument constructor");
    } catch (InvocationTargetException e) {
      throw invalidClass(name, "cannot be instantiated: " + e.getCause());
    } catch (LinkageError e) {
      throw invalidClass(name, "cannot be loaded; a dependency may be missing from --jars: " + e);
    }
  }

  private static CommandException invalidClass(String name, String reason) {
    return CommandException.usageError("--machine: " + name + " " + reason);
  }
}
