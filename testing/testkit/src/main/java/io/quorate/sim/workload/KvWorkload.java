// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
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
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A workload that runs key-value clients and random admin requests, and checks the clients'
 * responses with a {@link Ledger}.
 */
public final class KvWorkload extends SimWorkload {

  private final SimRandom random;
  private final boolean audit;
  private @Nullable Ledger ledger;
  private @Nullable TimerAndEffectChecker effectChecker;
  private @Nullable WatchClient watcher;
  private @Nullable ScriptClient script;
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
    super(world, options, new LoadProfile());
    this.audit = audit;
    this.random = world.random("operator");
  }

  @Override
  public StateMachine stateMachine(NodeId node) {
    int version = deployments().versionOf(node);
    SimKvStateMachine machine = new SimKvStateMachine(node, this, version);
    if (profile.rewords(node)) {
      machine.rewordResults();
    }
    return audit ? new DeterminismAudit(machine, machine::newSilentInstance) : machine;
  }

  @Override
  protected void addClients(SimCluster to) {
    ledger = new Ledger(world, to.oracle());
    script = new ScriptClient(to, ledger);
    if (options.neighbours()) {
      add(new StaleReadWorkload(world, to, ledger(), options.keys()));
    }
    if (options.errands()) {
      effectChecker = add(new TimerAndEffectChecker(world, to));
    }
    to.settings().retainEvents(chooseEventRetention());
    ResubmittingClient standby = null;
    if (options.advanced()) {
      standby = add(new ResubmittingClient(world, to, ledger()));
      addWatch();
      add(new SettingsRandomizer(world, to, options));
    }
    for (int i = 1; i <= options.clients(); i++) {
      all.add(i - 1, new SimClient(this, i, to, standby));
    }
  }

  @Override
  public void addWatch() {
    if (watcher == null) {
      LogClient client = cluster().clientOfMembers("watcher", options.client());
      watcher = add(new WatchClient(world, client, ledger().events(), chooseEventRetention()));
    }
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
    super.start();
    if (options.adminMeanNanos() > 0) {
      world.repeatUntil(
          () -> stopped,
          () -> random.exponential(options.adminMeanNanos()),
          this::sendAdminCommand);
    }
  }

  private void sendAdminCommand() {
    SimNode node = random.pick(cluster().nodes());
    SimNode target = random.pick(cluster().nodes());
    boolean anyTarget = random.chance(0.3);
    boolean snapshot = random.chance(0.5);
    if (profile.isQuiet()) {
      return;
    }
    SimNode leader = cluster().leader();
    if (snapshot) {
      node.order(new AdminCommand.TakeSnapshot());
    } else {
      (leader == null ? node : leader)
          .order(new AdminCommand.TransferLeadership(anyTarget ? null : target.id()));
    }
  }

  @Override
  public void stop() {
    stopped = true;
    super.stop();
  }

  /** Returns the client that executes lines of a script, such as {@code write} and {@code read}. */
  public ScriptClient script() {
    return Objects.requireNonNull(script);
  }

  /** Returns a short label for an encoded command, such as {@code x=7} for a scripted write. */
  public static String label(byte[] encoded) {
    KvCommand command = KvCommand.decode(encoded);
    if (command.key() != ScriptClient.KEY) {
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
        : KvAnswer.decode(kv.query(SimKvStateMachine.queryOf(ScriptClient.KEY))).value();
  }

  /** Returns the ledger of requests and responses. */
  public Ledger ledger() {
    return Objects.requireNonNull(ledger, "the workload is not connected");
  }

  /** Returns the model of timers and effects, or null if they are disabled. */
  public @Nullable TimerAndEffectChecker effectChecker() {
    return effectChecker;
  }

  /** Describes the event that the long-lived watch has not received yet, or returns null. */
  public @Nullable String describePendingEvent() {
    return watcher == null ? null : watcher.describePendingWork();
  }

  @Override
  public @Nullable String describeOverdueTimer(long timeNanos) {
    return effectChecker == null ? null : effectChecker.describeOverdueTimer(timeNanos);
  }

  @Override
  public void finish() {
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
    return cluster().deployments();
  }
}
