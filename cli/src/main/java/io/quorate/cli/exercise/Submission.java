// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import io.quorate.bench.TempDirectories;
import io.quorate.cli.support.CommandException;
import io.quorate.core.port.Backend;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import javax.tools.JavaCompiler;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** The compiled classes of an exercise. */
final class Submission extends URLClassLoader {
  static final String LOADER_NAME = "exercise";
  private static final String BACKEND = "example.raft.TeachingBackend";

  /** A file in UTF-8 or UTF-16. Any other encoding only garbles the signs in its comments. */
  private static final class Source extends SimpleJavaFileObject {
    Source(Path file) {
      super(file.toUri(), Kind.SOURCE);
    }

    @Override
    public String getCharContent(boolean ignoreEncodingErrors) throws IOException {
      byte[] bytes = Files.readAllBytes(Path.of(uri));
      boolean wide = bytes.length > 0 && Byte.toUnsignedInt(bytes[0]) >= 0xFE;
      return new String(bytes, wide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
          .replace("\uFEFF", "");
    }
  }

  private final Path classes;
  private final boolean temporary;

  private Submission(Path classes, boolean temporary) throws IOException {
    super(LOADER_NAME, new URL[] {classes.toUri().toURL()}, Submission.class.getClassLoader());
    this.classes = classes;
    this.temporary = temporary;
    setDefaultAssertionStatus(true);
  }

  /**
   * Compiles a project into its {@code target/graded}, or a single {@code Raft.java} with the other
   * files of the sample.
   *
   * @return null after compile errors, which are printed to {@code err}
   */
  static @Nullable Submission compile(Path exercise, PrintWriter err) throws IOException {
    if (Files.isRegularFile(exercise)) {
      if (!exercise.toString().endsWith(".java")) {
        throw CommandException.usageError(
            exercise + " is not a Java file. Pass Raft.java, or the directory of the exercise");
      }
      Path rules = ExerciseTemplate.solution();
      List<Path> sources = new ArrayList<>(sourcesOf(ExerciseTemplate.sample()));
      sources.set(sources.indexOf(rules), exercise);
      return compile(sources, err);
    }
    if (!Files.isRegularFile(exercise.resolve(ExerciseTemplate.RULES))) {
      throw CommandException.usageError(
          (Files.exists(exercise) ? exercise.resolve(ExerciseTemplate.RULES) : exercise)
              + " does not exist. Pass Raft.java, or a directory that 'quorate exercise new'"
              + " created");
    }
    Path classes = exercise.resolve("target/graded");
    for (Path stale : ExerciseTemplate.filesIn(Files.createDirectories(classes))) {
      Files.delete(stale);
    }
    ExerciseTemplate.copy(exercise.resolve("src/main/resources"), classes);
    return new Submission(classes, false).compileOrClose(sourcesOf(exercise), err);
  }

  /** Compiles files into a directory that {@link #close} deletes. */
  static @Nullable Submission compile(List<Path> sources, PrintWriter err) throws IOException {
    return new Submission(Files.createTempDirectory("quorate-exercise-"), true)
        .compileOrClose(sources, err);
  }

  static List<Path> sourcesOf(Path project) throws IOException {
    return ExerciseTemplate.filesIn(project.resolve("src/main/java")).stream()
        .filter(file -> file.toString().endsWith(".java"))
        .toList();
  }

  private @Nullable Submission compileOrClose(List<Path> sources, PrintWriter err)
      throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    if (compiler == null) {
      close();
      throw CommandException.usageError(
          "this Java runtime has no compiler. Set JAVA_HOME to a JDK");
    }
    List<String> options = List.of("-g", "-proc:none", "-Xmaxerrs", "10", "-d", classes.toString());
    try (var files = compiler.getStandardFileManager(null, Locale.ROOT, StandardCharsets.UTF_8)) {
      var units = sources.stream().map(Source::new).toList();
      if (compiler.getTask(err, files, null, options, null, units).call()) {
        return this;
      }
    }
    close();
    return null;
  }

  /** Returns the file for the trace of a failure. */
  Path traceFile() throws IOException {
    return temporary
        ? Files.createTempFile("quorate-trace-", ".txt")
        : classes.resolveSibling("trace.txt");
  }

  @Override
  public void close() throws IOException {
    super.close();
    if (temporary) {
      TempDirectories.delete(classes);
    }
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
