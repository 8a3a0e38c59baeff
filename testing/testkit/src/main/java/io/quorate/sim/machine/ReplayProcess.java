// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.sim.jvm.ChildJvm;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Replays commands in child JVMs, which iterate over hash tables in different orders. */
final class ReplayProcess implements AutoCloseable {
  private static final int STATE_INTERVAL_COMMANDS = 16;
  private static final int TIMEOUT_MINUTES = 5;
  private static final int STARTS_MAX = 20;
  private static final int EXIT_WRONG_ORDER = 75;
  private static final Pattern INHERITED_OPTION =
      Pattern.compile(
          "-ea|(-D(?!com\\.sun\\.management)|-Xmx|--add-opens|--add-exports|--enable-).*");

  /**
   * The observable behavior of one command.
   *
   * @param stateHash a hash of the snapshot and the digest, or 0 if they were not sampled
   */
  record Step(CommandOutcome outcome, int stateHash) implements Serializable {}

  private record Request(byte[] factory, List<List<AppliedCommand>> runs) implements Serializable {}

  private record Response(List<Step> steps, @Nullable String failure) implements Serializable {}

  private final Request request;
  private final String classPath;
  private final Path directory;

  ReplayProcess(Supplier<? extends StateMachine> factory, List<List<AppliedCommand>> runs)
      throws IOException {
    request = new Request(FactorySerializer.serialize(factory), runs);
    classPath = classPathOf(factory.getClass());
    directory = Files.createTempDirectory("quorate-audit");
  }

  /** Replays each run on a new state machine in this JVM. */
  static List<Step> replay(Supplier<?> factory, List<List<AppliedCommand>> runs) {
    List<Step> steps = new ArrayList<>();
    for (List<AppliedCommand> run : runs) {
      StateMachine machine = (StateMachine) factory.get();
      int remaining = run.size();
      for (AppliedCommand command : run) {
        CommandOutcome outcome = command.replayOn(machine).ignoringText();
        remaining--;
        steps.add(new Step(outcome, remaining % STATE_INTERVAL_COMMANDS == 0 ? hash(machine) : 0));
      }
    }
    return steps;
  }

  private static int hash(StateMachine machine) {
    ByteArrayOutputStream state = new ByteArrayOutputStream();
    try (SnapshotSource source = machine.capture()) {
      source.writeForComparison(state);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return 31 * Arrays.hashCode(state.toByteArray()) + Arrays.hashCode(machine.digest());
  }

  /** Replays the runs in a new JVM, whose hash orders depend on {@code number}. */
  List<Step> replayInChild(int number) throws IOException {
    write(directory.resolve("request"), request);
    Files.deleteIfExists(directory.resolve("response"));
    // The class path may be too long for a command line.
    Files.writeString(
        directory.resolve("options"), "-cp \"" + classPath.replace("\\", "\\\\") + '"');
    int status = EXIT_WRONG_ORDER;
    for (int start = 1; start <= STARTS_MAX && status == EXIT_WRONG_ORDER; start++) {
      status = run(number, start < STARTS_MAX);
    }
    if (status != 0) {
      String output =
          new String(Files.readAllBytes(directory.resolve("output")), StandardCharsets.UTF_8);
      throw new IOException(
          "a JVM exited with status "
              + status
              + ": "
              + output.lines().limit(3).collect(Collectors.joining(" ")));
    }
    Response response = (Response) read(Files.readAllBytes(directory.resolve("response")));
    if (response.failure() != null) {
      throw new IOException(
          "a new JVM failed with "
              + response.failure()
              + ". The factory must not depend on the test's setup methods");
    }
    return response.steps();
  }

  private int run(int number, boolean requireOrder) throws IOException {
    List<String> flags = new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
    flags.removeIf(INHERITED_OPTION.asMatchPredicate().negate());
    flags.addAll(List.of("-XX:TieredStopAtLevel=1", "@" + directory.resolve("options")));
    List<String> arguments =
        List.of(directory.toString(), Integer.toString(number), Boolean.toString(requireOrder));
    ProcessBuilder builder =
        new ProcessBuilder(ChildJvm.command(flags, ReplayProcess.class.getName(), arguments))
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile());
    // These variables are part of the input arguments, and may start a debugger or an agent.
    builder.environment().remove("JAVA_TOOL_OPTIONS");
    builder.environment().remove("JDK_JAVA_OPTIONS");
    Process process = builder.start();
    try {
      if (!process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
        throw new IOException("a JVM did not finish within " + TIMEOUT_MINUTES + " minutes");
      }
      return process.exitValue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the audit was interrupted", e);
    } finally {
      process.destroyForcibly();
    }
  }

  /** Includes the entries that a test runner has added with its own class loader. */
  private static String classPathOf(Class<?> type) {
    List<String> entries = new ArrayList<>();
    entries.add(System.getProperty("java.class.path", ""));
    entries.add(System.getProperty("jdk.module.path", ""));
    for (ClassLoader loader = type.getClassLoader(); loader != null; loader = loader.getParent()) {
      if (loader instanceof URLClassLoader urls) {
        for (URL url : urls.getURLs()) {
          entries.add(URLDecoder.decode(url.getPath().replace("+", "%2B"), StandardCharsets.UTF_8));
        }
      }
    }
    entries.removeIf(String::isEmpty);
    return String.join(File.pathSeparator, entries);
  }

  /** The entry point of a child JVM. */
  public static void main(String[] args) throws IOException {
    Path directory = Path.of(args[0]);
    int number = Integer.parseInt(args[1]);
    // A JVM picks the direction of Set.of at random, and no option sets it. Restarting until the
    // directions alternate ensures that even a set of two elements is seen in both orders.
    if (Boolean.parseBoolean(args[2]) && Set.of(0, 1).iterator().next() != number % 2) {
      Runtime.getRuntime().halt(EXIT_WRONG_ORDER);
    }
    // Identical JVMs generate the same sequence of identity hash codes, so skip a part of it.
    for (int i = 0; i < 1009 * number; i++) {
      var _ = System.identityHashCode(new Object());
    }
    Response response;
    try {
      Request request = (Request) read(Files.readAllBytes(directory.resolve("request")));
      response = new Response(replay((Supplier<?>) read(request.factory()), request.runs()), null);
    } catch (IOException | RuntimeException | Error e) {
      response =
          new Response(List.of(), e + (e.getCause() == null ? "" : " (" + e.getCause() + ")"));
    }
    write(directory.resolve("response"), response);
    System.exit(0); // The factory may have started threads.
  }

  private static void write(Path file, Serializable value) throws IOException {
    try (var out = new ObjectOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
      out.writeObject(value);
    }
  }

  private static Object read(byte[] bytes) throws IOException {
    try (var in = new ObjectInputStream(new ByteArrayInputStream(bytes))) {
      return in.readObject();
    } catch (ClassNotFoundException e) {
      throw new IOException("a class is not on the class path", e);
    }
  }

  @Override
  public void close() throws IOException {
    for (String name : List.of("request", "response", "options", "output")) {
      Files.deleteIfExists(directory.resolve(name));
    }
    Files.delete(directory);
  }
}
