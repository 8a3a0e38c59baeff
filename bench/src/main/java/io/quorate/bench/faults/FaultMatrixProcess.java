// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.faults;

import io.quorate.bench.TempDirectories;
import io.quorate.bench.WorkerJvm;
import io.quorate.bench.compare.RunFailedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Computes the fault matrix in a child JVM. In the JVM of a benchmark, the simulator's classes
 * would change how the JIT compiler optimizes the measured code.
 */
public final class FaultMatrixProcess implements AutoCloseable {
  private final Path log = Files.createTempFile("quorate-matrix-", ".log");
  private final WorkerJvm worker;
  private final CompletableFuture<FaultMatrix> matrix;

  /** Starts the computation. */
  public FaultMatrixProcess(List<String> backends) throws IOException {
    // In such a short run, the optimizing compiler costs more time than it saves.
    worker =
        new WorkerJvm(List.of("-XX:TieredStopAtLevel=1"), FaultMatrixProcess.class, backends, log);
    matrix = worker.call("compute", FaultMatrix.class);
  }

  /** Runs the child. */
  public static void main(String[] backends) {
    List<FaultScenario> faults = List.of(FaultScenario.values());
    WorkerJvm.serve(
        () -> _ -> FaultMatrix.compute(List.of(backends), faults, 1, FaultMatrix.DEFAULT_SEEDS));
  }

  /** Returns the matrix after the child process has exited. */
  public FaultMatrix await() {
    try {
      FaultMatrix result = matrix.join();
      close();
      return result;
    } catch (CompletionException e) {
      throw new RunFailedException(
          "cannot compute the fault matrix. Pass --no-fault-matrix to skip it; "
              + Objects.requireNonNullElse(e.getCause(), e).getMessage(),
          e);
    }
  }

  /** Lets the computation overlap with the discarded warm-up round, but not with any other. */
  public void beforeRound(int round) {
    if (round > 0) {
      await();
    }
  }

  /** Stops the child, and deletes its log unless it has failed. */
  @Override
  public void close() {
    if (!matrix.isCompletedExceptionally()) {
      TempDirectories.delete(log);
    }
    worker.process().destroyForcibly().onExit().join();
  }
}
