// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogView;
import io.quorate.core.port.Backend;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.SimPlan;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.fault.FaultInjector;
import io.quorate.sim.fault.FaultKind;
import io.quorate.sim.objectstore.SimBucket;
import io.quorate.sim.trace.TraceLine;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.workload.KvWorkload;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs a scenario one event at a time. Up to the script's end time, the events are the same as
 * those of {@code ./quorate sim --scenario}.
 *
 * <p>A player can only move forward. Runs are deterministic, so a caller can return to an earlier
 * point by running the same script in a new player.
 */
public final class ScenarioPlayer {
  private static final long EVENTS_MAX = 3_000_000;

  /** The maximum number of log entries shown. Older entries are omitted. */
  private static final int ENTRIES_MAX = 256;

  private final String protocol;
  private final SimPlan plan;
  private final World world;
  private final SimCluster cluster;
  private final List<InspectableBackend> cores = new ArrayList<>();
  private final TreeMap<NodeId, ReplicaView> views = new TreeMap<>();
  private final Map<String, String> shortKeys = new HashMap<>();
  private final LogEntryLabels labels = new LogEntryLabels();
  private final Set<FaultKind> scripted = new HashSet<>();
  private final SessionTraffic session;
  private long seen;

  /**
   * Creates a simulation at the start of the script.
   *
   * @throws IllegalArgumentException if the script or the protocol is invalid
   */
  public ScenarioPlayer(String protocol, String script) {
    this.protocol = protocol;
    this.plan = SimScript.parse(script);
    SimBackend backend = SeedRunner.backend(protocol);
    Simulation.of(backend).check(plan);
    SimBackend configured = plan.base().startsWith("calm") ? backend.ordinarily() : backend;
    SimBackend watched =
        new SimBackend(
            configured.name(),
            random -> trackCores(configured.create().apply(random)),
            configured.traits(),
            configured.invariants());
    world = new World(plan.seed(), EVENTS_MAX, new TraceLog(false));
    KvWorkload work = new KvWorkload(world, plan.workload());
    cluster = new SimCluster(world, plan.cluster(), watched, work::stateMachine);
    session = new SessionTraffic(world);
    cluster.observeCommands(session);
    plan.faults().forEach(fault -> scripted.add(fault.kind()));
    work.connect(cluster);
    cluster.start();
    work.start();
    new FaultInjector(world, cluster, work).plan(plan.faults());
  }

  private Backend trackCores(Backend backend) {
    InspectableBackend tracking = new InspectableBackend(backend);
    cores.add(tracking);
    return tracking;
  }

  /** Returns the name of the protocol. */
  public String protocol() {
    return protocol;
  }

  /** Returns the plan that was parsed from the script. */
  public SimPlan plan() {
    return plan;
  }

  /** Returns the current virtual time. */
  public long nowNanos() {
    return world.now();
  }

  /** Returns the hash of the trace so far. */
  public long hash() {
    return world.trace().hash();
  }

  /** Returns the failure message, or null if no check has failed. */
  public @Nullable String failure() {
    return world.failure();
  }

  /** Runs the next event. Returns false if there is none before the script ends. */
  public boolean step() {
    return step(plan.timeNanos());
  }

  /** Runs the next event if it is due by the given time. */
  private boolean step(long untilNanos) {
    boolean[] stepped = {false};
    return world.runUntil(
        () -> {
          boolean done = stepped[0];
          stepped[0] = true;
          return done;
        },
        untilNanos);
  }

  /** Advances to the given time or the end of the script, whichever comes first. */
  public void runUntil(long nanos) {
    world.runUntil(Math.min(nanos, plan.timeNanos()));
  }

  /** Returns the trace lines added since the previous call. */
  public List<TraceLine> newTraceLines() {
    long count = world.trace().count();
    if (count == seen) {
      return List.of();
    }
    List<TraceLine> lines = world.trace().newest(count - seen);
    seen = count;
    return lines;
  }

  /** Returns the messages of the scripted client's session since the previous call. */
  List<ExplainedEvent> newSessionEvents() {
    return session.drain();
  }

  /** Returns the current state of all replicas, sorted by name. */
  public List<ReplicaView> replicas() {
    return cluster.nodes().stream().map(this::view).toList();
  }

  /**
   * Returns a replica's state. This method is called frequently, so it reuses the previous instance
   * if the state has not changed.
   */
  private ReplicaView view(SimNode node) {
    ReplicaView before = views.get(node.id());
    ReplicaStatus status = node.status();
    ReplicaCore core = cores.getFirst().of(node.id());
    ReplicaView now =
        status == null || core == null
            ? viewFromDisk(node, before)
            : viewFromMemory(node, status, core.log(), before);
    views.put(node.id(), now);
    return now;
  }

  private ReplicaView viewFromDisk(SimNode node, @Nullable ReplicaView before) {
    SimDisk disk = node.disk();
    ReplicaDetails details = ReplicaDetails.of(cluster, node, scripted);
    if (before != null
        && before.details().equals(details)
        && before.processState().equals("down")
        && before.lastSlot() == disk.lastSlot()) {
      return before;
    }
    long first = Math.max(disk.base().slot(), disk.lastSlot() - ENTRIES_MAX) + 1;
    List<Long> epochs = epochs(first, disk.lastSlot(), disk::entry);
    String name = node.id().value();
    return new ReplicaView(name, "down", "", "", 0, "", 0, disk.lastSlot(), first, epochs, details);
  }

  private ReplicaView viewFromMemory(
      SimNode node, ReplicaStatus status, LogView log, @Nullable ReplicaView before) {
    String life = node.isLive() ? "up" : "frozen";
    String role = status.role().name().toLowerCase(Locale.ROOT);
    NodeId leader = status.leader();
    Entry newest = log.get(log.lastSlot());
    long first = Math.max(log.firstSlot(), log.lastSlot() - ENTRIES_MAX + 1);
    ReplicaDetails details = ReplicaDetails.of(cluster, node, scripted);
    if (before != null
        && before.first() == first
        && before.details().equals(details)
        && before.lastSlot() == log.lastSlot()
        && before.epochAt(before.lastSlot()) == (newest == null ? 0 : newest.epoch())
        && before.durable() == status.durableSlot()
        && before.commit() == status.commitSlot()
        && before.epoch() == status.epoch()
        && before.role().equals(role)
        && before.phase().equals(status.phase())
        && before.processState().equals(life)
        && before.leader().equals(leader == null ? "" : leader.value())) {
      return before;
    }
    return new ReplicaView(
        node.id().value(),
        life,
        role,
        status.phase(),
        status.epoch(),
        leader == null ? "" : leader.value(),
        status.commitSlot(),
        status.durableSlot(),
        first,
        epochs(first, log.lastSlot(), log::get),
        details);
  }

  private List<Long> epochs(long first, long last, LongFunction<@Nullable Entry> entries) {
    List<Long> epochs = new ArrayList<>();
    for (long slot = first; slot <= last; slot++) {
      Entry entry = entries.apply(slot);
      epochs.add(entry == null ? 0 : entry.epoch());
      if (entry != null) {
        labels.add(entry);
      }
    }
    return epochs;
  }

  /** Returns the labels of all entries that {@link #replicas} has seen. */
  LogEntryLabels labels() {
    return labels;
  }

  /**
   * Returns the time at which a replica's election timer expires, or 0 if it has none. S3 replicas
   * have no election timer, because they poll the bucket to detect a failed leader.
   */
  long timerNanos(ReplicaView replica) {
    NodeId id = NodeId.of(replica.name());
    ReplicaCore core = cores.getFirst().of(id);
    if (core == null
        || replica.isLeader()
        || !replica.processState().equals("up")
        || protocol.equals("s3")) {
      return 0;
    }
    long deadline = core.deadlineNanos();
    return deadline == Long.MAX_VALUE ? 0 : cluster.node(id).clock().worldTimeOf(deadline);
  }

  /**
   * Lists the blocked links and stalled disks, such as {@code "cut n1>n2"} or {@code "stall n3"}.
   */
  List<String> outages() {
    List<String> outages = new ArrayList<>(cluster.network().blockedLinks());
    SimBucket bucket = cluster.bucket();
    for (SimNode node : cluster.nodes()) {
      if (node.disk().stalledUntilNanos() > world.now()) {
        outages.add("stall " + node.id());
      }
      if (bucket != null && !bucket.faults().isReachableFrom(node.id())) {
        outages.add("cut " + node.id() + ">store");
        outages.add("cut store>" + node.id());
      }
    }
    return outages;
  }

  /** Returns the current leader, or an empty string if there is none. */
  public String leader() {
    SimNode leader = cluster.leader();
    return leader == null ? "" : leader.id().value();
  }

  /** Counts the live replicas that have a two-way connection to this one, including itself. */
  int countReachable(String name) {
    int reached = 1;
    for (SimNode node : cluster.nodes()) {
      String other = node.id().value();
      if (node.isLive()
          && !other.equals(name)
          && !cluster.network().isCut(name, other)
          && !cluster.network().isCut(other, name)) {
        reached++;
      }
    }
    return reached;
  }

  /**
   * Returns the bucket's log keys, such as {@code 1/4} for epoch 1, slot 4. The list is empty if
   * the backend has no bucket.
   */
  public List<String> bucketKeys() {
    SimBucket bucket = cluster.bucket();
    if (bucket == null) {
      return List.of();
    }
    List<String> keys = new ArrayList<>();
    for (String key : bucket.objects().keySet()) {
      int log = key.indexOf("/log/");
      if (log >= 0) {
        keys.add(shortKeys.computeIfAbsent(key, whole -> shortKey(whole.substring(log))));
      }
    }
    return keys.subList(Math.max(0, keys.size() - ENTRIES_MAX), keys.size());
  }

  private static String shortKey(String key) {
    String[] parts = key.split("/", -1);
    return parseHex(parts[parts.length - 2]) + "/" + parseHex(parts[parts.length - 1]);
  }

  private static long parseHex(String digits) {
    return Long.parseUnsignedLong(digits, 16);
  }
}
