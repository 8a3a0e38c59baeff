// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.identity.Membership;
import io.quorate.core.log.Entry;
import io.quorate.core.port.Backend;
import io.quorate.core.recovery.ForcedRecovery;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Loses three of five replicas, and chooses between a deposed leader with a long log and a follower
 * of its successor.
 */
final class SurvivorChoiceScenario {
  private static final int UNCOMMITTED_WRITES = 8;

  /** Steps 3 and 4 of "Choose the survivor" in docs/operating/recovery.md. */
  private static final Comparator<Survivor> BY_EPOCH_THEN_LENGTH =
      Comparator.comparingLong((Survivor one) -> one.plan().logEpoch())
          .thenComparingLong(Survivor::lastSlot);

  private record Survivor(SimNode node, ForcedRecovery plan) {
    long lastSlot() {
      return plan.head().slot();
    }

    boolean hasCommittedEntriesOf(Survivor other) {
      long slot = other.plan.commitSlot();
      return lastSlot() >= slot
          && plan.entryEpochs()
              .floorEntry(slot)
              .getValue()
              .equals(other.plan.entryEpochs().get(slot));
    }
  }

  private SurvivorChoiceScenario() {}

  static void run(SimBackend backend) {
    Scenario s = Scenario.of(backend).nodes(5).start();
    s.puts(1, 1, 0);
    SimNode deposed = s.leader();
    s.isolate(deposed);
    for (int i = 0; i < UNCOMMITTED_WRITES; i++) {
      s.happens("write-to " + deposed.id() + " by " + (i + 1));
      s.run(Duration.ofMillis(10));
    }
    s.crash(deposed);
    SimNode successor = s.untilLeader();
    s.puts(1, 1, 0);
    s.run(Duration.ofMillis(100));
    Entry committed = Objects.requireNonNull(s.cluster().oracle().entry(successor.commitSlot()));
    SimNode follower = s.follower(1) == deposed ? s.follower(2) : s.follower(1);
    s.cluster().nodes().forEach(s::crash);

    Survivor stale = dryRun(s.cluster(), deposed);
    Survivor current = dryRun(s.cluster(), follower);
    assertThat(stale.lastSlot())
        .as("last slot of the deposed leader")
        .isGreaterThan(current.lastSlot());
    // The order must also be right on its own, because a replica may record a commit late.
    List<Survivor> both = List.of(stale, current);
    for (List<Survivor> candidates : List.of(withAllCommittedEntries(both), both)) {
      SimNode chosen = Collections.max(candidates, BY_EPOCH_THEN_LENGTH).node();
      assertThat(chosen.disk().hashAt(committed.slot()))
          .withFailMessage("%s lacks the acknowledged write", chosen)
          .isEqualTo(committed.hash());
    }
  }

  /** Step 2 of "Choose the survivor" in docs/operating/recovery.md. */
  private static List<Survivor> withAllCommittedEntries(List<Survivor> survivors) {
    Survivor committer =
        Collections.max(survivors, Comparator.comparingLong(one -> one.plan().commitSlot()));
    return survivors.stream().filter(one -> one.hasCommittedEntriesOf(committer)).toList();
  }

  private static Survivor dryRun(SimCluster group, SimNode node) {
    SimDisk disk = node.disk();
    Membership members = Membership.read(disk.members(), node.id(), group.members(), 0);
    try {
      return new Survivor(
          node,
          ForcedRecovery.plan(
              group.backend(),
              node.id(),
              members,
              disk.openLog(),
              disk.openSnapshots(),
              0,
              _ -> true));
    } catch (Backend.CannotRecover e) {
      throw new AssertionError("the dry run rejected " + node, e);
    }
  }
}
