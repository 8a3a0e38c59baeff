// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.sim.jvm.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A child JVM that answers each line of its standard input with one line of JSON, and exits when
 * its input ends or a request fails. It responds on standard error, because the JVM may log to
 * standard output at any time. All other output goes to a log file.
 */
public final class WorkerJvm {
  /** Runs in the child, and returns the response to a request. */
  public interface Handler {
    Object handle(String request) throws Exception;
  }

  public static final ObjectMapper JSON = new ObjectMapper();
  private static final String RESPONSE_PREFIX = "answer ";

  private final Process process;
  private final Path log;
  private final PrintStream requests;
  private final Queue<CompletableFuture<String>> pending = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Starts a JVM with this class path, whose main method must call {@link #serve}. */
  public WorkerJvm(List<String> flags, Class<?> main, List<String> arguments, Path log)
      throws IOException {
    this.log = log;
    process =
        ChildJvm.of(flags, main, arguments)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    requests = new PrintStream(process.getOutputStream(), true, UTF_8);
    Thread.ofPlatform().name("worker-responses").daemon().start(this::readResponses);
  }

  public Process process() {
    return process;
  }

  /** Returns a future that completes when the child has exited and all its output is in the log. */
  public CompletableFuture<Void> ended() {
    return ended;
  }

  /** Sends a request. The result fails if the child exits first. */
  public synchronized <T> CompletableFuture<T> call(String request, Class<T> type) {
    CompletableFuture<String> response = new CompletableFuture<>();
    pending.add(response);
    requests.println(request);
    if (ended.isDone()) {
      failPending();
    }
    return response.thenApply(json -> {
      try {
        return JSON.readValue(json, type);
      } catch (IOException e) {
        throw new UncheckedIOException("malformed response to " + request, e);
      }
    });
  }

  private void readResponses() {
    try (BufferedReader lines = process.errorReader(UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith(RESPONSE_PREFIX)) {
          pending.remove().complete(line.substring(RESPONSE_PREFIX.length()));
        } else {
          Files.write(log, List.of(line), StandardOpenOption.APPEND);
        }
      }
    } catch (IOException e) {
      // The process was killed, which closes its streams.
    }
    ended.complete(null);
    failPending();
  }

  private void failPending() {
    pending.forEach(call -> call.completeExceptionally(new IOException("see " + log)));
  }

  /** Runs in the child: creates the handler, and serves requests until the JVM exits. */
  public static void serve(Callable<Handler> factory) {
    PrintStream responses = System.err;
    System.setErr(System.out);
    int status = 1;
    try {
      Handler handler = factory.call();
      var requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String line = requests.readLine(); line != null; line = requests.readLine()) {
        responses.println(RESPONSE_PREFIX + JSON.writeValueAsString(handler.handle(line)));
        responses.flush();
      }
      status = 0;
    } catch (Exception | Error e) {
      e.printStackTrace(System.err);
      // Print the error message last, because the user sees only the end of the output.
      System.err.println("fatal error: " + e.getMessage());
    } finally {
      // Halt the JVM immediately, without notifying peers or waiting for library threads.
      Runtime.getRuntime().halt(status);
    }
  }
}
