// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.sim.cluster.SimClients;
import io.quorate.sim.cluster.SimCluster;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The extensions that implement the features of a run. The browser lab never reaches this class, so
 * they may use threads.
 */
final class FeatureExtensions implements SimulationExtension {
  static final Factory FACTORY =
      new Factory() {
        @Override
        public void prepare(SimPlan plan, SimCluster cluster) {
          if (plan.has(SimFeature.DISCOVERY)) {
            SimClients.useDiscovery(cluster);
          }
        }

        @Override
        public SimulationExtension attach(Context run) {
          return new FeatureExtensions(run);
        }
      };

  private final List<SimulationExtension> extensions = new ArrayList<>();

  FeatureExtensions(Context run) {
    for (SimFeature feature : SimFeature.values()) {
      if (run.plan().has(feature)) {
        run.cluster().world().coverage().hit("feature." + feature.word());
        extensions.add(create(feature, run));
      }
    }
    if (!extensions.isEmpty() && !run.cluster().isOperated()) {
      extensions.add(new StallCheck(run));
    }
  }

  private static SimulationExtension create(SimFeature feature, Context run) {
    return switch (feature) {
      case DEFAULTS -> new DefaultSettingsExtension(run);
      case DISCOVERY -> DiscoveryExtension.attach(run);
      case SLEEP -> new SleepExtension(run);
      case GROUPS -> new SharedMachinesExtension(run);
      case BURSTS -> new BurstExtension(run);
      case REWORDED -> new RewordedResultsExtension(run);
      case SNAPSHOT_CODE -> SnapshotCodeExtension.attach(run);
      case RESTORES -> new RestoreExtension(run);
      case PREFERRED -> new PreferredLeaderExtension(run);
      case SUBMIT -> new SubmitExtension(run);
      case WATCH -> {
        run.workload().addWatch();
        yield NONE;
      }
      case LEADER_TASKS -> new LeaderTaskExtension(run);
      case OPERATOR -> OperatorExtension.attach(run);
      case MINORITY -> new ProgressCheck(run);
      case CRASH_LOOP -> CrashLoopExtension.attach(run);
      case PROXY -> ProxyExtension.attach(run);
      case ROLLBACK -> RollbackRun.attach(run);
      case SWITCH -> run.cluster().isOperated() ? NONE : BackendSwitchExtension.attach(run);
    };
  }

  @Override
  public void drive(Runnable endFaults) {
    extensions.forEach(extension -> extension.drive(endFaults));
  }

  @Override
  public void stop() {
    extensions.forEach(SimulationExtension::stop);
  }

  @Override
  public void beforeRecovery() {
    extensions.forEach(SimulationExtension::beforeRecovery);
  }

  @Override
  public @Nullable String describePendingWork() {
    for (SimulationExtension extension : extensions) {
      String pending = extension.describePendingWork();
      if (pending != null) {
        return pending;
      }
    }
    return null;
  }

  @Override
  public void finish() {
    extensions.forEach(SimulationExtension::finish);
  }

  @Override
  public void close() {
    extensions.forEach(SimulationExtension::close);
  }
}
