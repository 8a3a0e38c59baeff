// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.sim.objectstore.StoreFaults;
import io.quorate.sim.world.SimRandom;
import java.util.ArrayList;
import java.util.List;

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

  static final List<String> WRITES = List.of("create", "replace", "delete", "put", "any");

  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000_000_000;
  private static final long YEAR = 365 * 86_400 * SECOND;

  /**
   * Maximum drift of one clock. Two clocks at opposite extremes diverge by just under 1%, which is
   * the {@code clock-drift-max-permille} of every random configuration.
   */
  private static final long DRIFT_PPM_MAX = 4_975;

  private final SimRandom random;
  private final int nodes;
  private final int clients;

  /** The start of the fault that is being generated. */
  private long atNanos;

  private FaultScheduleGenerator(SimRandom random, int nodes, int clients) {
    this.random = random;
    this.nodes = nodes;
    this.clients = clients;
  }

  /**
   * Generates the faults of one family.
   *
   * @param meanGapNanos the mean time between two faults
   */
  public static List<Fault> generate(
      String family, SimRandom seed, int nodes, int clients, long meanGapNanos, long untilNanos) {
    SimRandom random = seed.child("faults/" + family);
    return switch (family) {
      case SWITCH_STEP, SWITCH_MISSED, SWITCH_SKIPPED -> List.of();
      case "disk-twice" ->
          RepeatedDiskLossGenerator.generate(random, nodes, meanGapNanos, untilNanos);
      case UPGRADE -> RolloutGenerator.generate(random, nodes, meanGapNanos, untilNanos);
      default ->
          new FaultScheduleGenerator(random, nodes, clients)
              .schedule(family, meanGapNanos, untilNanos);
    };
  }

  private List<Fault> schedule(String family, long meanGapNanos, long untilNanos) {
    List<Fault> faults = new ArrayList<>();
    long at = 300 * MILLI + random.exponential(meanGapNanos);
    while (at < untilNanos) {
      atNanos = at / MILLI * MILLI;
      switch (family) {
        case "takeover" -> faults.addAll(FailoverFaultGenerator.generate(random, nodes, atNanos));
        case "election" -> {
          long duration = random.between(5_000, 20_000) * MILLI;
          faults.add(fault(FaultKind.ELECTION_STORM, "-", randomSeed(), duration));
          at += duration;
        }
        case "log-rot" -> faults.add(corruption(randomNode()));
        default -> faults.add(STORE.contains(family) ? storeFault(family) : replicaFault(family));
      }
      if (family.equals("store-deny")) {
        break; // Repeated "not found" responses would look like data loss.
      }
      at += MILLI + random.exponential(meanGapNanos);
    }
    return faults;
  }

  private Fault storeFault(String family) {
    String node = randomNode();
    long brief = duration(20 * MILLI, 3 * SECOND);
    long rate = random.logBetween(10, 500);
    return switch (family) {
      case "store-outage" -> fault(FaultKind.STORE_OUTAGE, "-", 0, brief);
      case "store-full" -> fault(FaultKind.STORE_FULL, "-", 0, brief * 4);
      case "store-deny" ->
          fault(FaultKind.STORE_DENY, random.pick(List.of("/root", "/snap/")), 0, brief);
      case "store-cut" -> fault(FaultKind.STORE_CUT, node, 0, brief * 2);
      case "store-slow" -> {
        String keys =
            random.chance(0.3)
                ? random.pick(List.of("-", "/root", "/log/", "/snap/"))
                : "p." + random.below(StoreFaults.PARTITIONS);
        yield fault(FaultKind.STORE_SLOW, keys, duration(5 * MILLI, SECOND), brief * 2);
      }
      case "store-throttle" ->
          fault(FaultKind.STORE_THROTTLE, "-", random.logBetween(1, 100), brief);
      case "store-error" -> fault(FaultKind.STORE_ERROR, "-", rate, brief);
      case "store-lose" -> fault(FaultKind.STORE_LOSE, "-", rate, brief);
      case "store-late" -> fault(FaultKind.STORE_LATE, "-", rate, brief);
      case "store-conflict" -> fault(FaultKind.STORE_CONFLICT, "-", rate * 2, brief);
      case "store-hold" ->
          fault(
              FaultKind.STORE_HOLD,
              random.pick(WRITES),
              random.logBetween(1, 8),
              duration(200 * MILLI, 20 * SECOND));
      default -> fault(FaultKind.WIPE, node, 0, brief);
    };
  }

  private Fault corruption(String node) {
    long back = random.logBetween(1, 400) - 1;
    return switch (random.below(8)) {
      case 0 -> fault(FaultKind.ROT_HEADER, node, back, 0);
      case 1 -> fault(FaultKind.MISDIRECT, node, back, 0);
      default -> fault(FaultKind.ROT_ENTRY, node, back, 0);
    };
  }

  private Fault replicaFault(String family) {
    String node = randomNode();
    String other = randomOtherNode(node);
    long brief = duration(MILLI, 2 * SECOND);
    long lasting = duration(50 * MILLI, 10 * SECOND);
    return switch (family) {
      case "crash" ->
          random.chance(0.5)
              ? fault(FaultKind.CRASH, randomNodeSet(node), 0, brief)
              : fault(FaultKind.CRASH_WITHIN, node, random.between(1, 30), 0);
      case "pause" -> fault(FaultKind.PAUSE, node, random.below(2), lasting);
      case "partition" ->
          switch (random.below(6)) {
            case 0 -> linkFault(FaultKind.CUT, node, other, lasting);
            case 1 -> linkFault(FaultKind.CUT_ONE_WAY, node, other, lasting);
            case 2 -> fault(FaultKind.MUTE, node, 0, lasting);
            case 3 -> fault(FaultKind.DEAFEN, node, 0, lasting);
            case 4 -> fault(FaultKind.PARTITION, randomNodeSet(node), 0, lasting);
            default -> fault(FaultKind.ISOLATE, node, 0, lasting);
          };
      case "flap" -> fault(FaultKind.FLAP, node, duration(10 * MILLI, SECOND), lasting);
      case "clog" -> linkFault(FaultKind.CLOG, node, other, lasting);
      case "slow" -> fault(FaultKind.SLOW, node, duration(MILLI, SECOND), lasting);
      case "loss" -> fault(FaultKind.LOSE, "-", random.between(10, 600), lasting);
      case "kind" -> fault(FaultKind.DROP_KIND, "no." + random.below(20), 0, brief);
      case "client" ->
          linkFault(
              FaultKind.CUT_CLIENT, "c" + (1 + random.below(Math.max(1, clients))), node, lasting);
      case "disk-stall" -> fault(FaultKind.STALL_DISK, node, 0, lasting);
      case "disk-error" ->
          switch (random.below(4)) {
            case 0 -> fault(FaultKind.FILL_DISK, randomNodeSet(node), 0, lasting);
            case 1 -> fault(FaultKind.FAIL_READ, node, 0, 0);
            default -> fault(FaultKind.FAIL_SYNC, node, 0, 0);
          };
      case "disk-rot" ->
          random.chance(0.8)
              ? fault(FaultKind.ROT, node, random.below(20), 0)
              : fault(FaultKind.ROT_SNAPSHOT, node, 0, 0);
      case "disk-tail" -> {
        FaultKind kind = random.chance(0.5) ? FaultKind.LOSE_TAIL : FaultKind.LOSE_MARKER;
        yield fault(kind, node, random.between(1, 10), brief);
      }
      case "disk-lost" -> fault(FaultKind.LOSE_DISK, node, 0, brief);
      case "old-copy" ->
          fault(FaultKind.ROLL_BACK, node, random.below(2), duration(100 * MILLI, 3 * SECOND));
      case "members" -> fault(FaultKind.CHANGE_MEMBERS, "-", randomSeed(), 0);
      case "move" ->
          random.chance(0.6)
              ? fault(FaultKind.MOVE, node, random.chance(0.5) ? 0 : lasting / 2_000 * 1_000, brief)
              : new Fault(FaultKind.REUSE_IP, atNanos, other, node, lasting, brief);
      case "reset" -> fault(FaultKind.RESET, node, 0, 0);
      case "other-group" -> fault(FaultKind.OTHER_GROUP, node, randomSeed(), 0);
      case "drift" -> {
        long ppm = random.chance(0.8) ? DRIFT_PPM_MAX : random.between(0, DRIFT_PPM_MAX);
        yield fault(FaultKind.DRIFT, node, randomSign(ppm), 0);
      }
      case "clock" ->
          fault(FaultKind.STEP_CLOCK, node, randomSign(duration(SECOND / 10, 2 * YEAR)), 0);
      default ->
          throw new IllegalArgumentException(
              "fault family \"" + family + "\" is unknown; use one of " + ALL);
    };
  }

  private Fault fault(FaultKind kind, String target, long amount, long forNanos) {
    return new Fault(kind, atNanos, target, "-", amount, forNanos);
  }

  private Fault linkFault(FaultKind kind, String from, String to, long forNanos) {
    return new Fault(kind, atNanos, from, to, 0, forNanos);
  }

  /** Returns a whole number of microseconds, which is shorter in a script. */
  private long duration(long minNanos, long maxNanos) {
    return random.logBetween(minNanos, maxNanos) / 1_000 * 1_000;
  }

  private long randomSeed() {
    return random.between(1, 1 << 30);
  }

  private long randomSign(long value) {
    return random.chance(0.5) ? value : -value;
  }

  private String randomNode() {
    return random.chance(0.4) ? "leader" : "n" + (1 + random.below(nodes));
  }

  private String randomOtherNode(String node) {
    String other = "n" + (1 + random.below(nodes));
    return other.equals(node) ? "n" + (1 + other.charAt(1) % nodes) : other;
  }

  /** Picks the target replicas: usually one, sometimes several. */
  private String randomNodeSet(String node) {
    if (nodes == 1 || random.chance(0.7)) {
      return node;
    }
    StringBuilder nodeSet = new StringBuilder("n" + (1 + random.below(nodes)));
    for (int i = 1; i <= nodes; i++) {
      if (random.chance(0.5) && !nodeSet.toString().contains("n" + i)) {
        nodeSet.append("+n").append(i);
      }
    }
    return nodeSet.toString();
  }
}
