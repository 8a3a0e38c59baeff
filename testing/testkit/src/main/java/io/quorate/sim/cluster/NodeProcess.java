// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.apply.FatalApplyException;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.GatewayDirectory;
import io.quorate.core.client.LogClient;
import io.quorate.core.group.MemberAddresses;
import io.quorate.core.lifecycle.StartRefusedException;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.runtime.switching.ReplicaLifecycle;
import io.quorate.sim.disk.SimLogStore;
import io.quorate.sim.net.SimTransport;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.SimulatedCrash;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Starts and stops the process of a {@link SimNode}, and passes calls to it. */
public final class NodeProcess {
  static final long RESTART_MEAN_NANOS = 1_000_000_000;

  private final SimCluster cluster;
  private final World world;
  private final SimNode node;
  private final NodeId id;
  private final SimRandom random;
  private final NodeScheduler scheduler;
  private final NodeBackendComponents backend;
  private int runNumber;
  private int codeVersion;
  private boolean poweredOn = true;
  private boolean mayHalt;
  private boolean staysHalted;
  private CrashSwitch crashSwitch = new CrashSwitch();
  private MemberAddresses<String> addresses =
      new MemberAddresses<>(new TreeMap<>(), address -> address);
  private List<ServerConnection> connections = new ArrayList<>();
  private final List<LogClient> clients = new ArrayList<>();
  private @Nullable ReplicaLifecycle replica;
  private @Nullable StateMachine stateMachine;
  private @Nullable StartRefusedException startRefusal;

  NodeProcess(SimCluster cluster, SimNode node, SimRandom random, NodeScheduler scheduler) {
    this.cluster = cluster;
    this.node = node;
    this.random = random;
    this.scheduler = scheduler;
    world = cluster.world();
    id = node.id();
    backend = node.backend();
  }

  @Nullable ReplicaLifecycle replica() {
    return replica;
  }

  @Nullable StateMachine stateMachine() {
    return stateMachine;
  }

  @Nullable StartRefusedException startRefusal() {
    return startRefusal;
  }

  /** Returns true if the machine is running, or will restart by itself. */
  public boolean isPoweredOn() {
    return poweredOn;
  }

  void setPoweredOn(boolean on) {
    poweredOn = on;
  }

  int runNumber() {
    return runNumber;
  }

  /** Returns the addresses that the configuration file had when the process started. */
  MemberAddresses<String> addresses() {
    return addresses;
  }

  void expectHalt(boolean withoutRestart) {
    mayHalt = true;
    staysHalted |= withoutRestart;
  }

  /** Makes any further halt of a repaired machine a failure. */
  public void forbidHalt() {
    mayHalt = false;
  }

  void start() {
    if (replica != null
        || !poweredOn
        || node.isDead()
        || node.data().awaitsRecovery()
        || node.isGone()) {
      return;
    }
    if (!node.config().mayStart()) {
      retryStart();
      return;
    }
    runNumber++;
    addresses = node.location().readFile();
    crashSwitch = new CrashSwitch();
    // The label determines the random stream, so changing it would invalidate recorded seeds.
    SimRandom own = random.child("incarnation/" + runNumber);
    SimActorHost ownHost = scheduler.newHost();
    StateMachine machine = cluster.newStateMachine(node.machine());
    stateMachine = machine;
    codeVersion = cluster.deployments().versionOf(id);
    world.trace(
        TraceKind.LIFE,
        node.machine().value(),
        runNumber == 1 ? "starts" : "starts again",
        runNumber);
    try {
      replica =
          cluster.launch(
              node,
              new SimNode.ProcessContext(
                  crashSwitch, own, ownHost, machine, new ConsensusMetrics()));
      startRefusal = null;
      backend.connect();
    } catch (StartRefusedException refusal) {
      world.coverage().hit("node.start refused");
      node.trace("cannot start: " + refusal.getMessage());
      clearVolatileState();
      startRefusal = refusal;
      retryStart();
    } catch (StorageFault fault) {
      world.coverage().hit("disk.start refused");
      node.trace("cannot start: " + fault.getMessage());
      clearVolatileState();
      String reason = String.valueOf(fault.getMessage());
      if (redeployIfTooOld(reason)
          || cluster.isOperated()
          || reason.equals(SimLogStore.SYNC_FAILED)) {
        world.after(1 + random.exponential(RESTART_MEAN_NANOS), this::start);
        return;
      }
      node.data().onUnreadable(fault);
    } catch (FatalApplyException failure) {
      clearVolatileState();
      String reason = String.valueOf(failure.getMessage());
      if (mayHalt(reason)) {
        retryStart();
      } else {
        world.fail(failure, id + " cannot start: " + reason);
      }
    } catch (SimulatedCrash cut) {
      clearVolatileState();
      node.disk().losePower();
    }
  }

  private void retryStart() {
    int failed = runNumber;
    world.after(
        RESTART_MEAN_NANOS,
        () -> {
          if (runNumber == failed) {
            start();
          }
        });
  }

  void shutDown(Runnable then) {
    int stopping = runNumber;
    Runnable exit = () -> dispatchTo(stopping, () -> exit(then));
    dispatchTo(
        stopping,
        () ->
            node.lifecycle()
                .prepareShutdown(ApplyOptions.SHUTDOWN_HASH_TIMEOUT, () -> world.after(0, exit)));
  }

  void dispatchTo(int process, Runnable task) {
    dispatch(_ -> {
      if (runNumber == process) {
        task.run();
      }
    });
  }

  private void exit(Runnable then) {
    node.lifecycle().close();
    world.coverage().hit("node.shut down");
    node.trace("shuts down");
    clearVolatileState();
    cluster.nodes().stream()
        .filter(node::canReach)
        .forEach(peer -> peer.loseConnection(node.machine()));
    world.after(0, then);
  }

  void stop() {
    if (replica == null) {
      return;
    }
    world.coverage().hit("node.crash");
    node.trace("crashes");
    clearVolatileState();
  }

  void crashWithin(int calls) {
    if (replica != null) {
      crashSwitch.arm(calls);
    }
  }

  void onPowerCut(SimulatedCrash cut) {
    if (replica != null || scheduler.hasHost()) {
      world.coverage().hit("node.crash inside a turn");
      node.trace("crashes at: " + cut.getMessage());
      clearVolatileState();
      node.disk().losePower();
      cluster.onCrashed(node);
    }
  }

  /**
   * Schedules a restart of a halted replica. Only the process restarts, so unsynced writes in the
   * page cache survive.
   */
  void scheduleRestart() {
    int halted = runNumber;
    world.after(
        1 + random.exponential(RESTART_MEAN_NANOS),
        () -> {
          if (runNumber == halted && replica != null && !staysHalted) {
            stop();
            start();
          }
        });
  }

  /**
   * If the replica stopped because its code is too old, installs the newest version and returns
   * true.
   */
  boolean redeployIfTooOld(String reason) {
    boolean tooOld = isTooOld(reason);
    if (tooOld) {
      cluster.deployments().redeploy(id);
    }
    return tooOld;
  }

  boolean isTooOld(String reason) {
    return cluster.deployments().isTooOld(codeVersion, reason);
  }

  /** Returns true if the fault schedule allows the replica to halt. */
  boolean mayHalt(String reason) {
    return mayHalt
        || reason.contains(SimLogStore.SYNC_FAILED)
        || reason.contains(SimLogStore.READ_FAILED)
        || cluster.settings().toleratesHalt(node.id(), reason);
  }

  private void clearVolatileState() {
    crashSwitch.kill();
    scheduler.stopActors();
    backend.close();
    List<ServerConnection> lost = connections;
    connections = new ArrayList<>();
    lost.forEach(ServerConnection::breakConnection);
    clients.forEach(client -> world.after(0, client::abort));
    clients.clear();
    backend.onStopped();
    replica = null;
    stateMachine = null;
    scheduler.reset();
  }

  boolean dispatch(Consumer<LocalGateway> call) {
    ReplicaLifecycle running = replica;
    if (running == null) {
      return false;
    }
    if (node.isPaused()) {
      scheduler.defer(() -> dispatch(call));
      return true;
    }
    runCatchingCrash(() -> call.accept(running.gateway()));
    return true;
  }

  void connect(ServerConnection connection) {
    connections.add(connection);
  }

  long oldestOpenCallNanos() {
    if (replica == null) {
      return Long.MAX_VALUE;
    }
    return connections.stream()
        .mapToLong(ServerConnection::oldestNanos)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Starts a client in this process. Its calls fail when the process stops. */
  LogClient startClient(GatewayDirectory directory, ClientOptions options) {
    SimRandom own = random.child("client/" + runNumber + "/" + clients.size());
    LogClient client = LogClient.start(directory, node.clock(), scheduler.host(), options, own);
    clients.add(client);
    return client;
  }

  private void runCatchingCrash(Runnable work) {
    try {
      work.run();
    } catch (SimulatedCrash cut) {
      onPowerCut(cut);
    } catch (RuntimeException bug) {
      world.fail(
          bug, id + " threw an exception to its caller: " + ExceptionFormatter.describe(bug));
    }
  }

  /** Passes an event of the network to the transport, or defers it during a pause. */
  void toTransport(Consumer<SimTransport> event) {
    SimTransport own = backend.transport();
    if (node.isPaused()) {
      scheduler.defer(() -> toTransport(event));
    } else if (own != null && replica != null) {
      runCatchingCrash(() -> event.accept(own));
    }
  }
}
