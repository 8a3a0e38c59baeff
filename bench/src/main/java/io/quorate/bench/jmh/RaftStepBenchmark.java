// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.Entry;
import io.quorate.core.port.Backend;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.raft.message.RaftMessage.AppendEntries;
import io.quorate.raft.message.RaftMessage.AppendOk;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * Measures the cost of a batch on the loop thread of a Raft leader and of a follower. Results are
 * per batch.
 *
 * <p>The leader seals the batch, builds one AppendEntries for both followers, issues one write and
 * handles two AppendOk messages. It allocates the entry and about 1.5 KB of digests, messages and
 * events. The follower does no hashing, because entries are verified when they are decoded. It
 * allocates about 500 bytes for the message, the write and the acknowledgement.
 */
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class RaftStepBenchmark extends ComponentBenchmark {
  private static final long CHAIN_BYTES_MAX = 32L << 20;
  private static final int CHAIN_ENTRIES_MAX = 4096;
  private static final NodeId LEADER = BenchmarkBackends.MEMBERS.get(0);

  /** The number of commands per batch. */
  @Param({"1", "64", "1024"})
  public int batch = 1;

  private final Backend raft = BenchmarkBackends.named("raft");
  private final RecordingOutputSink effects = new RecordingOutputSink();
  private PrebuiltProposal proposal = PrebuiltProposal.of(1);
  private SingleThreadedCluster group = new SingleThreadedCluster(raft);
  private List<NodeId> followers = List.of();
  private Now now = new Now(0, 0);
  private Entry[] chain = {};
  private int nextEntry;
  private ReplicaCore follower = newFollower();

  /** Elects the leader and builds the entries to send to the follower. */
  @Setup
  public void elect() {
    proposal = PrebuiltProposal.of(batch);
    group = new SingleThreadedCluster(raft);
    followers = group.followers();
    now = group.now();
    long entries = CHAIN_BYTES_MAX / ((long) batch * BenchmarkCommands.RECORD_BYTES);
    chain = BenchmarkCommands.chain((int) Math.min(CHAIN_ENTRIES_MAX, entries), batch);
    nextEntry = chain.length;
  }

  /** Proposes a batch on the leader, and commits it once it is durable on all replicas. */
  @Benchmark
  public long leaderCommitsBatch() {
    ReplicaCore leader = group.leader();
    leader.step(new Event.Submitted(proposal), now, effects);
    long slot = effects.proposed;
    if (!(effects.lastMessage instanceof AppendEntries append)) {
      throw new IllegalStateException(
          "expected AppendEntries from the leader, but got " + effects.lastMessage);
    }
    leader.step(new Event.Persisted(effects.token), now, effects);
    for (int i = 0; i < followers.size(); i++) {
      AppendOk ok = new AppendOk(append.term(), slot, append.round(), false, false);
      leader.step(new Event.Received(followers.get(i), ok), now, effects);
    }
    Check.that(
        effects.committed == slot, "expected commit slot %s, but was %s", slot, effects.committed);
    leader.step(new Event.Applied(slot), now, effects);
    return slot;
  }

  /** Appends and persists a batch on a follower, and commits the previous batch. */
  @Benchmark
  public long followerTakesBatch() {
    if (nextEntry == chain.length) {
      follower = newFollower();
      nextEntry = 0;
    }
    Entry entry = chain[nextEntry];
    nextEntry++;
    long prev = entry.slot() - 1;
    ChainHash prevHash = entry.parentHash();
    AppendEntries append =
        new AppendEntries(
            1, prev, prev == 0 ? 0 : 1, prevHash, prev, 1, Long.MAX_VALUE, 0, 0, List.of(entry));
    long messages = effects.messages;
    follower.step(new Event.Received(LEADER, append), now, effects);
    follower.step(new Event.Persisted(effects.token), now, effects);
    if (prev > 0) {
      follower.step(new Event.Applied(prev), now, effects);
    }
    Check.that(
        effects.messages == messages + 1, "the follower did not acknowledge slot %s", entry.slot());
    return effects.token;
  }

  private ReplicaCore newFollower() {
    ReplicaCore core = raft.core(BenchmarkBackends.seat(BenchmarkBackends.MEMBERS.get(1)));
    core.restore(DurableState.empty(), now, effects);
    return core;
  }
}
