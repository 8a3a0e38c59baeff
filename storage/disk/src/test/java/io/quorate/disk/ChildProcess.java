// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.log.DurableState;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A child JVM that uses a data directory until it is killed. */
public final class ChildProcess implements AutoCloseable {
  private final Process process;
  private final BufferedReader out;

  private ChildProcess(Process process) {
    this.process = process;
    this.out = process.inputReader(StandardCharsets.UTF_8);
  }

  public static ChildProcess start(Class<?> main, String... arguments) throws IOException {
    return start(List.of(), main, arguments);
  }

  /**
   * Starts a JVM through a wrapper command.
   *
   * @param wrapper the wrapper command and its arguments
   */
  static ChildProcess start(List<String> wrapper, Class<?> main, String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>(wrapper);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:+IgnoreUnrecognizedVMOptions",
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            main.getName()));
    command.addAll(List.of(arguments));
    return new ChildProcess(new ProcessBuilder(command).start());
  }

  /** Returns the next line of output, or null at the end of the stream. */
  public @Nullable String readLine() throws IOException {
    return out.readLine();
  }

  long pid() {
    return process.pid();
  }

  /** Kills the process with SIGKILL and waits for it to exit. */
  public void kill() {
    // Process.destroyForcibly would also close the pipe and discard unread output.
    process.toHandle().destroyForcibly();
    process.onExit().join();
  }

  /** Waits for the process to exit and returns its standard error. */
  String readStandardError() throws IOException {
    try (InputStream errors = process.getErrorStream()) {
      String text = new String(errors.readAllBytes(), StandardCharsets.UTF_8);
      process.onExit().join();
      return text;
    }
  }

  @Override
  public void close() throws IOException {
    kill();
    out.close();
  }

  /** Opens a data directory and holds its lock. */
  static final class DirectoryLockHolder {
    public static void main(String[] arguments) throws IOException {
      DataDirectory.open(Path.of(arguments[0]), DiskFixtures.GROUP, DiskFixtures.NODE);
      System.out.println("open");
      while (System.in.read() >= 0) {
        // Block until killed.
      }
    }
  }

  /** Appends write groups to the log and prints each one as soon as it is durable. */
  static final class WriteUntilKilled {
    public static void main(String[] arguments) {
      long groups = Long.parseLong(arguments[1]);
      int payloadBytes = Integer.parseInt(arguments[2]);
      LogOptions options = DiskFixtures.SMALL.withMemtableBytes(Long.parseLong(arguments[3]));
      options = options.withKind(LogStorageType.valueOf(arguments[4]));
      DiskStorage storage =
          DiskStorage.open(Path.of(arguments[0]), DiskFixtures.GROUP, DiskFixtures.NODE, options);
      DurableState state = storage.log().recover(null, Long.MAX_VALUE);
      System.out.println("certain " + state.headCertain());
      LogWorkload log = new LogWorkload(state);
      for (long group = 1; group <= groups; group++) {
        storage.log().write(List.of(log.next(payloadBytes)));
        System.out.println(log.describe());
      }
      storage.close();
      System.out.println("closed");
    }
  }
}
