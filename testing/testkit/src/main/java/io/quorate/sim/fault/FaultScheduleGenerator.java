// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.sim.objectstore.StoreFaults;
import io.quorate.sim.world.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * Generates random fault schedules. Each family has its own random stream, so omitting one does not
 * affect the others.
 */
public final class FaultScheduleGenerator {
  /** The fault families that apply to all protocols. */
  public static final List<String> ALL =
      List.of(
          "crash",
          "pause",
          "partition",
          "flap",
          "clog",
          "slow",
          "loss",
          "kind",
          "client",
          "disk-stall",
          "disk-error",
          "disk-rot",
          "disk-tail",
          "old-copy",
          "clock",
          "takeover",
          "reset",
          "election",
          "drift",
          "other-group");

  /** The fault families that apply only to protocols whose log is in an object store. */
  public static final List<String> STORE =
      List.of(
          "store-outage",
          "store-cut",
          "store-slow",
          "store-throttle",
          "store-error",
          "store-lose",
          "store-late",
          "store-conflict",
          "store-hold",
          "wipe",
          "store-full",
          "store-deny");

  /**
   * The fault families that apply only to protocols that repair lost data from other replicas.
   * Replicas must survive these faults without halting. An entry is never corrupted on more disks
   * than the group can afford to lose, counting the disks that other faults have damaged
   * permanently.
   */
  public static final List<String> REPAIRED = List.of("log-rot", "disk-lost", "disk-twice");

  /** The fault families that apply only to protocols that support membership changes. */
  public static final List<String> CHANGING = List.of("members", "move");

  /**
   * The fault family for rolling upgrades. It is not part of {@code swarm} and must be requested
   * explicitly, as in {@code swarm,upgrade}.
   */
  public static final String UPGRADE = "upgrade";

  /**
   * The fault family that targets the steps of a backend switch. It has no schedule; see {@link
   * BackendSwitchFaultInjector}.
   */
  public static final String SWITCH_STEP = "switch-step";

  /** The fault family of {@link MissedSwitchInjector}, which has no schedule either. */
  public static final String SWITCH_MISSED = "switch-missed";

  /** The fault family of {@link SkippedVoterInjector}. It is not part of {@code swarm}. */
  public static final String SWITCH_SKIPPED = "switch-skipped";

  /** The fault families that apply only to runs with backend switches. */
  public static final List<String> SWITCHING = List.of(SWITCH_STEP, SWITCH_MISSED, SWITCH_SKIPPED);

  private static final List<String> WRITES = List.of("create", "replace", "delete", "put", "any");

  private static final long SECOND = 1_000_000_000;
  private static final long YEAR = 365 * 86_400 * SECOND;

  /**
   * Maximum drift of one clock. Two clocks at opposite extremes diverge by just under 1%, which is
   * the {@code clock-drift-max-permille} of every random configuration.
   */
  private static final long DRIFT_PPM_MAX = 4_975;

  private FaultScheduleGenerator() {}

  /**
   * Generates the faults of one family.
   *
   * @param meanGapNanos the mean time between two faults
   */
  public static List<Fault> generate(
      String family, SimRandom seed, int nodes, int clients, long meanGapNanos, long untilNanos) {
    SimRandom random = seed.child("faults/" + family);
    if (SWITCHING.contains(family)) {
      return new ArrayList<>();
    }
    if (family.equals("disk-twice")) {
      return RepeatedDiskLossGenerator.generate(random, nodes, meanGapNanos, untilNanos);
    }
    if (family.equals(UPGRADE)) {
      return RolloutGenerator.generate(random, nodes, meanGapNanos, untilNanos);
    }
    List<Fault> faults = new ArrayList<>();
    long at = 300_000_000 + random.exponential(meanGapNanos);
    while (at < untilNanos) {
      long whole = at / 1_000_000 * 1_000_000;
      if (family.equals("takeover")) {
        faults.addAll(FailoverFaultGenerator.generate(random, nodes, whole));
      } else if (family.equals("election")) {
        long duration = random.between(5_000, 20_000) * 1_000_000;
        long stormSeed = random.between(1, 1 << 30);
        faults.add(fault(FaultKind.ELECTION_STORM, whole, "-", "-", stormSeed, duration));
        at += duration;
      } else {
        faults.add(generateOne(family, random, nodes, clients, whole));
      }
      if (family.equals("store-deny")) {
        // Inject this fault only once, because repeated "not found" responses would look like data
        // loss.
        break;
      }
      at += 1_000_000 + random.exponential(meanGapNanos);
    }
    return faults;
  }

  private static Fault randomStoreFault(String family, SimRandom random, long at, String node) {
    long shortNanos = truncateToMicros(random.logBetween(20_000_000, 3 * SECOND));
    long rate = random.logBetween(10, 500);
    return switch (family) {
      case "store-outage" -> fault(FaultKind.STORE_OUTAGE, at, "-", "-", 0, shortNanos);
      case "store-full" -> fault(FaultKind.STORE_FULL, at, "-", "-", 0, shortNanos * 4);
      case "store-deny" ->
          fault(
              FaultKind.STORE_DENY,
              at,
              random.pick(List.of("/root", "/snap/")),
              "-",
              0,
              shortNanos);
      case "store-cut" -> fault(FaultKind.STORE_CUT, at, node, "-", 0, shortNanos * 2);
      case "store-slow" -> {
        String keys =
            random.chance(0.3)
                ? random.pick(List.of("-", "/root", "/log/", "/snap/"))
                : "p." + random.below(StoreFaults.PARTITIONS);
        long delay = truncateToMicros(random.logBetween(5_000_000, SECOND));
        yield fault(FaultKind.STORE_SLOW, at, keys, "-", delay, shortNanos * 2);
      }
      case "store-throttle" ->
          fault(FaultKind.STORE_THROTTLE, at, "-", "-", random.logBetween(1, 100), shortNanos);
      case "store-error" -> fault(FaultKind.STORE_ERROR, at, "-", "-", rate, shortNanos);
      case "store-lose" -> fault(FaultKind.STORE_LOSE, at, "-", "-", rate, shortNanos);
      case "store-late" -> fault(FaultKind.STORE_LATE, at, "-", "-", rate, shortNanos);
      case "store-conflict" -> fault(FaultKind.STORE_CONFLICT, at, "-", "-", rate * 2, shortNanos);
      case "store-hold" ->
          fault(
              FaultKind.STORE_HOLD,
              at,
              random.pick(WRITES),
              "-",
              random.logBetween(1, 8),
              truncateToMicros(random.logBetween(200_000_000, 20 * SECOND)));
      default -> fault(FaultKind.WIPE, at, node, "-", 0, shortNanos);
    };
  }

  private static Fault generateOne(
      String family, SimRandom random, int nodes, int clients, long at) {
    String node = randomNode(random, nodes);
    if (STORE.contains(family)) {
      return randomStoreFault(family, random, at, node);
    }
    if (family.equals("log-rot")) {
      long back = random.logBetween(1, 400) - 1;
      FaultKind kind =
          switch (random.below(8)) {
            case 0 -> FaultKind.ROT_HEADER;
            case 1 -> FaultKind.MISDIRECT;
            default -> FaultKind.ROT_ENTRY;
          };
      return fault(kind, at, node, "-", back, 0);
    }
    String other = randomOtherNode(random, nodes, node);
    long shortNanos = truncateToMicros(random.logBetween(1_000_000, 2 * SECOND));
    long longNanos = truncateToMicros(random.logBetween(50_000_000, 10 * SECOND));
    return switch (family) {
      case "crash" ->
          random.chance(0.5)
              ? fault(FaultKind.CRASH, at, randomNodeSet(random, nodes, node), "-", 0, shortNanos)
              : fault(FaultKind.CRASH_WITHIN, at, node, "-", random.between(1, 30), 0);
      case "pause" -> fault(FaultKind.PAUSE, at, node, "-", random.below(2), longNanos);
      case "partition" -> randomPartitionFault(random, nodes, at, node, other, longNanos);
      case "flap" ->
          fault(
              FaultKind.FLAP,
              at,
              node,
              "-",
              truncateToMicros(random.logBetween(10_000_000, SECOND)),
              longNanos);
      case "clog" -> fault(FaultKind.CLOG, at, node, other, 0, longNanos);
      case "slow" ->
          fault(
              FaultKind.SLOW,
              at,
              node,
              "-",
              truncateToMicros(random.logBetween(1_000_000, SECOND)),
              longNanos);
      case "loss" -> fault(FaultKind.LOSE, at, "-", "-", random.between(10, 600), longNanos);
      case "kind" -> fault(FaultKind.DROP_KIND, at, "no." + random.below(20), "-", 0, shortNanos);
      case "client" -> {
        String client = "c" + (1 + random.below(Math.max(1, clients)));
        yield fault(FaultKind.CUT_CLIENT, at, client, node, 0, longNanos);
      }
      case "disk-stall" -> fault(FaultKind.STALL_DISK, at, node, "-", 0, longNanos);
      case "disk-error" ->
          switch (random.below(4)) {
            case 0 ->
                fault(
                    FaultKind.FILL_DISK, at, randomNodeSet(random, nodes, node), "-", 0, longNanos);
            case 1 -> fault(FaultKind.FAIL_READ, at, node, "-", 0, 0);
            default -> fault(FaultKind.FAIL_SYNC, at, node, "-", 0, 0);
          };
      case "disk-rot" ->
          random.chance(0.8)
              ? fault(FaultKind.ROT, at, node, "-", random.below(20), 0)
              : fault(FaultKind.ROT_SNAPSHOT, at, node, "-", 0, 0);
      case "disk-tail" -> {
        FaultKind kind = random.chance(0.5) ? FaultKind.LOSE_TAIL : FaultKind.LOSE_MARKER;
        yield fault(kind, at, node, "-", random.between(1, 10), shortNanos);
      }
      case "disk-lost" -> fault(FaultKind.LOSE_DISK, at, node, "-", 0, shortNanos);
      case "old-copy" ->
          fault(
              FaultKind.ROLL_BACK,
              at,
              node,
              "-",
              random.below(2),
              truncateToMicros(random.logBetween(100_000_000, 3 * SECOND)));
      case "members" ->
          fault(FaultKind.CHANGE_MEMBERS, at, "-", "-", random.between(1, 1 << 30), 0);
      case "move" ->
          random.chance(0.6)
              ? fault(
                  FaultKind.MOVE,
                  at,
                  node,
                  "-",
                  random.chance(0.5) ? 0 : longNanos / 2_000 * 1_000,
                  shortNanos)
              : fault(FaultKind.REUSE_IP, at, other, node, longNanos, shortNanos);
      case "reset" -> fault(FaultKind.RESET, at, node, "-", 0, 0);
      case "other-group" ->
          fault(FaultKind.OTHER_GROUP, at, node, "-", random.between(1, 1 << 30), 0);
      case "drift" -> {
        long ppm = random.chance(0.8) ? DRIFT_PPM_MAX : random.between(0, DRIFT_PPM_MAX);
        yield fault(FaultKind.DRIFT, at, node, "-", random.chance(0.5) ? ppm : -ppm, 0);
      }
      case "clock" -> {
        long jump = truncateToMicros(random.logBetween(SECOND / 10, 2 * YEAR));
        yield fault(FaultKind.STEP_CLOCK, at, node, "-", random.chance(0.5) ? jump : -jump, 0);
      }
      default ->
          throw new IllegalArgumentException(
              "fault family \"" + family + "\" is unknown; use one of " + ALL);
    };
  }

  private static Fault randomPartitionFault(
      SimRandom random, int nodes, long at, String node, String other, long duration) {
    return switch (random.below(6)) {
      case 0 -> fault(FaultKind.CUT, at, node, other, 0, duration);
      case 1 -> fault(FaultKind.CUT_ONE_WAY, at, node, other, 0, duration);
      case 2 -> fault(FaultKind.MUTE, at, node, "-", 0, duration);
      case 3 -> fault(FaultKind.DEAFEN, at, node, "-", 0, duration);
      case 4 ->
          fault(FaultKind.PARTITION, at, randomNodeSet(random, nodes, node), "-", 0, duration);
      default -> fault(FaultKind.ISOLATE, at, node, "-", 0, duration);
    };
  }

  private static Fault fault(
      FaultKind kind, long at, String target, String other, long amount, long duration) {
    return new Fault(kind, at, target, other, amount, duration);
  }

  private static String randomNode(SimRandom random, int nodes) {
    return random.chance(0.4) ? "leader" : "n" + (1 + random.below(nodes));
  }

  private static String randomOtherNode(SimRandom random, int nodes, String node) {
    String other = "n" + (1 + random.below(nodes));
    return other.equals(node) ? "n" + (1 + other.charAt(1) % nodes) : other;
  }

  /** Picks the target replicas: usually one, sometimes several. */
  private static String randomNodeSet(SimRandom random, int nodes, String node) {
    if (nodes == 1 || random.chance(0.7)) {
      return node;
    }
    StringJoiner nodeSet = new StringJoiner("+");
    nodeSet.add("n" + (1 + random.below(nodes)));
    for (int i = 1; i <= nodes; i++) {
      if (random.chance(0.5) && !nodeSet.toString().contains("n" + i)) {
        nodeSet.add("n" + i);
      }
    }
    return nodeSet.toString();
  }

  private static long truncateToMicros(long nanos) {
    return nanos / 1_000 * 1_000;
  }
}
