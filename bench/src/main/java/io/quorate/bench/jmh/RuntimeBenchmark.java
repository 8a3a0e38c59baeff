// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.api.Session;
import io.quorate.bench.compare.ResourceUsage;
import io.quorate.core.client.ClientOptions;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.AuxCounters;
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
 * Measures the runtime's throughput with an in-memory network and disk, which is an upper bound for
 * any transport and log store. One session keeps a fixed number of commands in flight, from {@code
 * submit} to the completed future. Three replicas and the client share the process.
 *
 * <p>Across the replicas, each command is sealed once, and is verified twice by the codec, three
 * times by the log stores and three times before apply. It allocates 648 bytes of slab (see {@link
 * SlabBenchmark}), 3 × 296 for apply (see {@link ApplierBenchmark}), and about 150 for the client's
 * call, future and receipt.
 *
 * <p>S3 creates one object per batch in an in-memory store, which computes its MD5 and responds
 * immediately. The object stays until a snapshot lets the leader delete it.
 *
 * <p>The secondary results are rates summed over all replicas. They cover slightly more time than
 * the score, so compare them only with each other: {@code cpuMicros}, {@code batches} and {@code
 * messages} relate to {@code applied / 3} commands.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class RuntimeBenchmark {

  /** The backend. {@link Benchmarks} replaces this default with all plugins on the class path. */
  @Param("raft")
  public String backend = "raft";

  /** Number of commands in flight. The session window limits it to 1,024. */
  @Param({"1", "16", "256"})
  public int outstanding = 1;

  /**
   * Where callbacks run: on the thread that delivers the response, or on the client's default
   * executor.
   */
  @Param({"direct"})
  public String callbacks = "direct";

  private final byte[] command = BenchmarkCommands.payload();
  private Window window = new Window(0);
  private @Nullable InMemoryBenchmarkCluster group;
  private @Nullable Session session;

  /** The counters of one iteration, summed over all replicas. */
  @AuxCounters(AuxCounters.Type.OPERATIONS)
  @State(Scope.Thread)
  public static class Counters {
    /** The number of commands applied, summed over all replicas. */
    public long applied;

    /** The number of batches proposed. */
    public long batches;

    /** The number of messages sent between replicas. */
    public long messages;

    /** CPU time of the whole process. */
    public long cpuMicros;

    private long appliedBefore;
    private long batchesBefore;
    private long messagesBefore;
    private long cpuMicrosBefore;

    /** Records the starting values. JMH clears the public fields afterwards. */
    @Setup(Level.Iteration)
    public void begin(RuntimeBenchmark benchmark) {
      InMemoryBenchmarkCluster running = benchmark.requireCluster();
      appliedBefore = running.counterTotal("commands_applied");
      batchesBefore = running.counterTotal("batches_proposed");
      messagesBefore = running.counterTotal("messages_sent");
      cpuMicrosBefore = ResourceUsage.processCpuNanos() / 1000;
    }

    /** Computes how much each counter increased during the iteration. */
    @TearDown(Level.Iteration)
    public void end(RuntimeBenchmark benchmark) {
      InMemoryBenchmarkCluster running = benchmark.requireCluster();
      applied = running.counterTotal("commands_applied") - appliedBefore;
      batches = running.counterTotal("batches_proposed") - batchesBefore;
      messages = running.counterTotal("messages_sent") - messagesBefore;
      cpuMicros = ResourceUsage.processCpuNanos() / 1000 - cpuMicrosBefore;
    }
  }

  /** Starts the group and waits until it has a leader and a session. */
  @Setup
  public void start() throws InterruptedException, ExecutionException, TimeoutException {
    InMemoryBenchmarkCluster started =
        new InMemoryBenchmarkCluster(BenchmarkBackends.withoutLinger(backend), executor());
    group = started;
    session = started.client().openSession().get(Window.TIMEOUT_SECONDS, TimeUnit.SECONDS);
    window = new Window(outstanding);
  }

  /** Stops the group, even if a command failed. */
  @TearDown
  public void stop() {
    InMemoryBenchmarkCluster started = group;
    if (started != null) {
      started.close();
    }
  }

  /** Submits a command as soon as the in-flight limit allows. */
  @Benchmark
  public void submit(Counters counters) throws InterruptedException {
    if (!window.acquire()) {
      throw new IllegalStateException("no command completed in time" + requireCluster().describe());
    }
    window.releaseAfter(Objects.requireNonNull(session).submit(command));
  }

  private Executor executor() {
    return switch (callbacks) {
      case "direct" -> ClientOptions.DIRECT;
      case "default" -> ClientOptions.DEFAULT.callbacks();
      default ->
          throw new IllegalArgumentException(
              "the 'callbacks' parameter must be 'direct' or 'default', was " + callbacks);
    };
  }

  private InMemoryBenchmarkCluster requireCluster() {
    return Objects.requireNonNull(group);
  }
}
