// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.run;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** One run of a sample. Manages its processes, temporary files and console output. */
public final class Run implements AutoCloseable {
  // Stay below the ephemeral port range, so that a killed process finds its port free when it
  // restarts.
  private static final int LOWEST_PORT = 10_000;
  private static final int HIGHEST_PORT = 31_000;
  private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final Options options;

  private final Path files;
  private long startNanos = System.nanoTime();
  private final List<Child> children = new ArrayList<>();
  private final List<DatagramSocket> reservations = new ArrayList<>();
  private int nextPort;

  /** The scenario of a sample. */
  @FunctionalInterface
  public interface Scenario {
    /** Runs the scenario and returns one sentence for each violation. */
    List<String> play(Run run) throws Exception;
  }

  private Run(Options options) throws IOException {
    this.options = options;

    this.files = Files.createTempDirectory("quorate-sample-");
    this.nextPort =
        options.port() > 0
            ? options.port()
            : ThreadLocalRandom.current().nextInt(LOWEST_PORT, HIGHEST_PORT);
  }

  /**
   * Runs a sample, and exits with status 0 on success, 1 on failure or 2 on a usage error.
   *
   * @param arguments the sample's directory, followed by the command-line options
   */
  public static void execute(String[] arguments, Scenario scenario) {
    System.exit(statusOf(List.of(arguments), scenario));
  }

  private static int statusOf(List<String> arguments, Scenario scenario) {
    PrintStream out = System.out;
    Options options;
    try {
      options = Options.parse(arguments);
    } catch (IllegalArgumentException e) {
      out.println(e.getMessage());
      out.println(Options.USAGE);
      return 2;
    }
    List<String> faults;
    try (Run run = new Run(options)) {
      Thread interrupted = new Thread(run::close, "clean-up");
      Runtime.getRuntime().addShutdownHook(interrupted);
      faults = scenario.play(run);
      Runtime.getRuntime().removeShutdownHook(interrupted);
    } catch (IOException e) {
      faults = List.of(String.valueOf(e.getMessage()));
    } catch (Exception e) {
      e.printStackTrace(out);
      faults = List.of("the run was aborted by an exception");
    }
    faults.stream().limit(20).forEach(fault -> out.println("FAILED: " + fault));
    out.println(faults.isEmpty() ? "all checks passed" : faults.size() + " check(s) failed");
    if (out.checkError()) {
      System.err.println("cannot write to standard output (full disk or closed pipe)");
      return 1;
    }
    return faults.isEmpty() ? 0 : 1;
  }

  /** Returns the command-line options. */
  public Options options() {
    return options;
  }

  /** Returns the temporary directory, which is deleted at the end of the run. */
  public Path files() {
    return files;
  }

  /**
   * Starts measuring the elapsed time of the run. This method is called after all processes have
   * started.
   */
  public void begin() {
    startNanos = System.nanoTime();
  }

  /** Prints a line, prefixed with the elapsed seconds. */
  public void report(String what) {
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    System.out.println(String.format(Locale.ROOT, "%5.1f s  %s", seconds, what));
  }

  /** Returns true until the run's duration has elapsed. */
  public boolean hasTimeLeft() {
    return System.nanoTime() - startNanos < options.time().toNanos();
  }

  /** Waits for a condition, and fails after one minute. */
  public static void await(String what, BooleanSupplier condition) {
    long end = System.nanoTime() + AWAIT_TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException("timed out waiting until " + what);
      }
      pause(POLL_INTERVAL);
    }
  }

  /** Sleeps for the given time. */
  public static void pause(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  /** Returns an unused loopback port. */
  public int freePort() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    while (true) {
      int port = nextPort++;
      try {
        // The TCP port is free while its process starts or restarts. The UDP port with the same
        // number shows other runs that it is taken.
        synchronized (children) {
          reservations.add(new DatagramSocket(port, loopback));
        }
        new ServerSocket(port, 1, loopback).close();
        return port;
      } catch (IOException e) {
        if (options.port() > 0) {
          throw new IOException("port " + port + " is already in use. Pass a different --port", e);
        }
      }
    }
  }

  /** Starts a process, which must signal readiness with its first line of output. */
  public Child start(String name, Class<?> main, List<String> properties, String... arguments) {
    Path log = files.resolve(name + ".log");
    Child child = Child.start(name, log, main, properties, List.of(arguments));
    synchronized (children) {
      children.add(child);
    }
    return child;
  }

  /** Kills all child processes and deletes their files. */
  @Override
  public void close() {
    synchronized (children) {
      children.forEach(Child::kill);
      children.clear();
      reservations.forEach(DatagramSocket::close);
    }
    try (Stream<Path> all = Files.exists(files) ? Files.walk(files) : Stream.empty()) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot clean up " + files, e);
    }
  }
}
