// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.mutant;

import io.quorate.sim.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A set of text replacements in the source of production classes. All other classes come unchanged
 * from the test class path.
 *
 * <pre>{@code
 * SeedFailure seen = SourceMutant.named("acknowledge before sync")
 *     .replace(LogWriter.class, "sync();\n    release();", "release();\n    sync();")
 *     .runSeeds(Swarm.class, 1, 10);
 * }</pre>
 *
 * <p>The text to replace must occur exactly once, so that an outdated mutant fails its test instead
 * of silently changing nothing. This class is immutable.
 */
public final class SourceMutant {

  /**
   * A failure that a mutant caused in a simulation.
   *
   * @param seed the failing seed
   * @param failure the failure message
   */
  public record SeedFailure(long seed, String failure) {}

  /**
   * A text replacement in one source file.
   *
   * @param className the name of a top-level class
   */
  private record Replacement(String className, String before, String after) {}

  private final String name;
  private final List<Replacement> replacements;

  private SourceMutant(String name, List<Replacement> replacements) {
    this.name = name;
    this.replacements = replacements;
  }

  /**
   * Returns a mutant without replacements, which runs the unmodified code in its own class loader.
   */
  public static SourceMutant named(String name) {
    return new SourceMutant(name, List.of());
  }

  /** Returns a copy of this mutant with an additional replacement in a top-level class. */
  public SourceMutant replace(Class<?> type, String before, String after) {
    return replace(type.getName(), before, after);
  }

  /**
   * Returns a copy of this mutant with an additional replacement.
   *
   * @param className the simple name of a top-level class, with as much of its package as makes it
   *     unique on the class path
   */
  public SourceMutant replace(String className, String before, String after) {
    List<Replacement> more = new ArrayList<>(replacements);
    more.add(new Replacement(className, before, after));
    return new SourceMutant(name, List.copyOf(more));
  }

  /**
   * Returns a case in which a test must fail on this mutant, and pass on the unmodified code.
   *
   * @param method the name of a test method without parameters, or of a scenario of that suite
   * @param found a substring of the expected failure message
   */
  public MutantCase failsTest(Class<?> test, String method, String found) {
    return new MutantCase(this, new MutantCase.TestMethod(test, method), found);
  }

  /** Returns a case in which a simulation must fail on this mutant with one of some seeds. */
  public MutantCase failsSeeds(Simulation simulation, long first, int count, String found) {
    return failsSeeds(seed -> simulation.seed(seed).run().failure(), first, count, found);
  }

  /**
   * Returns a case in which a run must fail on this mutant with one of some consecutive seeds.
   *
   * @param run returns the failure message of a seed, or null if it passes
   * @param first a seed that is known to detect the mutant, so that one run is usually enough
   * @param count the maximum number of seeds to try. After a change to the simulator, the first
   *     seed may no longer detect the mutant.
   */
  public MutantCase failsSeeds(
      LongFunction<@Nullable String> run, long first, int count, String found) {
    return new MutantCase(this, new MutantCase.Seeds(run, first, count), found);
  }

  /** Returns a short description of the injected bug. */
  public String name() {
    return name;
  }

  /** Returns the mutated sources, by class name. */
  public Map<String, String> sources() {
    Map<String, String> sources = new TreeMap<>();
    for (Replacement replacement : replacements) {
      String className = SourceTree.resolve(replacement.className());
      String source = sources.computeIfAbsent(className, this::read);
      sources.put(className, applyReplacement(source, replacement));
    }
    return sources;
  }

  /**
   * Compiles the mutant and runs consecutive seeds until one fails. All of {@code io.quorate} is
   * reloaded for this call, so the mutant shares no state with the test.
   *
   * @param simulation a function that runs a seed and returns its failure message, or null if it
   *     passed; it needs a no-argument constructor
   * @return the first failure, or null if all seeds passed
   * @throws AssertionError if a replacement does not apply or does not compile
   */
  public @Nullable SeedFailure runSeeds(
      Class<? extends LongFunction<@Nullable String>> simulation, long firstSeed, int seeds) {
    return runIsolated(simulation, object -> firstFailure(object, firstSeed, seeds));
  }

  static @Nullable SeedFailure firstFailure(Object simulation, long firstSeed, int seeds) {
    for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
      Object failure = ((LongFunction<?>) simulation).apply(seed);
      if (failure != null) {
        return new SeedFailure(seed, failure.toString());
      }
    }
    return null;
  }

  /** Finds a test method that the class declares or inherits. */
  static Optional<Method> findTestMethod(Class<?> test, String name) {
    return Stream.concat(Stream.of(test.getDeclaredMethods()), Stream.of(test.getMethods()))
        .filter(method -> method.getName().equals(name))
        .findFirst();
  }

  /**
   * Compiles the mutant and runs a test method or a scenario on it, in a separate class loader.
   *
   * @return the failure message, or null if the test passed
   * @throws AssertionError if a replacement does not apply or does not compile
   */
  public @Nullable String runTest(Class<?> test, String method) {
    return runIsolated(
        test,
        object -> {
          Method testMethod = findTestMethod(object.getClass(), method).orElse(null);
          try (var _ = object instanceof AutoCloseable fixture ? fixture : null) {
            if (testMethod == null) {
              object.getClass().getMethod("runScenario", String.class).invoke(object, method);
            } else {
              testMethod.setAccessible(true);
              testMethod.invoke(object);
            }
            return null;
          } catch (InvocationTargetException e) {
            if (e.getCause() instanceof AssertionError failed) {
              return String.valueOf(failed.getMessage());
            }
            throw e;
          }
        });
  }

  <R extends @Nullable Object> R runIsolated(
      Class<?> entryPoint, MutantLoader.InstanceAction<R> action) {
    Map<String, byte[]> compiled = InMemoryCompiler.compile(name, sources());
    try (MutantLoader loader = new MutantLoader(compiled)) {
      return loader.withInstance(entryPoint.getName(), action);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String applyReplacement(String source, Replacement replacement) {
    Matcher match = patternOf(replacement.before(), source).matcher(source);
    if (!match.find()) {
      throw new AssertionError(
          "mutant \""
              + name
              + "\": "
              + replacement.className()
              + " no longer contains the text to replace:\n"
              + replacement.before());
    }
    String mutated =
        source.substring(0, match.start()) + replacement.after() + source.substring(match.end());
    if (match.find(match.start() + 1)) {
      throw new AssertionError(
          "mutant \""
              + name
              + "\": "
              + replacement.className()
              + " contains the text to replace more than once:\n"
              + replacement.before());
    }
    return mutated;
  }

  /**
   * Returns a pattern that matches the text to replace. If there is no exact match, the pattern
   * ignores whitespace so that reformatting the source does not break a mutant.
   */
  private static Pattern patternOf(String snippet, String source) {
    if (source.contains(snippet)) {
      return Pattern.compile(snippet, Pattern.LITERAL);
    }
    return Pattern.compile(
        Pattern.compile("\\w+|\\S")
            .matcher(snippet)
            .results()
            .map(token -> Pattern.quote(token.group()))
            .collect(Collectors.joining("\\s*")));
  }

  private String read(String className) {
    String path = "src/main/java/" + className.replace('.', '/') + ".java";
    Path file = SourceTree.moduleWith(path).resolve(path);
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new AssertionError("mutant \"" + name + "\": " + file + " cannot be read", e);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
