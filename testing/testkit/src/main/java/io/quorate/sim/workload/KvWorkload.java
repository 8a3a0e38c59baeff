// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.SessionOptions;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.DeterminismAudit;
import io.quorate.core.client.LogClient;
import io.quorate.core.events.EventRetentionConfig;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.cluster.DeploymentTracker;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A workload that runs key-value clients and random admin requests, and checks the clients'
 * responses with a {@link Ledger}.
 */
public final class KvWorkload implements SimWorkload {
  /** The key used by the {@code write} and {@code read} lines of a script. */
  private static final int SCRIPT_KEY = 99;

  private final World world;
  private final WorkloadOptions options;
  private final List<SimClient> clients = new ArrayList<>();
  private final SimRandom random;
  private @Nullable SimCluster cluster;
  private @Nullable Ledger ledger;
  private @Nullable StaleReadWorkload colocatedClients;
  private @Nullable TimerAndEffectChecker effectChecker;
  private @Nullable ResubmittingClient standby;
  private @Nullable WatchClient watcher;
  private @Nullable SettingsRandomizer reconfigurations;
  private @Nullable KvClient scriptClient;
  private @Nullable NonRetryingClient directClient;
  private final boolean audit;
  private final LoadProfile profile = new LoadProfile();
  private Predicate<NodeId> rewordsResults = node -> false;
  private long submitted;
  private boolean stopped;

  /** Creates a workload that is not yet connected to a cluster. */
  public KvWorkload(World world, WorkloadOptions options) {
    this(world, options, false);
  }

  /**
   * Creates a workload that is not yet connected to a cluster.
   *
   * @param audit whether to apply every command twice to check determinism
   */
  public KvWorkload(World world, WorkloadOptions options, boolean audit) {
    this.world = world;
    this.options = options;
    this.audit = audit;
    this.random = world.random("operator");
  }

  @Override
  public StateMachine stateMachine(NodeId node) {
    int version = cluster == null ? 1 : cluster.deployments().versionOf(node);
    SimKvStateMachine machine = new SimKvStateMachine(node, this, version);
    if (rewordsResults.test(node)) {
      machine.rewordResults();
    }
    return audit ? new DeterminismAudit(machine, machine::newSilentInstance) : machine;
  }

  @Override
  public void connect(SimCluster to) {
    cluster = to;
    Ledger own = new Ledger(world, to.oracle());
    ledger = own;
    directClient = new NonRetryingClient(to, own);
    if (options.neighbours()) {
      colocatedClients = new StaleReadWorkload(world, to, own, options.keys());
    }
    TimerAndEffectChecker checker = options.errands() ? new TimerAndEffectChecker(world, to) : null;
    effectChecker = checker;
    to.settings().retainEvents(chooseEventRetention());
    if (options.advanced()) {
      standby = new ResubmittingClient(world, to, own);
      addWatch();
      reconfigurations = new SettingsRandomizer(world, to, options);
    }
    for (int i = 1; i <= options.clients(); i++) {
      LogClient client = to.client("c" + i, options.client());
      clients.add(
          new SimClient(
              world, i, client, to.clientPlatform(), own, options, profile, checker, standby));
    }
  }

  @Override
  public void addWatch() {
    if (watcher == null) {
      LogClient client =
          Objects.requireNonNull(cluster).clientOfMembers("watcher", options.client());
      watcher = new WatchClient(world, client, ledger().events(), chooseEventRetention());
    }
  }

  @Override
  public LoadProfile profile() {
    return profile;
  }

  @Override
  public void rewordResults(Predicate<NodeId> atStart) {
    rewordsResults = atStart;
  }

  @Override
  public CompletableFuture<Receipt> submit(
      int client, Function<byte[], CompletableFuture<Receipt>> via) {
    long id = ((long) client << 32) | ++submitted;
    int key = (int) (submitted % options.keys());
    KvCommand command = new KvCommand(KvCommand.Op.ADD, id, true, key, 1, 0, 0);
    ClientOperation operation = ledger().onSubmit("c" + client, command);
    CompletableFuture<Receipt> result = via.apply(command.encode());
    result.whenComplete((receipt, failure) -> ledger().onComplete(operation, receipt, failure));
    return result;
  }

  @Override
  public void read(
      int client, ReadConsistency consistency, Function<byte[], CompletableFuture<Receipt>> via) {
    int key = (int) (submitted % options.keys());
    long id = ((long) client << 32) | ++submitted;
    ClientOperation read = ledger().onRead("c" + client, id, key, consistency);
    var _ =
        via.apply(SimKvStateMachine.queryOf(key))
            .whenComplete((receipt, failure) -> ledger().onComplete(read, receipt, failure));
  }

  /**
   * Chooses the event retention settings. Events are durable in half of the runs that have a watch
   * client. The retention limit is low, so that the client sometimes exceeds it. This also keeps
   * snapshots small.
   */
  private EventRetentionConfig chooseEventRetention() {
    SimRandom choice = world.random("events");
    if (!options.advanced() || !choice.chance(0.5)) {
      return EventRetentionConfig.DEFAULT.inMemoryOnly();
    }
    int count = (int) choice.between(16, 256);
    return new EventRetentionConfig(count, EventRetentionConfig.BYTES_LIMIT, Duration.ZERO, true);
  }

  @Override
  public void start() {
    clients.forEach(SimClient::start);
    if (colocatedClients != null) {
      colocatedClients.start();
    }
    if (watcher != null) {
      watcher.start();
    }
    if (reconfigurations != null) {
      reconfigurations.start();
    }
    if (options.adminMeanNanos() > 0) {
      scheduleAdminCommand();
    }
  }

  @Override
  public void stop() {
    stopped = true;
    clients.forEach(SimClient::stop);
    if (colocatedClients != null) {
      colocatedClients.stop();
    }
    if (standby != null) {
      standby.stop();
    }
    if (watcher != null) {
      watcher.stop();
    }
    if (reconfigurations != null) {
      reconfigurations.stop();
    }
  }

  @Override
  public void startLivenessCheck() {
    clients.forEach(SimClient::startLivenessCheck);
  }

  @Override
  public boolean hasRecovered() {
    return clients.stream().allMatch(SimClient::hasRecovered);
  }

  @Override
  public int inFlight() {
    int colocated = colocatedClients == null ? 0 : colocatedClients.inFlight();
    int repeated = standby == null ? 0 : standby.inFlight();
    return colocated + repeated + clients.stream().mapToInt(SimClient::inFlight).sum();
  }

  /** Writes a value to the key of the script. */
  public void write(long value) {
    scriptClient().put(SCRIPT_KEY, value);
  }

  /** Reads the key of the script. */
  public void read() {
    scriptClient().get(SCRIPT_KEY);
  }

  /** Sends a write to one replica, without a session or retries. */
  public void writeTo(NodeId replica, long value) {
    Objects.requireNonNull(directClient).write(replica, KvCommand.Op.PUT, SCRIPT_KEY, value);
  }

  /** Adds 1 to the key of the script. */
  public void increment() {
    scriptClient().add(SCRIPT_KEY, 1);
  }

  /** Sends an increment to one replica, without a session or retries. */
  public void incrementAt(NodeId replica) {
    Objects.requireNonNull(directClient).write(replica, KvCommand.Op.ADD, SCRIPT_KEY, 1);
  }

  /** Sends a linearizable read to one replica, without retries. */
  public void readFrom(NodeId replica) {
    Objects.requireNonNull(directClient).get(replica, SCRIPT_KEY);
  }

  /** Returns a short label for an encoded command, such as {@code x=7} for a scripted write. */
  public static String label(byte[] encoded) {
    KvCommand command = KvCommand.decode(encoded);
    if (command.key() != SCRIPT_KEY) {
      return command.op() + " k" + command.key();
    }
    return (command.op() == KvCommand.Op.ADD ? "x+=" : "x=") + command.a();
  }

  /** Returns a short label for the result of a scripted command. */
  public static String resultLabel(byte[] command, byte[] result) {
    return KvCommand.decode(command).op() == KvCommand.Op.ADD
        ? "x is " + KvAnswer.decode(result).value()
        : "OK";
  }

  /** Returns the value of the script's key on a replica, or null if the replica is down. */
  public static @Nullable Long scriptValue(SimNode node) {
    SimKvStateMachine kv = node.isUp() ? machineOf(node) : null;
    return kv == null
        ? null
        : KvAnswer.decode(kv.query(SimKvStateMachine.queryOf(SCRIPT_KEY))).value();
  }

  /**
   * Returns the client that executes a script's {@code write} and {@code read} lines. It is created
   * on first use, so that it does not affect the run before then.
   */
  private KvClient scriptClient() {
    KvClient client = scriptClient;
    if (client == null) {
      LogClient log = Objects.requireNonNull(cluster).client("c0", KvClient.PATIENT);
      client = new KvClient(0, log, ledger(), SessionOptions.DEFAULT);
      scriptClient = client;
    }
    return client;
  }

  /** Returns the ledger of requests and responses. */
  public Ledger ledger() {
    Ledger own = ledger;
    if (own == null) {
      throw new IllegalStateException("the workload is not connected");
    }
    return own;
  }

  /** Returns the model of timers and effects, or null if they are disabled. */
  public @Nullable TimerAndEffectChecker effectChecker() {
    return effectChecker;
  }

  @Override
  public @Nullable String describePendingWork() {
    String pendingEffect = effectChecker == null ? null : effectChecker.describePendingEffect();
    return pendingEffect != null ? pendingEffect : describePendingEvent();
  }

  /** Describes the event that the long-lived watch has not received yet, or returns null. */
  public @Nullable String describePendingEvent() {
    return watcher == null ? null : watcher.describePendingEvent();
  }

  @Override
  public @Nullable String describeOverdueTimer(long timeNanos) {
    return effectChecker == null ? null : effectChecker.describeOverdueTimer(timeNanos);
  }

  @Override
  public void checkAll() {
    ledger().checkAll();
  }

  @Override
  public boolean undecided() {
    return ledger().undecided();
  }

  @Override
  public long called() {
    return ledger().called();
  }

  @Override
  public long completed() {
    return ledger().completed();
  }

  @Override
  public long applied() {
    return ledger().applied();
  }

  @Override
  public long stateIndex(SimNode node) {
    SimKvStateMachine kv = machineOf(node);
    return kv == null ? -1 : kv.lastIndex();
  }

  @Override
  public long stateDigest(SimNode node) {
    SimKvStateMachine kv = machineOf(node);
    return kv == null ? -1 : kv.stateDigest();
  }

  private static @Nullable SimKvStateMachine machineOf(SimNode node) {
    return switch (node.stateMachine()) {
      case SimKvStateMachine kv -> kv;
      case DeterminismAudit audited when audited.audited() instanceof SimKvStateMachine kv -> kv;
      case null, default -> null;
    };
  }

  private void scheduleAdminCommand() {
    world.after(
        random.exponential(options.adminMeanNanos()),
        () -> {
          SimCluster group = cluster;
          if (stopped || group == null) {
            return;
          }
          SimNode node = random.pick(group.nodes());
          SimNode target = random.pick(group.nodes());
          boolean anyTarget = random.chance(0.3);
          AdminCommand command =
              random.chance(0.5)
                  ? new AdminCommand.TakeSnapshot()
                  : new AdminCommand.TransferLeadership(anyTarget ? null : target.id());
          if (command instanceof AdminCommand.TransferLeadership) {
            SimNode leader = group.leader();
            node = leader == null ? node : leader;
          }
          if (!profile.isQuiet()) {
            node.order(command);
          }
          scheduleAdminCommand();
        });
  }

  /** Checks a command that a replica has applied. */
  void onApplied(
      NodeId node,
      ApplyContext context,
      KvCommand command,
      KvAnswer answer,
      long digest,
      boolean repeated) {
    profile.onApply(node);
    ledger().onApplied(node, context.epoch(), command, answer, digest, repeated);
  }

  DeploymentTracker deployments() {
    return Objects.requireNonNull(cluster).deployments();
  }
}
