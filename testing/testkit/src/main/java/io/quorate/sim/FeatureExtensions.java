// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.sim.cluster.SimClients;
import io.quorate.sim.cluster.SnapshotCodeFaults;
import io.quorate.sim.operator.OperatorRun;
import io.quorate.sim.workload.ProxyCaller;
import io.quorate.sim.world.Participant;
import io.quorate.sim.world.Participants;

/**
 * Adds the features of a plan to its run. The browser lab never reaches this class, so they may use
 * threads.
 */
final class FeatureExtensions {
  private FeatureExtensions() {}

  /** Connects the workload, and attaches the features. */
  static SimRun attach(SimRun run) {
    if (run.plan.has(SimFeature.DISCOVERY)) {
      SimClients.useDiscovery(run.cluster);
    }
    run.workload.connect(run.cluster);
    for (SimFeature feature : SimFeature.values()) {
      if (run.plan.has(feature)) {
        run.world.coverage().hit("feature." + feature.word());
        run.extensions.add(create(feature, run));
      }
    }
    if (!run.plan.features().isEmpty() && !run.cluster.isOperated()) {
      run.extensions.add(new StallCheck(run));
    }
    return run;
  }

  private static Participant create(SimFeature feature, SimRun run) {
    Participant none = new Participants();
    boolean operated = run.cluster.isOperated();
    return switch (feature) {
      case DEFAULTS -> new DefaultSettingsExtension(run);
      case DISCOVERY -> DiscoveryExtension.appliesTo(run) ? new DiscoveryExtension(run) : none;
      case SLEEP -> new SleepExtension(run);
      case GROUPS -> new SharedMachinesExtension(run);
      case BURSTS -> new BurstExtension(run);
      case REWORDED -> new RewordedResultsExtension(run);
      // An operator's checks expect that every start succeeds.
      case SNAPSHOT_CODE -> operated ? none : new SnapshotCodeFaults(run.cluster);
      case RESTORES -> new RestoreExtension(run);
      case VIEWS -> new QueryViewExtension(run);
      case PREFERRED -> new PreferredLeaderExtension(run);
      case SUBMIT -> new SubmitExtension(run);
      case WATCH -> {
        run.workload.addWatch();
        yield none;
      }
      case LEADER_TASKS -> new LeaderTaskExtension(run);
      case OPERATOR -> {
        ((OperatorRun) run.workload).onSwitchStep(BackendSwitchExtension.stepFaults(run));
        yield none;
      }
      case MINORITY -> new ProgressCheck(run);
      case CRASH_LOOP -> CrashLoopExtension.appliesTo(run) ? new CrashLoopExtension(run) : none;
      case PROXY -> new ProxyCaller(run.cluster, run.workload);
      case ROLLBACK -> RollbackRun.attach(run);
      case SWITCH -> operated ? none : new BackendSwitchExtension(run);
    };
  }
}
