// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Slab;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.contract.SmallLimits;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import io.quorate.sim.world.World;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.world.VsrWorlds;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that all replicas take checkpoints at the same ops and with the same state (VRR §5.1). */
public final class CheckpointScenariosTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Limits that trigger a checkpoint every few dozen ops. */
  private static final RuntimeLimits FREQUENT_CHECKPOINTS = SmallLimits.of(3_000, 2, 1_000);

  private static TreeSet<Long> checkpoints(SimNode node) {
    return new TreeSet<>(node.disk().snapshotSlots());
  }

  // Replicas that restarted, lagged or received a snapshot must also checkpoint at the same ops.
  @Test
  public void allReplicasCheckpointAtSameOps() {
    Scenario s =
        Scenario.of(VsrWorlds.with(VsrConfig.defaults()))
            .limits(FREQUENT_CHECKPOINTS)
            .seed(5)
            .start();
    List<TreeSet<Long>> seen = new ArrayList<>();
    s.cluster().nodes().forEach(node -> seen.add(new TreeSet<>()));
    for (int round = 0; round < 12; round++) {
      SimNode other = s.node(1 + round % 3);
      if (round % 2 == 1) {
        s.crash(other);
      } else {
        s.isolate(other);
      }
      s.until(() -> s.cluster().leader() != null, TIMEOUT, "a primary is elected");
      s.puts(1, 12, 0);
      s.heal();
      s.restart(other);
      s.puts(2, 6, 0);
      s.untilEqual();
      s.run(Duration.ofMillis(100));
      for (int i = 0; i < 3; i++) {
        seen.get(i).addAll(checkpoints(s.node(i + 1)));
      }
    }
    s.check();
    assertThat(s.count("apply.checkpoint logged")).isGreaterThanOrEqualTo(6);
    TreeSet<Long> all = new TreeSet<>();
    seen.forEach(all::addAll);
    // A lagging or busy replica may skip a checkpoint, but never takes an extra one.
    assertThat(all).hasSizeLessThanOrEqualTo((int) s.count("apply.checkpoint logged"));
    seen.forEach(each -> assertThat(each).hasSizeGreaterThanOrEqualTo(4));
  }

  /**
   * A state machine that can count one command twice, so that its state diverges while its results
   * stay the same.
   */
  private static final class FaultyCounter implements StateMachine {
    private final long doubleCountedIndex;
    private long value;

    FaultyCounter(long doubleCountedIndex) {
      this.doubleCountedIndex = doubleCountedIndex;
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      value += context.index() == doubleCountedIndex ? 2 : 1;
      return new byte[0];
    }

    @Override
    public byte[] query(byte[] query) {
      return digest();
    }

    @Override
    public byte[] digest() {
      byte[] state = new byte[Long.BYTES];
      Bytes.putLong(state, 0, value);
      return state;
    }

    /**
     * Returns a constant snapshot, so that the replicas detect the divergence before the simulator
     * does.
     */
    @Override
    public SnapshotSource capture() {
      return out -> out.write(new byte[Long.BYTES]);
    }

    @Override
    public void restore(InputStream in, int writtenBy) throws IOException {
      value = Bytes.getLong(in.readAllBytes(), 0);
    }
  }

  private static World run(NodeId divergentNode) {
    Scenario s =
        Scenario.of(VsrWorlds.with(VsrConfig.defaults()))
            .limits(FREQUENT_CHECKPOINTS)
            .stateMachines(node -> new FaultyCounter(node.equals(divergentNode) ? 20 : 0))
            .startCold();
    World world = s.world();
    try (ReplicatedLog client = s.cluster().client("c1", ClientOptions.DEFAULT)) {
      for (int i = 0; i < 100 && world.failure() == null; i++) {
        CompletableFuture<?> done = client.submitIdempotent(new byte[] {1});
        world.runUntil(
            () -> done.isDone() || world.failure() != null, world.now() + 60_000_000_000L);
      }
      world.runUntil(world.now() + 2_000_000_000L);
    }
    return world;
  }

  @Test
  public void detectsDivergedReplicaAtNextCheckpoint() {
    assertThat(run(NodeId.of("none")).failure()).isNull();
    // The diverging replica n1 is a backup, because n2 is the primary of the first view.
    World world = run(NodeId.of("n1"));
    assertThat(world.failure())
        .startsWith("n1 halted")
        .contains("the state digest after command 24 differs from the value computed by n2 and n3");
  }

  @Test
  public void divergedPrimaryHalts() {
    World world = run(NodeId.of("n2"));
    assertThat(world.failure())
        .startsWith("n2 halted")
        .contains("the state digest after command 24 differs from the value computed by n1 and n3");
  }

  private static boolean hasCheckpoint(@Nullable Entry entry) {
    if (entry == null || entry.kind() != EntryKind.COMMANDS) {
      return false;
    }
    Slab.Cursor cursor = new Slab.Cursor();
    cursor.reset(entry);
    while (cursor.advance()) {
      if (cursor.kind() == CommandKind.CHECKPOINT) {
        return true;
      }
    }
    return false;
  }

  // A new primary must step down to receive a snapshot if one of its unapplied ops is corrupt and
  // its peers have compacted that op.
  @Test
  public void primaryWithUnrepairableOpStepsDownForSnapshot() {
    VsrConfig eager = VsrConfig.defaults().with(new VsrConfig.Snapshots(1 << 20, 0));
    Scenario s = Scenario.of(VsrWorlds.with(eager)).limits(FREQUENT_CHECKPOINTS).seed(11).start();
    // Primaries rotate in name order, starting with n2.
    SimNode old = s.node(2);
    SimNode next = s.node(3);
    SimNode third = s.node(1);
    s.untilEqual();
    Pending write;
    do {
      write = s.client(1).add(7, 1);
      Pending last = write;
      s.until(
          () -> last.isDone() || hasCheckpoint(next.disk().entry(next.disk().lastSlot())),
          TIMEOUT,
          "the next op is written");
    } while (!hasCheckpoint(next.disk().entry(next.disk().lastSlot())));
    s.crash(next);
    long op = next.disk().lastSlot();
    s.await(write);
    s.until(
        () -> old.disk().base().slot() >= op && third.disk().base().slot() >= op,
        TIMEOUT,
        "the peers have compacted the ops");
    assertThat(next.disk().rotEntry(op - 1, 900)).isTrue();
    s.crash(old);
    s.restart(next);
    s.untilAnotherLeads(TIMEOUT, old, third);
    assertThat(s.leader()).isEqualTo(next);
    s.untilAnotherLeads(TIMEOUT, old, next);
    assertThat(s.count("note.vsr §4.1 resigns")).isPositive();
    s.until(() -> next.disk().damaged().isEmpty(), TIMEOUT, "a snapshot replaces the corrupt op");
    s.restart(old);
    s.check();
    assertThat(s.cluster().nodes()).allMatch(node -> node.disk().damaged().isEmpty());
    assertThat(s.count("node.halted by storage") + s.count("disk.start refused")).isZero();
    assertThat(s.count("snapshot.installed")).isPositive();
  }
}
