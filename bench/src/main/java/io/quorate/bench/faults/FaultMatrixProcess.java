// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.faults;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.bench.compare.RunFailedException;
import io.quorate.sim.jvm.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Computes the fault matrix in a child JVM. In the JVM of a benchmark, the simulator's classes
 * would change how the JIT compiler optimizes the measured code.
 */
public final class FaultMatrixProcess implements AutoCloseable {
  private static final String RESULT_PREFIX = "matrix ";

  private final List<String> backends;
  private @Nullable Process process;
  private @Nullable FaultMatrix result;

  public FaultMatrixProcess(List<String> backends) {
    this.backends = List.copyOf(backends);
  }

  /** Prints the matrix of the given backends for the parent process. */
  public static void main(String[] backends) throws IOException {
    FaultMatrix matrix =
        FaultMatrix.compute(
            List.of(backends), List.of(FaultScenario.values()), 1, FaultMatrix.DEFAULT_SEEDS);
    System.out.println(RESULT_PREFIX + new ObjectMapper().writeValueAsString(matrix));
  }

  /** Computes the matrix during the discarded warm-up round, and completes it before any other. */
  public void beforeRound(int round) {
    if (round > 0) {
      await();
    } else {
      start();
    }
  }

  private void start() {
    if (process != null) {
      return;
    }
    // In such a short run, the optimizing compiler costs more time than it saves.
    ProcessBuilder builder =
        ChildJvm.of(List.of("-XX:TieredStopAtLevel=1"), FaultMatrixProcess.class, backends)
            .redirectErrorStream(true);
    try {
      process = builder.start();
    } catch (IOException e) {
      throw failure(e.toString(), e);
    }
  }

  /** Returns the matrix after the child process has finished. Starts the process if necessary. */
  public FaultMatrix await() {
    if (result == null) {
      start();
      try (BufferedReader reader =
          Objects.requireNonNull(process).inputReader(StandardCharsets.UTF_8)) {
        List<String> lines = reader.lines().toList();
        String json =
            lines.stream()
                .filter(line -> line.startsWith(RESULT_PREFIX))
                .findFirst()
                .orElseThrow(() -> failure(String.join("\n", lines), null));
        result =
            new ObjectMapper().readValue(json.substring(RESULT_PREFIX.length()), FaultMatrix.class);
      } catch (IOException e) {
        throw failure(e.toString(), e);
      }
    }
    return result;
  }

  private static RunFailedException failure(String reason, @Nullable Throwable cause) {
    return new RunFailedException(
        "cannot compute the fault matrix. Pass --no-fault-matrix to skip it. " + reason, cause);
  }

  @Override
  public void close() {
    if (process != null) {
      process.destroy();
    }
  }
}
