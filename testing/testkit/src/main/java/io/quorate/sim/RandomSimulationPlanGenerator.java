// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.core.client.ClientOptions;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.session.SessionLimits;
import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.fault.Fault;
import io.quorate.sim.fault.FaultKind;
import io.quorate.sim.fault.FaultScheduleGenerator;
import io.quorate.sim.net.LinkProfile;
import io.quorate.sim.objectstore.StoreOptions;
import io.quorate.sim.oracle.Traits;
import io.quorate.sim.workload.WorkloadOptions;
import io.quorate.sim.world.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Generates a random plan from a seed: the group size, hardware behavior, workload, and the fault
 * families and their rates. Many unusual combinations find more bugs than one average mix (swarm
 * testing).
 */
final class RandomSimulationPlanGenerator {
  /** The virtual time within which a group must recover after the faults end. */
  static final long RECOVERY_TIMEOUT_NANOS = 60_000_000_000L;

  private static final long MILLI = 1_000_000;

  /** The families that {@code swarm} selects from in runs without features. Never add to them. */
  private static final List<String> STABLE_FAMILIES =
      List.of(
          ("crash pause partition flap clog slow loss kind client disk-stall disk-error disk-rot"
                  + " disk-tail old-copy clock takeover reset election drift other-group log-rot"
                  + " disk-lost members wipe store-outage store-cut store-slow store-throttle"
                  + " store-error store-lose store-late store-conflict store-hold store-full"
                  + " store-deny")
              .split(" "));

  private RandomSimulationPlanGenerator() {}

  /**
   * The kind of protocol that a plan targets. It is encoded as a prefix of {@code SimPlan.base()}.
   */
  enum StorageModel {
    /** Protocols that replicate to their members' disks. */
    DISKS(""),
    /** Protocols that keep the log in an object store, which has its own faults. */
    STORE("store:"),
    /** Disk-based protocols that also repair corrupt log entries from peers. */
    REPAIRED("repaired:"),
    /**
     * Any protocol. Plans use only the faults that apply to all protocols, and client timeouts that
     * are long enough for an object store.
     */
    ALL("all:"),
    /** Runs that switch between backends, and therefore use the faults of all of them. */
    SWITCHING("switch:");

    private final String prefix;

    StorageModel(String prefix) {
      this.prefix = prefix;
    }

    static StorageModel of(Traits traits) {
      return traits.sharedStore() ? STORE : traits.repairs() ? REPAIRED : DISKS;
    }

    static StorageModel of(String base) {
      for (StorageModel storageModel : List.of(STORE, REPAIRED, ALL, SWITCHING)) {
        if (base.startsWith(storageModel.prefix)) {
          return storageModel;
        }
      }
      return DISKS;
    }

    String base(String faults) {
      return prefix + faults;
    }

    String faults(String base) {
      return base.substring(prefix.length());
    }
  }

  /**
   * Generates the plan for a seed with the given group size.
   *
   * @param faults {@code swarm} for random families, {@code none}, or a comma-separated list of
   *     families that may include {@code swarm}
   * @param size the number of replicas, or 0 for a random number
   * @param stable whether {@code swarm} selects only from {@link #STABLE_FAMILIES}
   * @param sleeps whether the group needs quiet seconds between the faults
   */
  static SimPlan generate(
      long seed,
      long timeNanos,
      String faults,
      StorageModel storageModel,
      int size,
      boolean stable,
      boolean sleeps) {
    checkFaults(faults, storageModel);
    SimRandom root = new SimRandom(seed).child("swarm");
    SimRandom random = root.child("group");
    int roll = random.below(10);
    int drawnNodes = roll == 0 ? 1 : roll < 8 ? 3 : 5;
    int nodes = size == 0 ? drawnNodes : size;
    List<String> named = List.of(faults.split(","));
    boolean swarm = named.contains("swarm");
    boolean noise = swarm || faults.contains("loss");
    ClusterOptions cluster =
        randomClusterOptions(root.child("cluster"), nodes, noise)
            .withStore(randomStoreOptions(root.child("store")));
    boolean slow =
        storageModel == StorageModel.STORE
            || storageModel == StorageModel.ALL
            || storageModel == StorageModel.SWITCHING;
    if (slow) {
      // A batch must fit the commands that arrive while one slot is being written.
      RuntimeLimits limits = cluster.limits();
      cluster =
          cluster.withBatches(
              Math.max(limits.batchBytesMax(), 16_000), Math.max(limits.batchCommandsMax(), 16));
    }
    WorkloadOptions original = randomWorkloadOptions(root);
    WorkloadOptions workload = slow ? withStoreTimeouts(original, cluster.store()) : original;
    List<Fault> schedule = new ArrayList<>();
    // Enable fewer fault families in runs with backend switches, and in half of those with sleep.
    // Both need a leader, and the group rarely has one if many families are enabled.
    double familyProbability =
        (sleeps && root.child("sparse").coin()) || storageModel == StorageModel.SWITCHING
            ? 0.05 + 0.35 * root.child("density").unit()
            : 0.4;
    for (String family : families(storageModel)) {
      SimRandom own = root.child("family/" + family);
      // This family uses up the disks that the others may damage.
      double weight = family.equals("disk-twice") ? 0.3 : 1;
      boolean selected =
          own.chance(weight * familyProbability) && (!stable || STABLE_FAMILIES.contains(family));
      long gap = own.logBetween(400 * MILLI, 20_000 * MILLI);
      boolean enabled =
          named.contains(family)
              || (swarm && selected && !family.equals(FaultScheduleGenerator.UPGRADE));
      if (enabled) {
        if (family.equals("log-rot")) {
          cluster = cluster.withLimits(withRandomScrubbing(cluster.limits(), root.child("scrub")));
        }
        schedule.addAll(
            FaultScheduleGenerator.generate(
                family, new SimRandom(seed), nodes, workload.clients(), gap, timeNanos));
      }
    }
    schedule.sort(Comparator.comparingLong(Fault::atNanos));
    return new SimPlan(
        seed,
        storageModel.base(faults),
        timeNanos,
        RECOVERY_TIMEOUT_NANOS,
        cluster,
        workload,
        schedule,
        0);
  }

  /**
   * Returns a random commit quorum size, or 0 for a majority. Plans with membership changes always
   * use a majority, because a fixed quorum size may become invalid when the group grows or shrinks.
   */
  static int randomQuorum(SimPlan plan) {
    SimRandom random = new SimRandom(plan.seed()).child("swarm").child("quorum");
    int nodes = plan.cluster().nodes();
    boolean changes = plan.faults().stream().anyMatch(f -> f.kind().family().equals("members"));
    if (nodes < 3 || changes || !random.chance(nodes == 3 ? 0.15 : 0.5)) {
      return 0;
    }
    int majority = nodes / 2 + 1;
    return random.chance(0.7) ? majority - 1 : majority + 1;
  }

  /** Regenerates a plan from its seed and {@link SimPlan#base()}. */
  static SimPlan regenerate(long seed, long timeNanos, String base) {
    StorageModel storageModel = StorageModel.of(base);
    return generate(seed, timeNanos, storageModel.faults(base), storageModel, 0, true, false);
  }

  /** Checks that a plan's {@code base} names only known fault families. */
  static void checkNames(String base) {
    StorageModel storageModel = StorageModel.of(base);
    checkFaults(storageModel.faults(base), storageModel);
  }

  private static List<String> families(StorageModel storageModel) {
    List<String> families = new ArrayList<>(FaultScheduleGenerator.ALL);
    switch (storageModel) {
      case STORE -> {
        families.addAll(FaultScheduleGenerator.STORE);
        families.addAll(FaultScheduleGenerator.CHANGING);
      }
      case REPAIRED -> {
        families.addAll(FaultScheduleGenerator.REPAIRED);
        families.addAll(FaultScheduleGenerator.CHANGING);
      }
      case SWITCHING -> {
        families.addAll(FaultScheduleGenerator.STORE);
        families.addAll(FaultScheduleGenerator.REPAIRED);
        families.addAll(FaultScheduleGenerator.CHANGING);
        families.addAll(FaultScheduleGenerator.SWITCHING);
      }
      case ALL -> families.add(FaultKind.MOVE.family());
      case DISKS -> {}
    }
    families.add(FaultScheduleGenerator.UPGRADE);
    return families;
  }

  private static void checkFaults(String faults, StorageModel storageModel) {
    if (faults.equals("none")) {
      return;
    }
    List<String> families = families(storageModel);
    for (String family : faults.split(",")) {
      if (FaultScheduleGenerator.SWITCHING.contains(family) && !families.contains(family)) {
        throw new IllegalArgumentException(
            "fault family \""
                + family
                + "\" requires --switch, or Simulation.switching() in a test");
      }
      if (FaultScheduleGenerator.STORE.contains(family) && !families.contains(family)) {
        throw new IllegalArgumentException(
            "fault family \"" + family + "\" requires an object store, as with --backend s3");
      }
      if (!family.equals("swarm") && !families.contains(family)) {
        boolean known = families(StorageModel.SWITCHING).contains(family);
        throw new IllegalArgumentException(
            "fault family \""
                + family
                + (known ? "\" does not apply to every selected backend" : "\" is unknown")
                + "; use 'swarm', 'none', or any of "
                + families);
      }
    }
  }

  private static ClusterOptions randomClusterOptions(SimRandom random, int nodes, boolean noise) {
    boolean lossy = noise && random.chance(0.3);
    boolean ordered = !noise || random.chance(0.5);
    LinkProfile peers =
        new LinkProfile(
            random.logBetween(20_000, 2 * MILLI),
            random.logBetween(20_000, 5 * MILLI),
            random.chance(0.4) ? 0.01 : 0,
            random.logBetween(5 * MILLI, 300 * MILLI),
            lossy ? random.logBetween(1, 50) / 1000.0 : 0,
            noise && random.chance(0.4) ? random.logBetween(1, 100) / 1000.0 : 0,
            ordered,
            random.chance(0.2) ? 20_000_000 : 0);
    LinkProfile clients =
        new LinkProfile(50_000, random.logBetween(50_000, 5 * MILLI), 0, 0, 0, 0, true, 0);
    RuntimeLimits limits =
        new RuntimeLimits(
            1 << 16,
            random.chance(0.2) ? 4_000 : 1 << 20,
            (int) random.logBetween(200, 64_000),
            (int) random.logBetween(1, 256),
            1_000,
            Duration.ofMillis(random.logBetween(500, 5_000)),
            random.chance(0.1) ? 16 : 4_096,
            random.logBetween(2_000, 1 << 20),
            random.chance(0.2) ? 1L << 30 : random.logBetween(600, 60_000),
            2 + random.below(2),
            random.logBetween(500, 100_000),
            10_000,
            RuntimeLimits.DEFAULT.sessionExpireAfter(),
            RuntimeLimits.DEFAULT.scrubEvery());
    SessionLimits sessions =
        new SessionLimits(
            10_000, random.chance(0.3) ? 16 : 1_024, random.chance(0.2) ? 64 : 1 << 20, 1 << 16);
    return new ClusterOptions(
        nodes,
        peers,
        clients,
        random.logBetween(10_000, 2 * MILLI),
        random.logBetween(10_000, 10 * MILLI),
        random.logBetween(1_000, 200_000),
        random.chance(0.5) ? 50 : 500,
        random.logBetween(MILLI, 600_000 * MILLI),
        limits,
        sessions,
        StoreOptions.CALM);
  }

  /**
   * Raises client timeouts to suit the store's latency. Otherwise clients would time out before any
   * response, and their retries would saturate the group.
   */
  private static WorkloadOptions withStoreTimeouts(WorkloadOptions original, StoreOptions store) {
    ClientOptions client = original.client();
    Duration minTimeout = Duration.ofNanos(16 * (store.leastNanos() + 2 * store.meanNanos()));
    Duration attempt =
        client.attemptTimeout().compareTo(minTimeout) < 0 ? minTimeout : client.attemptTimeout();
    Duration all = attempt.multipliedBy(4);
    return original.withClient(
        new ClientOptions(
            client.timeout().compareTo(all) < 0 ? all : client.timeout(),
            attempt,
            client.retryMin(),
            client.retryMax(),
            client.windowMax()));
  }

  /**
   * Enables log scrubbing in half of the runs. Without it, corruption in entries that are never
   * read would go undetected.
   */
  private static RuntimeLimits withRandomScrubbing(RuntimeLimits original, SimRandom random) {
    long every = random.logBetween(200 * MILLI, 10_000 * MILLI);
    return random.chance(0.5) ? original.withScrubEvery(Duration.ofNanos(every)) : original;
  }

  private static StoreOptions randomStoreOptions(SimRandom random) {
    return new StoreOptions(
        random.logBetween(MILLI, 20 * MILLI),
        random.logBetween(MILLI, 20 * MILLI),
        random.chance(0.5) ? random.logBetween(1, 50) / 1000.0 : 0,
        random.logBetween(20 * MILLI, 1_000 * MILLI),
        random.chance(0.5) ? 0.2 : 0,
        random.chance(0.5) ? 1_000 : 3 + random.below(20));
  }

  private static WorkloadOptions randomWorkloadOptions(SimRandom root) {
    SimRandom random = root.child("workload");
    ClientOptions client =
        new ClientOptions(
            Duration.ofMillis(random.logBetween(1_000, 20_000)),
            Duration.ofMillis(random.logBetween(100, 2_000)),
            Duration.ofMillis(random.logBetween(1, 20)),
            Duration.ofMillis(random.logBetween(50, 500)),
            (int) random.logBetween(1, 64));
    int clients = 1 + random.below(6);
    return new WorkloadOptions(
        clients,
        random.logBetween(4L * clients * MILLI, 200 * MILLI),
        (int) random.logBetween(1, 16),
        2 + random.below(8),
        random.chance(0.3) ? 0.7 : 0.3,
        true,
        random.unit(),
        random.chance(0.3) ? 0.2 : 0,
        (int) random.logBetween(1, 2_000),
        Duration.ofMillis(random.logBetween(1_000, random.chance(0.3) ? 2_000 : 60_000)),
        random.chance(0.4) ? 0.02 : 0,
        random.chance(0.5) ? random.logBetween(300 * MILLI, 10_000 * MILLI) : 0,
        client,
        root.child("neighbours").chance(0.8),
        root.child("errands").chance(0.7),
        root.child("advanced").chance(0.5));
  }
}
