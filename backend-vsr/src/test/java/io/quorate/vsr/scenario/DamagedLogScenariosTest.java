// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.scenario;

import static io.quorate.sim.contract.DamagedLogStories.checkRepaired;
import static io.quorate.sim.contract.DamagedLogStories.corrupt;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Slab;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.contract.LogRepairContract;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.world.VsrWorlds;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that corrupt ops are repaired from intact copies on peers. */
public final class DamagedLogScenariosTest extends VsrTestCluster implements LogRepairContract {

  @Override
  public SimBackend withDefaults() {
    return VsrWorlds.with(VsrConfig.defaults());
  }

  @Override
  public Scenario startGroup() {
    start(3, 11);
    return s;
  }

  @Test // The next primary repairs its log before it starts the view.
  public void repairsNextPrimary() {
    start(3, 11);
    s.puts(1, 30, 100);
    SimNode next = primary(1);
    s.crash(next);
    corrupt(next, 3, 12, 13, 14, next.disk().lastSlot());
    s.crash(primary(0));
    s.restart(next);
    awaitNewLeader(primary(0));
    s.puts(2, 5, 100);
    checkRepaired(s);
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
    use(
        Scenario.of(VsrWorlds.with(eager))
            .limits(CheckpointScenariosTest.FREQUENT_CHECKPOINTS)
            .seed(11)
            .start());

    SimNode next = primary(1);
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
    corrupt(next, op - 1);
    s.crash(old);
    s.restart(next);
    awaitNewLeader(old, third);
    assertThat(s.leader()).isEqualTo(next);
    awaitNewLeader(old, next);
    assertThat(s.count("note.vsr §4.1 resigns")).isPositive();
    s.until(() -> next.disk().damaged().isEmpty(), TIMEOUT, "a snapshot replaces the corrupt op");
    s.restart(old);
    checkRepaired(s);
    assertThat(s.count("snapshot.installed")).isPositive();
  }

  // If two copies of an op are corrupt, too few replicas can report it as absent, so the view
  // change must wait.
  @Test
  public void twoCorruptCopiesBlockViewChange() {
    start(3, 7);
    SimNode late = primary(1);
    s.crash(late);
    s.puts(1, 1, 100);
    s.run(Duration.ofSeconds(1));
    final long op = committed();
    for (int i = 0; i < 3; i += 2) {
      SimNode node = primary(i);
      assertThat(node.disk().lastSlot()).isEqualTo(op);
      s.crash(node);
      corrupt(node, op);
    }
    s.cluster().nodes().forEach(s::restart);
    Pending read = s.client(2).get(1);
    s.run(Duration.ofSeconds(10));
    assertThat(s.count("note.vsr §4.2 wait")).isPositive();
    assertThat(s.cluster().leader()).as("no view may start without the op").isNull();
    assertThat(read.succeeded()).isFalse();
    assertThat(primary(0).disk().lastSlot()).isEqualTo(op);
    assertThat(primary(2).disk().lastSlot()).isEqualTo(op);
  }

  // A corrupt op can be discarded if enough replicas report it as absent to prove that it was never
  // committed.
  @Test
  public void discardsUncommittedCorruptOp() {
    start(3, 7);
    pinClient(1, old);
    s.isolate(old);
    final List<Pending> lost = prepareWhileIsolated(old, 1, 1);
    final long op = old.disk().lastSlot();
    s.cluster().nodes().forEach(s::crash);
    corrupt(old, op);
    healNetwork();
    s.cluster().nodes().forEach(s::restart);
    awaitNewLeader();
    s.until(lost.get(0)::isDone, Duration.ofSeconds(20), "the client learns the outcome");
    checkRepaired(s);
  }
}
