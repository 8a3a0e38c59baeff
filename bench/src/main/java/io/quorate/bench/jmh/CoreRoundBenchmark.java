// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.core.port.Backend;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * Measures the protocol logic in isolation, without threads, serialization, network or disk. One
 * batch is replicated across three protocol cores, from the proposal to the last acknowledgement.
 * Results are per batch.
 *
 * <p>Every protocol hashes the batch once, with SHA-256 and CRC32C. Raft needs 2 AppendEntries and
 * 2 AppendOk messages, 3 writes and about 10 steps. It allocates the entry once, plus about 3.5 KB
 * of messages, events and digests regardless of batch size. VSR needs 2 Prepare and 2 PrepareOk
 * messages and 3 writes, and Paxos does the same with Accept and Accepted. S3 creates one object,
 * whose MD5 the store computes, and sends 2 pushes.
 */
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class CoreRoundBenchmark extends ComponentBenchmark {
  /** The backend. {@link Benchmarks} replaces this default with all plugins on the class path. */
  @Param("raft")
  public String backend = "raft";

  /** The number of commands per batch. */
  @Param({"1", "64", "1024"})
  public int batch = 1;

  private PrebuiltProposal proposal = PrebuiltProposal.of(1);
  private @Nullable SingleThreadedCluster group;

  /** Elects a leader. */
  @Setup
  public void elect() {
    Backend chosen = BenchmarkBackends.withoutLinger(backend);
    proposal = PrebuiltProposal.of(batch);
    group = new SingleThreadedCluster(chosen);
  }

  /** Proposes and commits one batch. */
  @Benchmark
  public long round() {
    return Objects.requireNonNull(group).commit(proposal);
  }
}
