// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.Session;
import io.quorate.bench.guice.TransportPlugins;
import io.quorate.core.check.Check;
import io.quorate.core.client.ClientOptions;
import io.quorate.s3.endpoint.LatencyModel;
import io.quorate.samples.counter.Counter;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Runs the same three workloads on every backend, using the public client API with its default
 * settings. {@code docs/benchmarking/bench-command.md} describes the method.
 *
 * <p>The annotations apply to forked runs, where each JVM starts cold. {@link BenchmarkSelection}
 * defines the shorter iteration times that the default run uses.
 */
@State(Scope.Benchmark)
@Fork(1)
@Warmup(iterations = 15, time = 1)
@Measurement(iterations = 10, time = 1)
public class SharedBenchmark {
  static final String MEMORY = "memory";
  static final String GRPC = TransportPlugins.DEFAULT;
  static final List<String> DEFAULT_VARIANTS = List.of(MEMORY, GRPC);

  /** The backend. {@link Benchmarks} replaces this default with all plugins on the class path. */
  @Param("raft")
  public String backend = "raft";

  /**
   * The network and storage: {@code memory} for an {@link InMemoryBenchmarkCluster}, or the name of
   * the transport of a {@link NetworkBenchmarkCluster}.
   */
  @Param({MEMORY, GRPC})
  public String variant = MEMORY;

  private final byte[] command = BenchmarkCommands.payload();
  private final byte[] query = new byte[1];
  private @Nullable BenchmarkCluster group;
  private @Nullable Session session;

  /**
   * The state of the closed-loop callers. Each caller submits its next command when the previous
   * one completes.
   */
  @State(Scope.Thread)
  public static class Callers {
    /** The number of commands in flight. */
    @Param("256")
    public int callers = 256;

    private Window window = new Window(0);

    /** Makes all callers ready to submit. */
    @Setup
    public void start() {
      window = new Window(callers);
    }

    /**
     * Submits a new command for each caller that became idle between iterations, so that commands
     * completed between iterations are not counted.
     */
    @Setup(Level.Iteration)
    public void resume(SharedBenchmark benchmark) {
      for (int idle = window.acquireAll(); idle > 0; idle--) {
        window.releaseAfter(benchmark.write());
      }
    }
  }

  /** Starts the group, and waits until it has a leader and a session. */
  @Setup
  public void start()
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    BenchmarkCluster started =
        variant.equals(MEMORY)
            ? new InMemoryBenchmarkCluster(
                BenchmarkBackends.named(backend), ClientOptions.DEFAULT.callbacks())
            : new NetworkBenchmarkCluster(
                backend,
                BenchmarkBackends.settings(backend, variant),
                LatencyModel.NONE,
                Counter::new);
    try {
      session = started.client().openSession().get(Window.TIMEOUT_SECONDS, TimeUnit.SECONDS);
      group = started;
    } finally {
      // JMH does not call the teardown method after a failed setup.
      if (group == null) {
        started.close();
      }
    }
  }

  /** Stops the group. */
  @TearDown
  public void stop() {
    Objects.requireNonNull(group).close();
  }

  /** Measures write throughput with a fixed number of commands in flight. */
  @Benchmark
  @BenchmarkMode(Mode.Throughput)
  @OutputTimeUnit(TimeUnit.SECONDS)
  public void writeThroughput(Callers callers) throws InterruptedException {
    Check.that(callers.window.acquire(), "no command completed in time");
    callers.window.releaseAfter(write());
  }

  /** Submits one command and waits for its result. */
  @Benchmark
  @BenchmarkMode(Mode.AverageTime)
  @OutputTimeUnit(TimeUnit.MICROSECONDS)
  public Receipt writeLatency() throws InterruptedException, ExecutionException {
    return write().get();
  }

  /** Sends one linearizable query and waits for its result. */
  @Benchmark
  @BenchmarkMode(Mode.AverageTime)
  @OutputTimeUnit(TimeUnit.MICROSECONDS)
  public byte[] linearizableRead() throws InterruptedException, ExecutionException {
    return Objects.requireNonNull(group).client().read(query, ReadConsistency.LINEARIZABLE).get();
  }

  private CompletableFuture<Receipt> write() {
    return Objects.requireNonNull(session).submit(command);
  }
}
