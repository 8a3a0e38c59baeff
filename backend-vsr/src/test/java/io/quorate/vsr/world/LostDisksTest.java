// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests repeated disk loss (VRR §4.3) in randomly configured groups, combined with crashes,
 * partitions and delayed messages. Only a minority is recovering at any time.
 */
final class LostDisksTest {
  private static final int ROUNDS = 40;
  private static final Duration LONG = Duration.ofSeconds(60);

  @Test
  void noAcknowledgedOpIsLost() {
    assertThat(runAndCountDiskLosses(12)).isGreaterThan(20);
  }

  @Test
  @Tag("slow")
  void noAcknowledgedOpIsLostForManySeeds() {
    assertThat(runAndCountDiskLosses(300)).isGreaterThan(500);
  }

  private static long runAndCountDiskLosses(int seeds) {
    return LongStream.rangeClosed(1, seeds)
        .parallel()
        .map(seed -> new DiskLossSimulation(seed).run())
        .sum();
  }

  /** One simulation run with a given seed. */
  private static final class DiskLossSimulation {
    private final Random random;
    private final Scenario s;
    private final int nodes;
    private final TreeSet<Integer> lost = new TreeSet<>();
    private final List<Pending> writes = new ArrayList<>();
    private long losses;

    DiskLossSimulation(long seed) {
      random = new Random(seed);
      nodes = seed % 3 == 0 ? 5 : 3;
      s = Scenario.of(VsrWorlds.swarm()).nodes(nodes).seed(seed).start();
    }

    long run() {
      for (int round = 0; round < ROUNDS; round++) {
        if (round % 2 == 0) {
          writes.add(s.client(1 + round % 4).add(7, 1));
        }
        injectFault();
        s.run(Duration.ofMillis(random.nextInt(400)));
        lost.removeIf(number -> isRecovered(s.node(number)));
      }
      s.heal();
      s.cluster().nodes().forEach(s::restart);
      for (int i = 1; i <= nodes; i++) {
        SimNode node = s.node(i);
        s.until(() -> isRecovered(node), LONG, node.id() + " has recovered");
      }
      writes.forEach(s::await);
      assertThat(s.read(5, 7)).isEqualTo(writes.size());
      s.check();
      return losses;
    }

    private static boolean isRecovered(SimNode node) {
      ReplicaStatus status = node.status();
      return status != null && status.role() != Role.RECOVERING;
    }

    private void injectFault() {
      int number = 1 + random.nextInt(nodes);
      SimNode node = s.node(number);
      switch (random.nextInt(8)) {
        case 0 -> {
          s.crash(node);
          s.restart(node);
        }
        case 1 -> s.isolate(node);
        case 2, 3 -> s.heal();
        case 4 -> clog(node);
        case 5 -> {
          s.pause(node);
          s.run(Duration.ofMillis(random.nextInt(600)));
          s.resume(node);
        }
        default -> {
          // Only a minority may be recovering from disk loss at any time.
          if (lost.contains(number) || lost.size() < (nodes - 1) / 2) {
            lost.add(number);
            losses++;
            node.loseDisk();
            s.run(Duration.ofMillis(random.nextInt(100)));
            s.restart(node);
          }
        }
      }
    }

    private void clog(SimNode node) {
      SimNode other = s.node(1 + random.nextInt(nodes));
      if (other != node) {
        s.happens(
            "clog " + node.id() + " " + other.id() + " for " + random.nextInt(50, 900) + "ms");
      }
    }
  }
}
