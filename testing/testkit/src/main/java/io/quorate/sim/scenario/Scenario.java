// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.scenario;

import io.quorate.api.NodeId;
import io.quorate.api.SessionOptions;
import io.quorate.api.effect.EffectOptions;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.fault.Fault;
import io.quorate.sim.fault.FaultInjector;
import io.quorate.sim.net.Link;
import io.quorate.sim.objectstore.SimBucket;
import io.quorate.sim.objectstore.StoreOptions;
import io.quorate.sim.outside.Receiver;
import io.quorate.sim.trace.TraceLine;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.workload.KvClient;
import io.quorate.sim.workload.KvClient.Pending;
import io.quorate.sim.workload.KvWorkload;
import io.quorate.sim.workload.TimerAndEffectChecker;
import io.quorate.sim.workload.WorkloadOptions;
import io.quorate.sim.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A scripted failure test: a sequence of actions and assertions. The simulator's invariants are
 * checked throughout, and {@link #check} runs the final checks.
 *
 * <pre>{@code
 * Scenario scenario = Scenario.of(backend).nodes(3).seed(7).start();
 * SimNode old = scenario.leader();
 * scenario.isolate(old);
 * Pending write = scenario.client(1).put(1, 42);
 * scenario.until(() -> scenario.leader() != old, Duration.ofSeconds(5), "new leader");
 * scenario.heal();
 * scenario.await(write);
 * scenario.check();
 * }</pre>
 *
 * <p>If an invariant is violated, any method that advances time throws an {@link AssertionError}
 * with the end of the trace. With {@code -Dquorate.story.trace=FILE}, the whole trace is kept, and
 * is written to that file by {@link #check} and on failure.
 */
public final class Scenario {
  private static final @Nullable String TRACE_FILE = System.getProperty("quorate.story.trace");
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  private final World world;
  private final SimCluster cluster;
  private final KvWorkload workload;
  private final FaultInjector injector;
  private final TreeMap<Integer, KvClient> clients = new TreeMap<>();

  private Scenario(Builder builder) {
    world = new World(builder.seed, 5_000_000, new TraceLog(builder.capture));
    EffectOptions effects = builder.effects;
    workload =
        new KvWorkload(world, WorkloadOptions.CALM.withClients(0).withErrands(effects != null));
    cluster =
        new SimCluster(
            world,
            ClusterOptions.calm(builder.nodes).withLimits(builder.limits).withStore(builder.store),
            builder.backend,
            builder.machines == null ? workload::stateMachine : builder.machines);
    if (builder.machines == null) {
      workload.connect(cluster);
    }
    if (effects != null) {
      receiver().begin(effects);
    }
    injector = new FaultInjector(world, cluster, workload);
    cluster.start();
  }

  /** Configures a scenario. */
  public static final class Builder {
    private final SimBackend backend;
    private int nodes = 3;
    private long seed = 1;
    private boolean capture = TRACE_FILE != null;
    private RuntimeLimits limits = RuntimeLimits.DEFAULT;
    private StoreOptions store = StoreOptions.CALM;
    private @Nullable EffectOptions effects;
    private @Nullable Function<NodeId, StateMachine> machines;

    private Builder(SimBackend backend) {
      this.backend = backend;
    }

    /** Sets the number of replicas, which are named n1, n2 and so on. The default is 3. */
    public Builder nodes(int number) {
      nodes = number;
      return this;
    }

    /** Sets the seed for delays and timeouts. The default is 1. */
    public Builder seed(long value) {
      seed = value;
      return this;
    }

    /** Keeps the full trace instead of its last lines. */
    public Builder capture() {
      capture = true;
      return this;
    }

    /** Overrides the default runtime limits. */
    public Builder limits(RuntimeLimits value) {
      limits = value;
      return this;
    }

    /** Configures the object store, if the protocol uses one. The default is a healthy store. */
    public Builder store(StoreOptions value) {
      store = value;
      return this;
    }

    /** Enables timers and effects with the given options. They are disabled by default. */
    public Builder effects(EffectOptions value) {
      effects = value;
      return this;
    }

    /**
     * Runs other state machines than the key-value store. Call them with clients of the {@link
     * #cluster}, because {@link #client} and {@link #check} need that store.
     */
    public Builder stateMachines(Function<NodeId, StateMachine> factory) {
      machines = factory;
      return this;
    }

    /** Schedules the start of all replicas and returns before any virtual time has passed. */
    public Scenario startCold() {
      return new Scenario(this);
    }

    /** Starts all replicas and waits for a leader. */
    public Scenario start() {
      Scenario scenario = startCold();
      scenario.untilLeader();
      return scenario;
    }
  }

  /** Returns a builder for a scenario with the given backend. */
  public static Builder of(SimBackend backend) {
    return new Builder(backend);
  }

  /** Returns the underlying simulation. */
  public World world() {
    return world;
  }

  /** Returns the underlying cluster. */
  public SimCluster cluster() {
    return cluster;
  }

  /** Returns the object store. The backend must use one. */
  public SimBucket bucket() {
    SimBucket bucket = cluster.bucket();
    if (bucket == null) {
      throw new IllegalStateException("this backend has no object store");
    }
    return bucket;
  }

  /** Returns the simulated external service that executes effects. Effects must be enabled. */
  public Receiver receiver() {
    return effectChecker().receiver();
  }

  private TimerAndEffectChecker effectChecker() {
    TimerAndEffectChecker checker = workload.effectChecker();
    if (checker == null) {
      throw new IllegalStateException(
          "effects are not enabled in this scenario; call Builder.effects()");
    }
    return checker;
  }

  /** Returns the replica with the given number, counting from 1. */
  public SimNode node(int number) {
    return cluster.nodes().get(number - 1);
  }

  /** Returns the leader with the highest epoch. Fails if there is no leader. */
  public SimNode leader() {
    SimNode leader = cluster.leader();
    if (leader == null) {
      throw failureWithTrace("there is no leader");
    }
    return leader;
  }

  /** Returns the n-th replica other than the leader, in name order and counting from 1. */
  public SimNode follower(int number) {
    SimNode leader = leader();
    List<SimNode> others = cluster.nodes().stream().filter(node -> node != leader).toList();
    return others.get(number - 1);
  }

  /** Returns the client with the given number, counting from 1. Creates it on first use. */
  public KvClient client(int number) {
    return client(number, SessionOptions.DEFAULT);
  }

  /** Returns the client with the given number. The session options apply only on first use. */
  public KvClient client(int number, SessionOptions session) {
    return clients.computeIfAbsent(
        number,
        n ->
            new KvClient(n, cluster.client("c" + n, KvClient.PATIENT), workload.ledger(), session));
  }

  // Methods that inject or heal faults.

  /** Executes a script line immediately. Omit its {@code at TIME} prefix. */
  public void happens(String scriptLine) {
    injector.apply(Fault.parse("at 0s " + scriptLine));
  }

  /** Cuts the power of a replica. */
  public void crash(SimNode node) {
    node.crash();
  }

  /** Schedules a crash at the replica's n-th I/O call from now, counting from 1. */
  public void crashWithin(SimNode node, int ioCalls) {
    node.crashWithin(ioCalls);
  }

  /** Restarts a replica with its existing disk. */
  public void restart(SimNode node) {
    node.start();
  }

  /** Restarts a replica with code that returns other results, but keeps the same state. */
  public void restartWithOtherResults(SimNode node) {
    workload.profile().rewordResults(node.id()::equals);
    cluster.oracle().allowDifferentSnapshots(); // The session table contains results.
    node.crash();
    node.start();
  }

  /** Pauses a process. */
  public void pause(SimNode node) {
    node.pause(false);
  }

  /** Resumes a paused process. */
  public void resume(SimNode node) {
    node.resume();
  }

  /** Cuts a replica off from the others. */
  public void isolate(SimNode node) {
    happens("isolate " + node.id());
  }

  /** Partitions the given replicas from the others. */
  public void partition(SimNode... side) {
    StringBuilder names = new StringBuilder();
    for (SimNode node : side) {
      names.append(names.isEmpty() ? "" : "+").append(node.id());
    }
    happens("partition " + names);
  }

  /** Drops all messages from one replica to another. */
  public void cutOneWay(SimNode from, SimNode to) {
    happens("cut-one-way " + from.id() + " " + to.id());
  }

  /** Drops all messages between two replicas. */
  public void cut(SimNode one, SimNode other) {
    happens("cut " + one.id() + " " + other.id());
  }

  /** Returns the network link from one replica to another. */
  public Link link(SimNode from, SimNode to) {
    return cluster.network().link(from.id().value(), to.id().value());
  }

  /** Blocks writes to a disk for the given time. */
  public void stallDisk(SimNode node, Duration time) {
    node.disk().stallUntil(world.now() + time.toNanos());
  }

  /** Ends all faults and starts the replicas that are down. */
  public void heal() {
    cluster.heal();
  }

  // Methods that run the simulation and check the results.

  /** Runs the simulation for the given time. */
  public void run(Duration time) {
    world.runUntil(world.now() + time.toNanos());
    verify();
  }

  /** Runs until a condition holds. Fails if that takes longer than {@code timeout}. */
  public void until(BooleanSupplier condition, Duration timeout, String what) {
    boolean reached = world.runUntil(condition, world.now() + timeout.toNanos());
    verify();
    if (!reached) {
      List<String> health = cluster.nodes().stream().map(Scenario::describe).toList();
      throw failureWithTrace("condition not met within " + timeout + ": " + what + "; " + health);
    }
  }

  /**
   * Runs until a replica other than the given ones is leader, and returns it. Fails after {@code
   * bound}.
   */
  public SimNode untilAnotherLeads(Duration timeout, SimNode... excluded) {
    List<SimNode> old = List.of(excluded);
    until(
        () -> cluster.leader() != null && !old.contains(cluster.leader()),
        timeout,
        "a new leader replaces " + old);
    return leader();
  }

  /** Runs until an operation completes, and asserts that it succeeded. */
  public void await(Pending operation) {
    until(operation::isDone, DEFAULT_TIMEOUT, operation + " completes");
    if (!operation.succeeded()) {
      throw failureWithTrace(operation + " did not succeed");
    }
  }

  /** Runs a linearizable read of a key, and returns its value. */
  public long read(int client, int key) {
    Pending read = client(client).get(key);
    await(read);
    return read.value();
  }

  /** Runs until a call completes, successfully or not, and returns it. */
  public <T> CompletableFuture<T> untilDone(CompletableFuture<T> call) {
    until(call::isDone, DEFAULT_TIMEOUT, "the call completes");
    return call;
  }

  /** Runs until there is a leader, and returns it. */
  public SimNode untilLeader() {
    until(() -> cluster.leader() != null, DEFAULT_TIMEOUT, "a leader is elected");
    return leader();
  }

  /** Makes each command take the given time on one replica, and no time on the others. */
  public void slowApply(SimNode node, Duration time) {
    workload
        .profile()
        .setApplyListener(machine -> {
          if (machine.equals(node.machine())) {
            node.clock().spend(time.toNanos());
          }
        });
  }

  /** Writes {@code count} values, waiting for each acknowledgement. */
  public void puts(int client, int count, int padding) {
    for (int i = 1; i <= count; i++) {
      await(client(client).putLarge(i % 10, 1_000L * client + i, padding));
    }
  }

  /** Runs until all remaining members follow one leader and have the same state. */
  public void untilEqual() {
    until(
        this::hasConverged,
        DEFAULT_TIMEOUT,
        "all replicas follow one leader and hold the same state");
  }

  private boolean hasConverged() {
    SimNode leader = cluster.leader();
    if (leader == null) {
      return false;
    }
    for (SimNode node : cluster.nodes().stream().filter(each -> !each.isGone()).toList()) {
      var status = node.status();

      if (!node.isLive()
          || status == null
          || !leader.id().equals(status.leader())
          || workload.stateIndex(node) != workload.stateIndex(leader)
          || workload.stateDigest(node) != workload.stateDigest(leader)) {
        return false;
      }
    }
    return true;
  }

  /** Heals the group, waits for the replicas to converge, and checks all operations. */
  public void check() {
    heal();
    if (workload.effectChecker() != null) {
      until(
          () -> effectChecker().describePendingWork() == null,
          DEFAULT_TIMEOUT,
          "every effect has completed or become a dead letter");
    }
    untilEqual();
    workload.ledger().checkAll();
    verify();
    writeTrace();
  }

  private void writeTrace() {
    if (TRACE_FILE == null) {
      return;
    }
    try {
      Files.write(
          Path.of(TRACE_FILE), world.trace().lines().stream().map(Object::toString).toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the value of a {@link io.quorate.sim.world.Coverage} counter. */
  public long count(String name) {
    return world.coverage().count(name);
  }

  private static String describe(SimNode node) {
    ReplicaReport report = node.report();
    return node + " " + (report == null ? "is down" : report.role() + " " + report.health());
  }

  private void verify() {
    String failure = world.failure();
    if (failure != null) {
      throw failureWithTrace(failure);
    }
  }

  private AssertionError failureWithTrace(String what) {
    writeTrace();
    StringBuilder text = new StringBuilder(what).append('\n');
    List<TraceLine> lines = world.trace().lines();
    for (TraceLine line : lines.subList(Math.max(0, lines.size() - 60), lines.size())) {
      text.append("  ").append(line).append('\n');
    }
    return new AssertionError(text.toString());
  }
}
