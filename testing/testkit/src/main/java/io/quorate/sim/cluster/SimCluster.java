// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.GatewayDirectory;
import io.quorate.core.client.LogClient;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.identity.DirectoryTools;
import io.quorate.core.identity.IdentityReport;
import io.quorate.core.port.Backend;
import io.quorate.core.port.Gateway;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.runtime.switching.ReplicaLifecycle;
import io.quorate.sim.clock.SimClock;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.objectstore.BucketInvariant;
import io.quorate.sim.objectstore.SimBucket;
import io.quorate.sim.oracle.ConsensusTimeChecker;
import io.quorate.sim.oracle.Oracle;
import io.quorate.sim.oracle.ProtocolInvariant;
import io.quorate.sim.outside.Receiver;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.SimulatedCrash;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A simulated group of replicas, with its machines, network and oracle. */
public final class SimCluster {
  private static final GroupId GROUP = GroupId.of("sim");

  private final World world;
  private final ClusterOptions options;
  private final SimBackend tested;
  private SimBackendGeneration generation;
  private BiFunction<SimNode, SimNode.ProcessContext, SimReplicaEnvironment> environments =
      (node, process) ->
          new SimReplicaEnvironment(
              this, node, process, new HaltChecker(this, node, oracle()), null);

  /** The backend of each generation, or null in a run without switches. */
  private @Nullable Function<Integer, BackendSpec> specs;

  private final Function<NodeId, StateMachine> stateMachines;

  /** Creates the directory of a client, or is null if clients reach the replicas by name. */
  private @Nullable Function<String, GatewayDirectory> directories;

  private final SimNetwork network;
  private final SimAddresses addresses;
  private @Nullable SimBucket bucket;
  private final Oracle oracle;
  private final ConsensusTimeChecker timeChecker;
  private final DeploymentTracker deployments;
  private final PerNodeSettings settings = new PerNodeSettings();
  private final List<NodeId> members = new ArrayList<>();
  private final TreeMap<NodeId, SimNode> nodes = new TreeMap<>();
  private final SimClientPlatform clientPlatform = new SimClientPlatform();
  private final TreeSet<NodeId> expendable = new TreeSet<>();
  private Consumer<NodeId> responseDelayListener = node -> {};
  private CommandObserver commandObserver = (attempt, sink) -> sink;
  private final TreeMap<String, GatewayDirectory> clientDirectories = new TreeMap<>();
  private boolean mayHaveTwoVoters;
  private @Nullable Receiver receiver;
  private @Nullable ClusterOperator operator;
  private boolean hasMembershipChanges;
  private long clockStepNanos;
  private final TreeMap<NodeId, SimDisk> disks = new TreeMap<>();

  /**
   * Creates a cluster without starting its replicas.
   *
   * @param stateMachines creates the state machine for each run of a replica
   */
  public SimCluster(
      World world,
      ClusterOptions options,
      SimBackend backend,
      Function<NodeId, StateMachine> stateMachines) {
    this.world = world;
    this.options = options;
    tested = backend;
    addresses = new SimAddresses(world);
    Backend created = backend.create().apply(world.random("backend"));
    List<ProtocolInvariant> protocolInvariants = backend.invariants().get();
    this.stateMachines = stateMachines;
    for (int i = 1; i <= options.nodes(); i++) {
      members.add(NodeId.of("n" + i));
      disks.put(NodeId.of("n" + i), new SimDisk());
    }
    network =
        new SimNetwork(
            world,
            (from, to) ->
                isMember(from) && isMember(to) ? options.peerLink() : options.clientLink());
    bucket = backend.traits().sharedStore() ? newBucket(protocolInvariants) : null;
    oracle = new Oracle(world, backend.traits(), disks);
    timeChecker = new ConsensusTimeChecker(world, options.nodes(), options.clockOffsetMaxNanos());
    deployments = new DeploymentTracker(world, this::nodes);
    oracle.describeWith(protocolInvariants);
    generation = new SimBackendGeneration(0, created, protocolInvariants, oracle);
    if (bucket == null) {
      // As after "quorate init" with a group id. Operator runs create their groups without one.
      // The time distinguishes a group that replaces another one in the same simulation.
      var groupId = GroupIdentity.of(world.random("group id").nextLong() + world.now());
      disks.values().forEach(disk -> DirectoryTools.initialize(disk.members(), members, groupId));
    }
    disks.forEach(
        (id, disk) -> nodes.put(id, new SimNode(this, id, id, disk, newClock(id.value()))));
  }

  private SimBucket newBucket(List<ProtocolInvariant> protocolInvariants) {
    SimBucket created = new SimBucket(world, options.store());
    for (ProtocolInvariant rule : protocolInvariants) {
      if (rule instanceof BucketInvariant watcher) {
        created.watch(watcher);
      }
    }
    return created;
  }

  private boolean isMember(String endpoint) {
    return endpoint.startsWith("n");
  }

  private SimClock newClock(String owner) {
    SimRandom random = world.random("clock/" + owner);
    long ppm = random.between(-options.clockPpmMax(), options.clockPpmMax());
    long offset = random.between(-options.clockOffsetMaxNanos(), options.clockOffsetMaxNanos());
    var clock = new SimClock(world, random.between(1, 1L << 40), offset + clockStepNanos, ppm);
    timeChecker.watch(clock);
    return clock;
  }

  SimBackend tested() {
    return tested;
  }

  ConsensusTimeChecker timeChecker() {
    return timeChecker;
  }

  /** Advances the wall clocks of the store and of all machines, including those that join later. */
  public void stepClocks(long nanos) {
    clockStepNanos += nanos;
    nodes.values().forEach(node -> node.clock().step(nanos));
    if (bucket != null) {
      bucket.clock().step(nanos);
    }
  }

  /** Starts all replicas, one after the other within a few milliseconds. */
  public void start() {
    SimRandom random = world.random("start");
    for (SimNode node : nodes.values()) {
      world.after(random.below(5_000_000), node::start);
    }
  }

  /** Returns the simulation that the cluster runs in. */
  public World world() {
    return world;
  }

  /** Returns the options that the cluster was created with. */
  public ClusterOptions options() {
    return options;
  }

  /** Returns the settings that differ between replicas. */
  public PerNodeSettings settings() {
    return settings;
  }

  /** Returns the versions of the state machine that are installed. */
  public DeploymentTracker deployments() {
    return deployments;
  }

  /** Returns the IP addresses and DNS records. */
  public SimAddresses addresses() {
    return addresses;
  }

  /** Returns true if the cluster started without machines, and an operator provides them. */
  public boolean isOperated() {
    return members.isEmpty();
  }

  /** Sets the operator. Call this before any machine starts. */
  public void setOperator(ClusterOperator newOperator) {
    operator = newOperator;
  }

  /** Returns the operator of a cluster that {@link #isOperated}. */
  ClusterOperator operator() {
    return Objects.requireNonNull(operator);
  }

  /** Returns the simulated network. */
  public SimNetwork network() {
    return network;
  }

  /** Returns the shared object store, or null if the protocol uses none. */
  public @Nullable SimBucket bucket() {
    return generation.usesObjectStore() ? bucket : null;
  }

  /** Returns the object store if any backend of this run may use it, otherwise null. */
  public @Nullable SimBucket objectStore() {
    return bucket;
  }

  /**
   * Sets the simulated external service that executes effects. It applies only to replicas that
   * start after this call.
   */
  public void useReceiver(Receiver newReceiver) {
    receiver = newReceiver;
  }

  /**
   * Returns the simulated external service that executes effects, or null if the run has no
   * effects.
   */
  @Nullable Receiver receiver() {
    return receiver;
  }

  /** Returns the oracle, which tracks the committed log. */
  public Oracle oracle() {
    return generation.oracle();
  }

  /** Returns the oracle of the backend that was active in the given epoch. */
  public Oracle oracleOf(long epoch) {
    return oracle.forEpoch(epoch);
  }

  /** Returns the oracle of the log that a running replica has in the given epoch. */
  public Oracle oracleOf(SimNode node, long epoch) {
    return isOperated() ? node.backend().opened().oracle() : oracleOf(epoch);
  }

  /** Returns the number of backend switches that led to the current {@link #backend}. */
  public int switches() {
    return generation.number();
  }

  /** Returns an unused node ID. */
  public NodeId nextName() {
    return NodeId.of("n" + (nodes.size() + 1));
  }

  /**
   * Starts a new machine that waits to be added to the group. Does nothing if it already exists.
   */
  public void join(NodeId id) {
    if (!nodes.containsKey(id)) {
      add(id, id).start();
    }
  }

  /** Adds a machine with an empty disk, without starting it. */
  SimNode add(NodeId machine, NodeId replica) {
    SimDisk disk = new SimDisk();
    disks.put(machine, disk);
    SimNode node = new SimNode(this, machine, replica, disk, newClock(machine.value()));
    nodes.put(machine, node);
    return node;
  }

  /** Returns true if the node is an initial member of the group. */
  boolean isInitialMember(NodeId id) {
    return members.contains(id);
  }

  /** Returns the given machine ID, or the ID of a substitute if that machine was decommissioned. */
  public String inPlaceOf(String name) {
    if (isOperated() && name.startsWith("n")) {
      return runningAs(NodeId.of(name)).machine().value();
    }
    SimNode node = name.startsWith("n") ? nodes.get(NodeId.of(name)) : null;
    if (node == null || !node.isGone()) {
      return name;
    }
    List<SimNode> left = nodes.values().stream().filter(each -> !each.isGone()).toList();
    return left.get(Math.max(0, members.indexOf(node.id())) % left.size()).id().value();
  }

  /** Returns a machine that runs a replica of this name, or otherwise any machine that is on. */
  private SimNode runningAs(NodeId name) {
    List<SimNode> on = nodes().stream().filter(node -> node.process().isPoweredOn()).toList();
    for (SimNode node : on) {
      if (node.id().equals(name) || node.machine().equals(name)) {
        return node;
      }
    }
    return on.isEmpty()
        ? nodes().getFirst()
        : on.get(Math.floorMod(name.value().hashCode(), on.size()));
  }

  /** Returns the remaining members whose disks the simulation may damage permanently. */
  public List<NodeId> expended() {
    return expendable.stream().filter(id -> !node(id).isGone()).toList();
  }

  /** Returns the machines that clients may contact, which excludes removed ones. */
  List<NodeId> activeNodes() {
    return nodes.size() == members.size()
        ? members
        : nodes.values().stream().filter(node -> !node.isGone()).map(SimNode::id).toList();
  }

  /** Returns the IDs of all machines, including removed ones. */
  public List<NodeId> machines() {
    return nodes.size() == members.size() ? members : List.copyOf(nodes.keySet());
  }

  boolean hasMachine(NodeId id) {
    return nodes.containsKey(id);
  }

  /** Returns the IDs of the initial members. */
  public List<NodeId> members() {
    return members;
  }

  /** Returns all machines, ordered by ID. */
  public List<SimNode> nodes() {
    return new ArrayList<>(nodes.values());
  }

  /** Returns the machine with the given ID. */
  public SimNode node(NodeId id) {
    SimNode node = nodes.get(id);
    if (node == null) {
      throw new IllegalArgumentException("unknown node " + id + "; the members are " + members);
    }
    return node;
  }

  /** Returns the live leader with the highest epoch, or null if there is none. */
  public @Nullable SimNode leader() {
    SimNode found = null;
    long epoch = -1;
    for (SimNode node : nodes.values()) {
      ReplicaStatus status = node.isLive() ? node.status() : null;
      if (status != null && status.role() == Role.LEADER && status.epoch() > epoch) {
        found = node;
        epoch = status.epoch();
      }
    }
    return found;
  }

  /**
   * Allows faults to damage a machine's disk permanently.
   *
   * @return false if that would leave no quorum of intact copies
   */
  public boolean expend(NodeId id) {
    if (operator != null) {
      return operator.tryAllowDamage(node(id), /* repairable= */ false);
    }
    if (expendable.contains(id)) {
      return true;
    }
    if (expendable.size() >= toleratedFailures()) {
      return false;
    }
    for (SimNode node : nodes()) {
      for (long slot : node.disk().damaged()) {
        if (!mayDamage(id, slot)) {
          return false;
        }
      }
    }
    expendable.add(id);
    return true;
  }

  /**
   * Returns true if the copy of {@code slot} on {@code id} may be damaged. Only a minority of its
   * copies may be damaged or at risk, so that a committed entry always survives.
   */
  public boolean mayDamage(NodeId id, long slot) {
    if (operator != null) {
      return operator.tryAllowDamage(node(id), /* repairable= */ true);
    }
    TreeSet<NodeId> without = new TreeSet<>(expendable);
    without.add(id);
    for (SimNode node : nodes()) {
      if (node.disk().isDamaged(slot)) {
        without.add(node.id());
      }
    }
    return without.size() <= toleratedFailures();
  }

  /**
   * Returns the number of disk failures that the group tolerates. In runs with membership changes
   * this is at most one, because the group may shrink to three voters.
   */
  private int toleratedFailures() {
    int ofInitialMembers = mayHaveTwoVoters ? 0 : (members.size() - 1) / 2;
    return hasMembershipChanges ? Math.min(1, ofInitialMembers) : ofInitialMembers;
  }

  /**
   * Allows the group to shrink below three voters, and suspends disk damage.
   *
   * @return false if a disk may be damaged already, which would leave no intact majority
   */
  public boolean tryAllowTwoVoters() {
    mayHaveTwoVoters |=
        expended().isEmpty() && nodes().stream().allMatch(node -> node.disk().damaged().isEmpty());
    return mayHaveTwoVoters;
  }

  /** Undoes {@link #tryAllowTwoVoters}, because enough voters remain. */
  public void resumeDiskDamage() {
    mayHaveTwoVoters = false;
  }

  /** Declares that the run includes membership changes. */
  public void expectChanges() {
    hasMembershipChanges = true;
  }

  /** Returns true if the run includes membership changes. */
  public boolean expectsChanges() {
    return hasMembershipChanges;
  }

  boolean isExpendable(NodeId id) {
    return expendable.contains(id);
  }

  /** Creates a client that runs the production library over simulated connections. */
  public LogClient client(String name, ClientOptions clientOptions) {
    return client(name, clientOptions, List.of());
  }

  /**
   * Creates a client that contacts only replicas that have joined the group. Dozens of machines may
   * be waiting to join, and trying each of them would stall a watch.
   */
  public LogClient clientOfMembers(String name, ClientOptions clientOptions) {
    return client(
        name,
        clientOptions,
        directories == null
            ? new SimConnections(this, name, this::joinedNodes)
            : directories.apply(name));
  }

  List<NodeId> joinedNodes() {
    List<NodeId> admitted =
        activeNodes().stream().filter(id -> !node(id).isWaitingToJoin()).toList();
    return admitted.isEmpty() ? activeNodes() : admitted;
  }

  /** Creates a client that knows only the given replicas, or all if the list is empty. */
  public LogClient client(String name, ClientOptions clientOptions, List<NodeId> known) {
    return client(
        name,
        clientOptions,
        directories == null || !known.isEmpty()
            ? new SimConnections(this, name, known)
            : directories.apply(name));
  }

  void useDirectories(Function<String, GatewayDirectory> factory) {
    directories = factory;
  }

  /** Returns what the client of this name knows about its group. */
  public GatewayDirectory directoryOfClient(String name) {
    return Objects.requireNonNull(clientDirectories.get(name));
  }

  LogClient client(String name, ClientOptions clientOptions, GatewayDirectory directory) {
    clientDirectories.put(name, directory);
    SimClock clock = newClock(name);
    SimActorHost host = new SimActorHost(world, clock, new ClientMachine(name));
    return LogClient.start(
        directory,
        clock,
        host,
        // Run callbacks directly, because the simulator is single-threaded.
        clientOptions.withCallbacks(ClientOptions.DIRECT),
        world.random("client/" + name),
        clientPlatform);
  }

  /** Returns the platform of the clients that run outside the replicas' processes. */
  public SimClientPlatform clientPlatform() {
    return clientPlatform;
  }

  /** Opens a connection from a client to one replica. */
  public Gateway gateway(String client, NodeId replica) {
    return new SimConnections(this, client, List.of(replica)).gateway(replica);
  }

  /** Sets the observer of the commands that clients send. */
  public void observeCommands(CommandObserver observer) {
    commandObserver = observer;
  }

  CommandObserver commandObserver() {
    return commandObserver;
  }

  /** Sets the listener that is notified when responses to a replica start being delayed. */
  public void onHoldUp(Consumer<NodeId> listener) {
    responseDelayListener = listener;
  }

  /** Notifies the listener that responses to a replica are now delayed. */
  public void holdUp(NodeId node) {
    responseDelayListener.accept(node);
  }

  /** Ends all faults, and resumes or restarts all replicas. */
  public void heal() {
    network.heal();
    SimBucket shared = bucket;
    if (shared != null) {
      shared.heal();
    }
    if (receiver != null) {
      receiver.heal();
    }
    for (SimNode node : nodes.values()) {
      node.disk().heal();
      node.resume();
      if (!node.isUp() && !node.isGone()) {
        node.start();
      }
    }
  }

  /**
   * Returns the start time of the oldest pending call, or {@link Long#MAX_VALUE} if there is none.
   */
  public long oldestOpenCallNanos() {
    return nodes.values().stream()
        .mapToLong(node -> node.process().oldestOpenCallNanos())
        .min()
        .orElse(0);
  }

  /** Returns the name of the group. */
  public GroupId group() {
    return GROUP;
  }

  /** Returns what the best informed machine knows of the group, or null if none has its id. */
  @Nullable IdentityReport bestReport() {
    return nodes.values().stream()
        .map(node -> node.data().report())
        .filter(Objects::nonNull)
        .filter(report -> report.history().id().isKnown())
        .max(Comparator.comparingLong(report -> report.roster().lastChange()))
        .orElse(null);
  }

  /** Returns the name of the protocol. */
  public String protocol() {
    return backend().name();
  }

  /** Returns the backend that all replicas run. */
  public Backend backend() {
    return generation.backend();
  }

  SimBackendGeneration generation() {
    return generation;
  }

  /** Sets the backend generation that faults and membership changes apply to. */
  void activate(SimBackendGeneration next) {
    generation = next;
  }

  /** Prepares the cluster for backend switches. Must be called before it starts. */
  void enableSwitching(
      BiFunction<SimNode, SimNode.ProcessContext, SimReplicaEnvironment> switching,
      Function<Integer, BackendSpec> backends,
      SimBucket shared) {
    environments = switching;
    specs = backends;
    bucket = shared;
  }

  boolean isSwitchable() {
    return specs != null;
  }

  /** Returns the backend and its settings after the given number of switches. */
  public BackendSpec spec(int switches) {
    return specs == null ? new BackendSpec(protocol(), "") : specs.apply(switches);
  }

  ReplicaLifecycle launch(SimNode node, SimNode.ProcessContext process) {
    return environments.apply(node, process).start();
  }

  StateMachine newStateMachine(NodeId node) {
    return stateMachines.apply(node);
  }

  /** Schedules a restart after a crash caused by {@link SimNode#crashWithin}. */
  void onCrashed(SimNode node) {
    world.after(
        50_000_000 + world.random("restart/" + world.now()).exponential(1_000_000_000),
        node::start);
  }

  private final class ClientMachine implements SimActorHost.HostMachine {
    private final String name;
    private final SimRandom random;

    ClientMachine(String name) {
      this.name = name;
      this.random = world.random("machine/" + name);
    }

    @Override
    public long delayNanos(String actor) {
      return 1_000 + random.exponential(options.turnMeanNanos());
    }

    @Override
    public void onPowerCut(SimulatedCrash crash) {
      throw crash;
    }

    @Override
    public void onFailure(String actor, Throwable failure) {
      world.fail("client " + name + " failed: " + failure);
    }
  }
}
