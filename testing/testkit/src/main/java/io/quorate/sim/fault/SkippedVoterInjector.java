// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.core.group.Configuration;
import io.quorate.core.identity.Membership;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.runtime.switching.BackendSwitchStatus.Phase;
import io.quorate.sim.cluster.SimBackendSwitchManager;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.world.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Forces a switch from S3 without one voter. That voter returns, commits entries and is wiped. Its
 * only peer is then an outdated voter that has never connected to it.
 */
public final class SkippedVoterInjector implements BackendSwitchScheduler.Checks {
  private static final long MILLI = 1_000_000;
  private static final long POLL_MILLIS = 10;
  private static final long WAIT_MILLIS_MAX = 5_000;

  private final SimCluster cluster;
  private final FaultInjector injector;
  private final SimBackendSwitchManager switching;
  private final SimRandom random;
  private boolean active;

  /** Creates an injector whose faults end when {@code injector} is stopped. */
  public SkippedVoterInjector(
      SimCluster cluster, FaultInjector injector, SimBackendSwitchManager switching) {
    this.cluster = cluster;
    this.injector = injector;
    this.switching = switching;
    random = cluster.world().random("faults/" + FaultScheduleGenerator.SWITCH_SKIPPED);
  }

  @Override
  public List<SimNode> begin(SimNode leader, Configuration members) {
    if (active) {
      return List.of();
    }
    List<SimNode> others = new ArrayList<>(members.voters().stream().map(cluster::node).toList());
    if (cluster.bucket() == null
        || others.size() < 3
        || !others.stream().allMatch(this::isCurrent)
        || !others.remove(leader)) {
      return BackendSwitchScheduler.runningMembers(cluster, leader, members);
    }
    SimNode skipped = others.remove(random.below(others.size()));
    if (!cluster.expend(skipped.machine())) {
      return BackendSwitchScheduler.runningMembers(cluster, leader, members);
    }
    List<SimNode> checked = new ArrayList<>(others);
    checked.add(leader);
    SimNode outdated = others.remove(random.below(others.size()));
    others.add(leader);
    new Incident(skipped, outdated, others, cluster.switches() + 1).skip();
    return List.copyOf(checked);
  }

  private boolean isCurrent(SimNode node) {
    return node.isLive()
        && node.generation() == cluster.switches()
        && switching.status(node).phase() == Phase.ACTIVE;
  }

  private final class Incident {
    private final SimNode skipped;
    private final SimNode outdated;
    private final List<SimNode> others;
    private final int generation;

    Incident(SimNode skipped, SimNode outdated, List<SimNode> others, int generation) {
      this.skipped = skipped;
      this.outdated = outdated;
      this.others = others;
      this.generation = generation;
    }

    void skip() {
      active = true;
      inject(FaultKind.CRASH, skipped);
      await(() -> outdated.generation() == generation, WAIT_MILLIS_MAX, this::record);
    }

    private void record() {
      injector.inject(
          new Fault(
              FaultKind.CUT, cluster.world().now(), skipped.toString(), outdated.toString(), 0, 0));
      inject(FaultKind.RESTART, skipped);
      await(this::isRecorded, WAIT_MILLIS_MAX, this::commit);
    }

    private boolean isRecorded() {
      Membership known = skipped.membership();
      return skipped.generation() == generation && known != null && known.isMember();
    }

    private void commit() {
      inject(FaultKind.CRASH, outdated);
      // While the old log is in the bucket, an empty directory cannot detect that it has lost data.
      await(() -> isCurrent(skipped), WAIT_MILLIS_MAX, () -> after(100, 1_000, this::wipe));
    }

    private void wipe() {
      if (cluster.bucket() != null || !injector.tryAllowDiskDamage(skipped)) {
        end();
        return;
      }
      cluster.world().coverage().hit("switch.skipped voter is wiped");
      others.forEach(node -> inject(FaultKind.CRASH, node));
      boolean joins = random.chance(0.7);
      String fault = "wipe " + skipped.id() + (joins ? ", add --join" : "") + ", heal the network";
      cluster.world().traceFault(fault);
      Membership lost = skipped.membership();
      skipped.wipe();
      var file =
          new StartupConfig(
              cluster.group(),
              skipped.id(),
              "the disk of " + skipped.id(),
              cluster.members(),
              joins,
              cluster.spec(generation));
      // Without the group id, the replica would not connect until the group has a leader.
      skipped.writeConfigFile(joins && lost != null ? file.withGroupId(lost.identity()) : file);
      cluster.network().heal();
      inject(FaultKind.RESTART, outdated);
      inject(FaultKind.RESTART, skipped);
      skipped.recoverOnceAside();
      after(1_000, 4_000, this::end);
    }

    private void end() {
      skipped.writeConfigFile(null);
      inject(FaultKind.HEAL, skipped);
      after(1_000, 2_000, () -> active = false);
    }

    /** Takes the next step as soon as the condition holds, or ends the incident. */
    private void await(BooleanSupplier condition, long remainingMillis, Runnable next) {
      if (condition.getAsBoolean()) {
        after(1, 500, next);
      } else if (remainingMillis > 0) {
        after(
            POLL_MILLIS, POLL_MILLIS, () -> await(condition, remainingMillis - POLL_MILLIS, next));
      } else {
        end();
      }
    }

    private void after(long minMillis, long maxMillis, Runnable next) {
      cluster
          .world()
          .after(
              random.between(minMillis, maxMillis) * MILLI,
              () -> {
                if (injector.isStopped()) {
                  skipped.writeConfigFile(null);
                } else {
                  next.run();
                }
              });
    }

    private void inject(FaultKind kind, SimNode node) {
      injector.inject(injector.now(kind, node, 0, 0));
    }
  }
}
