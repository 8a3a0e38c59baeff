// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.api.NodeId;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.session.SessionLimits;
import io.quorate.sim.cluster.ConfigurableBackendFactory;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.fault.FaultInjector;
import io.quorate.sim.operator.OperatorRun;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.workload.SimWorkload;
import io.quorate.sim.world.Participants;
import io.quorate.sim.world.SimulatedCrash;
import io.quorate.sim.world.Violation;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.Arrays;

/**
 * One run of a plan. The safety phase injects faults and checks invariants. The liveness phase then
 * heals the faults and requires the group to recover within a time limit.
 */
final class SimRun {
  private static final long EVENTS_MAX = 3_000_000;

  /**
   * The maximum average number of events per simulated second. A run that exceeds it is assumed to
   * be in a livelock.
   */
  private static final long EVENTS_PER_SECOND_MAX = 50_000;

  /** Keep-alives of sessions with a shorter expiry would keep the group awake. */
  private static final Duration SLEEPING_SESSION_EXPIRY = Duration.ofHours(1);

  /** Creates a workload that is not yet connected to a cluster. */
  interface WorkloadFactory {
    SimWorkload create(World world, SimPlan plan);
  }

  final SimBackend backend;
  final SimPlan plan;
  final World world;
  final SimCluster cluster;
  final SimWorkload workload;
  final FaultInjector injector;

  /**
   * The participants that features add. They stop with the faults, and thus before the workload.
   */
  final Participants extensions = new Participants();

  private final SimPlan given;
  private final String reproduceCommand;
  private boolean faultsEnded;

  SimRun(
      SimBackend backend,
      SimPlan given,
      boolean capture,
      WorkloadFactory workloadFactory,
      String reproduceCommand) {
    this.backend = backend;
    this.given = given;
    this.plan = withFeatureOptions(given);
    this.reproduceCommand = reproduceCommand;
    world = new World(plan.seed(), eventsMax(plan), new TraceLog(capture));
    workload = workloadFactory.create(world, plan);
    cluster =
        new SimCluster(
            world,
            plan.has(SimFeature.OPERATOR)
                ? plan.cluster().withNodes(0).withSessionLimits(SessionLimits.DEFAULT)
                : plan.cluster(),
            configureBackend(),
            workload::stateMachine);
    injector = new FaultInjector(world, cluster, workload);
  }

  static long eventsMax(SimPlan plan) {
    return EVENTS_MAX + plan.timeNanos() / 1_000_000_000 * EVENTS_PER_SECOND_MAX;
  }

  /** Applies the options that features imply. A plan omits them, so that it can drop a feature. */
  private static SimPlan withFeatureOptions(SimPlan given) {
    SimPlan plan = given;
    if (plan.has(SimFeature.DEFAULTS)) {
      plan =
          plan.withCluster(plan.cluster().withSessionLimits(SessionLimits.DEFAULT))
              .withWorkload(plan.workload().withClient(ClientOptions.DEFAULT));
    }
    return plan.has(SimFeature.SLEEP)
        ? plan.withWorkload(plan.workload().withSessionExpiry(SLEEPING_SESSION_EXPIRY))
        : plan;
  }

  private SimBackend configureBackend() {
    boolean calm = plan.source().equals(SimPlan.CALM) || plan.has(SimFeature.DEFAULTS);
    if (backend.create() instanceof ConfigurableBackendFactory<?> configurable) {
      return calm
          ? configurable.withDefaults(plan.quorum(), this::monotonicNanos)
          : configurable.withRandomConfig(
              world.random("backend"), plan.quorum(), this::monotonicNanos);
    }
    return calm ? backend.ordinarily() : backend;
  }

  private long monotonicNanos(NodeId node) {
    return cluster.node(node).clock().now().monotonicNanos();
  }

  /** Runs the plan, once the workload is connected. */
  SimResult run() {
    try (workload;
        extensions) {
      cluster.start();
      workload.start();
      injector.plan(plan.faults());
      extensions.start();
      workload.drive(this::endFaults);
      world.runUntil(plan.timeNanos());
      // Skip the liveness check after a failure, so that the failure is the last event in the
      // trace.
      if (world.failure() == null) {
        endFaults();
        extensions.beforeRecovery();
      }
      if (world.failure() == null) {
        new RecoveryCheck(this).run(plan.proofNanos());
      }
      if (world.failure() == null) {
        workload.finish();
      }
      if (world.failure() == null && workload.applied() == 0 && plan.workload().clients() > 0) {
        world.fail(Violation.Kind.NO_PROGRESS, "no command was committed during the entire run");
      }
      if (world.failure() == null) {
        extensions.finish();
      }
    } catch (RuntimeException | SimulatedCrash bug) {
      String place =
          Arrays.stream(bug.getStackTrace())
              .filter(frame -> !frame.getClassName().startsWith("java."))
              .map(frame -> " at " + frame)
              .findFirst()
              .orElse("");
      world.fail(bug, "the simulator failed: " + bug + place);
    }
    return buildResult();
  }

  private void endFaults() {
    if (!faultsEnded) {
      faultsEnded = true;
      injector.stop();
      extensions.stop();
    }
  }

  private SimResult buildResult() {
    return new SimResult(
        given,
        world.failure(),
        world.now(),
        reproduceCommand,
        world.trace().hash(),
        workload.undecided(),
        new SimResult.Counts(
            world.events(),
            cluster.network().sent(),
            cluster.network().lost(),
            injector.injected() + world.coverage().count(OperatorRun.STEPS),
            workload.called(),
            workload.completed(),
            workload.applied(),
            world.coverage().count("leader.elected")),
        world.coverage().counts(),
        world.trace().lines());
  }
}
