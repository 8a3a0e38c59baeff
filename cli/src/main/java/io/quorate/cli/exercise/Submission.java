// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import io.quorate.cli.support.CommandException;
import io.quorate.core.port.Backend;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/** The compiled classes of an exercise. */
final class Submission extends URLClassLoader {
  static final String LOADER_NAME = "exercise";
  static final String CLASSES = "target/graded";
  private static final String BACKEND = "example.raft.TeachingBackend";

  private Submission(Path classes) throws IOException {
    super(LOADER_NAME, new URL[] {classes.toUri().toURL()}, Submission.class.getClassLoader());
    setDefaultAssertionStatus(true);
  }

  /**
   * Compiles a project into {@link #CLASSES}, and prints the compiler's messages to {@code err}.
   */
  static Submission compile(Path project, PrintWriter err) throws IOException {
    if (!Files.isRegularFile(project.resolve(ExerciseTemplate.RULES))) {
      throw CommandException.usageError(
          project.resolve(ExerciseTemplate.RULES)
              + " does not exist. Pass a directory that 'quorate exercise new' created");
    }
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    if (compiler == null) {
      throw CommandException.usageError(
          "this Java runtime has no compiler. Set JAVA_HOME to a JDK");
    }
    Path classes = project.resolve(CLASSES);
    for (Path stale : ExerciseTemplate.filesIn(Files.createDirectories(classes))) {
      Files.delete(stale);
    }
    ExerciseTemplate.copy(project.resolve("src/main/resources"), classes);
    List<Path> sources =
        ExerciseTemplate.filesIn(project.resolve("src/main/java")).stream()
            .filter(file -> file.toString().endsWith(".java"))
            .toList();
    List<String> options = List.of("-g", "-proc:none", "-Xmaxerrs", "10", "-d", classes.toString());
    try (var files = compiler.getStandardFileManager(null, Locale.ROOT, StandardCharsets.UTF_8)) {
      var units = files.getJavaFileObjectsFromPaths(sources);
      if (!compiler.getTask(err, files, null, options, null, units).call()) {
        throw CommandException.failed("the exercise does not compile. Fix the errors above");
      }
    }
    return new Submission(classes);
  }

  Backend backend(boolean electionsOnly) {
    try {
      return loadClass(BACKEND)
          .asSubclass(Backend.class)
          .getConstructor(boolean.class)
          .newInstance(electionsOnly);
    } catch (ReflectiveOperationException | ClassCastException e) {
      throw CommandException.failed(
          "cannot create the backend: " + e + ". Restore TeachingBackend.java from a new exercise");
    }
  }

  /** Prefers the exercise's classes, because QUORATE_CLASSPATH may contain another solution. */
  @Override
  protected synchronized Class<?> loadClass(String name, boolean resolve)
      throws ClassNotFoundException {
    boolean own = findResource(name.replace('.', '/') + ".class") != null;
    return own && findLoadedClass(name) == null ? findClass(name) : super.loadClass(name, resolve);
  }
}
