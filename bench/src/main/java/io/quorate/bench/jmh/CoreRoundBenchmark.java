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
 * What does a protocol cost by itself: one batch through the cores of three replicas, from the
 * leader's proposal to everybody's acknowledgement, without threads, codec, network or disk?
 *
 * <p>Raft, per batch: one seal (SHA-256 and CRC32C over the slab), 2 Append and 2 AppendOk, 3
 * writes, 10 steps or so. Allocated: the entry's bytes once, and some 3.5 KB of messages, events
 * and digests whatever the batch holds. VSR, per batch: the same seal, 2 Prepare and 2 PrepareOk, 3
 * writes. Paxos: the same with Accept and Accepted. S3: the same seal, one object created (and its
 * MD5, which stores compute), 2 pushes. All figures are per batch.
 */
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class CoreRoundBenchmark extends ComponentBenchmark {
  /** The backend. {@link Benchmarks} replaces this default with all plug-ins on the class path. */
  @Param("raft")
  public String backend = "raft";

  /** Commands in the batch. */
  @Param({"1", "64", "1024"})
  public int batch = 1;

  private FixedProposal proposal = FixedProposal.of(1);
  private @Nullable CoreGroup group;

  /** Elects a leader. */
  @Setup
  public void elect() {
    Backend chosen = Backends.withoutLinger(backend);
    proposal = FixedProposal.of(batch);
    group = new CoreGroup(chosen);
  }

  /** One batch from proposal to commit. */
  @Benchmark
  public long round() {
    return Objects.requireNonNull(group).commit(proposal);
  }
}
