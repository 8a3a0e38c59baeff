// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.batch.Admission;
import io.quorate.core.batch.Batcher;
import io.quorate.core.greeting.Greeting;
import io.quorate.core.group.Announcement;
import io.quorate.core.group.peers.Membership;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.Slab;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.outbox.OutboxRunner;
import io.quorate.core.outbox.Question;
import io.quorate.core.port.Actor;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Backend;
import io.quorate.core.port.Clock;
import io.quorate.core.port.CommandTracer;
import io.quorate.core.port.EffectHost;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.ReplicaDoor;
import io.quorate.core.port.SmallFile;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.Seat;
import io.quorate.core.runtime.Observer;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.runtime.apply.ApplyGuard;
import io.quorate.core.runtime.apply.ApplyLoop;
import io.quorate.core.runtime.apply.ApplyTraces;
import io.quorate.core.runtime.apply.ApplyWatchdog;
import io.quorate.core.runtime.apply.ResultFile;
import io.quorate.core.runtime.apply.ResultVerifier;
import io.quorate.core.runtime.apply.SnapshotWriter;
import io.quorate.core.runtime.loop.PendingReplies;
import io.quorate.core.runtime.loop.ReplicaLoop;
import io.quorate.core.runtime.loop.TurnEffects;
import io.quorate.core.runtime.loop.VersionManager;
import io.quorate.core.runtime.loop.WaitingCalls;
import io.quorate.core.runtime.shared.ApplyProgress;
import io.quorate.core.runtime.shared.ApplyQueue;
import io.quorate.core.runtime.shared.CorruptionReporter;
import io.quorate.core.runtime.shared.DiskMonitor;
import io.quorate.core.runtime.shared.HaltSwitch;
import io.quorate.core.runtime.shared.IdentityTracker;
import io.quorate.core.runtime.shared.LoopQueue;
import io.quorate.core.runtime.shared.MembershipTracker;
import io.quorate.core.runtime.shared.OnReply;
import io.quorate.core.runtime.shared.PeerSender;
import io.quorate.core.runtime.storage.LogReader;
import io.quorate.core.runtime.storage.LogScrubber;
import io.quorate.core.runtime.storage.LogWriter;
import io.quorate.core.runtime.storage.SnapshotLeases;
import io.quorate.core.runtime.storage.SnapshotServer;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.snapshot.SnapshotMismatch;
import io.quorate.core.time.GroupTime;
import io.quorate.core.verify.VerifyMessage;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica of one group: a pure core, surrounded by the loops that carry out what it decides.
 * Five actors: the loop, the log writer, the apply loop, and two for replicas that lag and for
 * snapshots; a sixth verifies results, and a seventh reads the log in search of damage. Which
 * threads run them is the {@link ActorHost}'s business.
 */
public final class Replica implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

  /**
   * What a replica is made of. It takes over transport and stores, and closes them.
   *
   * @param objects {@link ObjectStore#NONE} for backends that need none
   * @param stateMachine the user's; only ever called by the apply loop
   * @param members what the replica remembers of its group
   * @param effects handlers of effects; {@link EffectHost#NONE} if there are none
   * @param tracer is told of the commands that are executed; null: nobody is
   * @param transport must encode messages with a {@link io.quorate.core.verify.PeerCodec}
   * @param results keeps hashes of results for the next start; null if there is no such file
   */
  public record Parts(
      Seat seat,
      Backend backend,
      StateMachine stateMachine,
      LogStore log,
      SnapshotStore snapshots,
      ObjectStore objects,
      Transport transport,
      Clock clock,
      ActorHost host,
      RuntimeLimits limits,
      SessionLimits sessionLimits,
      ConsensusMetrics metrics,
      Observer observer,
      Membership members,
      EffectHost effects,
      @Nullable CommandTracer tracer,
      ApplyOptions applyOptions,
      @Nullable SmallFile results) {

    /** Of a replica that remembers nothing of the others, and has no handlers. */
    public Parts(
        Seat seat,
        Backend backend,
        StateMachine stateMachine,
        LogStore log,
        SnapshotStore snapshots,
        ObjectStore objects,
        Transport transport,
        Clock clock,
        ActorHost host,
        RuntimeLimits limits,
        SessionLimits sessionLimits,
        ConsensusMetrics metrics,
        Observer observer) {
      this(
          seat,
          backend,
          stateMachine,
          log,
          snapshots,
          objects,
          transport,
          clock,
          host,
          limits,
          sessionLimits,
          metrics,
          observer,
          Membership.unknown(seat.self(), seat.random().nextLong()),
          EffectHost.NONE,
          null,
          ApplyOptions.DEFAULT,
          null);
    }
  }

  /** What arrives goes to the loop, which works on the thread that brought it. */
  private final class Inbound implements Transport.Listener {
    @Override
    public void onMessage(NodeId from, ProtocolMessage message) {
      versions.peers().heard(from);
      if (message instanceof VerifyMessage verification) {
        verifier.receive(from, verification);
      } else {
        queue.receive(from, message);
      }
    }

    @Override
    public void flush() {
      queue.wakeHere();
    }

    @Override
    public Greeting greeting(NodeId to) {
      return parts
          .members()
          .greeting(to)
          .with(new Announcement(versions.version(), verifier.isEnabled()));
    }

    @Override
    public @Nullable String meet(NodeId from, Greeting theirs) {
      return afterHandshake(from, theirs, parts.members().meet(from, theirs));
    }

    @Override
    public @Nullable String meetCaller(NodeId from, Greeting theirs) {
      return afterHandshake(from, theirs, parts.members().meetCaller(from, theirs));
    }

    private @Nullable String afterHandshake(
        NodeId from, Greeting theirs, @Nullable String refused) {
      standAsideIfAsked();
      if (refused == null && !from.equals(parts.seat().self())) {
        versions.peers().connected(from, theirs.stateMachine().version());
        verifier.connected(from, theirs.stateMachine().verifiesResults());
        if (versions.canUpgrade()) {
          queue.wake();
        }
      }
      return refused;
    }

    @Override
    public void lost(NodeId from) {
      versions.peers().disconnected(from);
      verifier.disconnected(from);
      queue.disconnected(from);
    }

    @Override
    public void parted(NodeId from) {
      parts.members().parted(from);
    }
  }

  /** What is between the effects of the state and the log. */
  private final class EffectsDoor implements OutboxRunner.Replica {
    @Override
    public void ask(Question question, ReplySink sink, long tag) {
      door.ask(question, sink, tag);
    }

    @Override
    public void submit(CommandKind kind, byte[] payload, ReplySink sink, long tag) {
      door.submit(kind, 0, 0, 0, payload, 0, payload.length, sink, tag);
      door.flush();
    }
  }

  private final Parts parts;
  private final HaltSwitch halt;
  private final LoopQueue queue;
  private final TurnEffects effects;
  private final ReplicaLoop loop;
  private final ApplyLoop apply;
  private final SnapshotWriter taker;
  private final RequestHandler door;
  private final SnapshotServer lending;
  private final Applier applier;
  private final ApplyQueue tasks = new ApplyQueue();
  private final Admission admission;
  private final Batcher batcher;
  private final VersionManager versions;
  private final ResultVerifier verifier;
  private final ApplyWatchdog watchdog;
  private final ActorHost.Handle applyHandle;

  /** Null if there is no handler that it could call. */
  private final @Nullable OutboxRunner runner;

  private final List<ActorHost.Handle> handles = new CopyOnWriteArrayList<>();

  private Replica(Parts parts) {
    this.parts = parts;
    RuntimeLimits limits = parts.limits();
    ConsensusMetrics metrics = parts.metrics();
    Clock clock = parts.clock();
    this.halt =
        new HaltSwitch(
            parts.observer(), (role, why) -> metrics.roles().ended(role, why, wallMillis(clock)));
    Seat seat = parts.seat();

    applier =
        new Applier(
            seat.group(), parts.stateMachine(), parts.sessionLimits(), parts.applyOptions());
    SnapshotRef restored = restoreNewest(applier, parts.snapshots());
    DurableState durable = recover(parts, restored, limits.tailBytesMax());
    MembershipTracker group =
        new MembershipTracker(parts.members(), parts.transport(), seat.members());
    if (restored != null) {
      group.installed(restored);
    }

    admission = new Admission(limits.inFlightBytesMax());
    batcher =
        new Batcher(
            limits.batchBytesMax(), limits.batchCommandsMax(), () -> clock.now().monotonicNanos());
    IdentityTracker identity = new IdentityTracker(parts.members(), batcher, admission);
    PendingReplies pending = new PendingReplies(admission);
    SnapshotLeases leases = new SnapshotLeases();
    DiskMonitor disk =
        new DiskMonitor(parts.log(), parts.stateMachine(), !parts.backend().needs().objects());
    queue = new LoopQueue(limits, metrics);
    ApplyProgress progress = new ApplyProgress(applier);
    CorruptionReporter desk = new CorruptionReporter(queue, parts.backend().repairs());
    LogWriter writer =
        new LogWriter(
            parts.log(),
            new PeerSender(parts.transport(), metrics),
            halt,
            metrics,
            queue,
            tasks,
            disk,
            clock);
    lending = new SnapshotServer(parts.snapshots(), leases, halt);
    LogReader reader =
        new LogReader(parts.log(), parts.snapshots(), leases, halt, queue, desk, lending);
    GroupTime time = new GroupTime(parts.clock().now());
    runner =
        parts.effects().types().isEmpty()
            ? null
            : new OutboxRunner(
                seat.group(),
                parts.effects(),
                new EffectsDoor(),
                this::role,
                progress::effectChanges,
                limits.commandBytesMax());
    WaitingCalls calls = new WaitingCalls(tasks, limits.readTimeout());
    effects =
        new TurnEffects(
            queue,
            calls,
            writer,
            reader,
            parts.objects(),
            tasks,
            progress,
            new PeerSender(parts.transport(), metrics),
            pending,
            admission,
            batcher,
            limits,
            metrics,
            halt,
            parts.observer(),
            this::roleChanged,
            group);
    versions =
        new VersionManager(
            seat.self(),
            parts.stateMachine(),
            parts.applyOptions().autoUpgrade(),
            parts.backend().needs(),
            group,
            progress,
            batcher,
            admission);
    verifier =
        new ResultVerifier(
            new ResultVerifier.Setup(
                seat.self(),
                parts.applyOptions().verifyResults(),
                parts.backend().needs().objects(),
                new ResultFile(parts.results()),
                group::latest,
                (peer, message) -> parts.transport().send(peer, List.of(message))),
            versions.version(),
            applier.history(),
            effects::role,
            halt,
            this::onVerdict);
    watchdog = new ApplyWatchdog(applier, tasks, parts.applyOptions().applyTimeout());
    ApplyGuard guard = new ApplyGuard(applier, verifier, watchdog, effects::role, metrics);
    taker =
        new SnapshotWriter(
            queue,
            parts.snapshots(),
            leases,
            seat.self(),
            limits.snapshotsKept(),
            halt,
            metrics,
            disk,
            verifier);
    apply =
        new ApplyLoop(
            tasks,
            progress,
            queue,
            desk,
            effects::role,
            applier,
            parts.log(),
            parts.snapshots(),
            limits,
            parts.backend().needs(),
            admission,
            batcher,
            halt,
            metrics,
            parts.observer(),
            taker,
            disk,
            parts.clock(),
            time,
            this::wakeRunner,
            group,
            identity,
            guard,
            parts.tracer() == null ? null : new ApplyTraces(parts.tracer(), seat, clock));
    loop =
        new ReplicaLoop(
            parts.backend().core(seat),
            queue,
            effects,
            calls,
            tasks,
            progress,
            limits,
            halt,
            metrics,
            batcher,
            admission,
            pending,
            disk,
            time,
            identity,
            versions,
            guard);
    door =
        new RequestHandler(
            seat.group(),
            seat.self(),
            parts.backend().name(),
            limits,
            parts.clock(),
            halt,
            admission,
            batcher,
            queue,
            loop,
            tasks,
            progress,
            effects,
            parts.log(),
            parts.snapshots(),
            parts.objects(),
            parts.transport(),
            metrics,
            disk,
            lending,
            group,
            identity,
            versions,
            guard);

    if (!parts.applyOptions().skipped().isEmpty()) {
      LOG.warn("state-machine.skip skips these commands: {}", parts.applyOptions().skipped());
    }
    loop.restore(durable, parts.clock().now());
    parts.members().begin(loop::status);
    identity.applied(applier.identity());
    String name = seat.group() + "-" + seat.self();
    if (verifier.isEnabled()) {
      verifier.begin(host(name + "-verify", verifier));
    }
    applyHandle = host(name + "-apply", apply);
    tasks.begin(applyHandle);
    taker.begin(host(name + "-snapshot", taker));
    effects.begin(host(name + "-log", writer), lending.begin(host(name + "-catch-up", reader)));
    queue.begin(host(name + "-loop", loop));
    if (parts.backend().repairs() && !limits.scrubEvery().isZero()) {
      LogScrubber scrubber =
          new LogScrubber(parts.log(), loop::status, desk, halt, metrics, limits.scrubEvery());
      host(name + "-scrub", scrubber).wake();
    }
    if (runner != null) {
      runner.begin(host(name + "-effects", runner));
    }
    standAsideIfAsked();
    parts.transport().start(new Inbound());
  }

  private void roleChanged() {
    parts.metrics().roles().changed(effects.role(), wallMillis(parts.clock()));
    verifier.wake();
    wakeRunner();
  }

  private void onVerdict() {
    tasks.wake();
    taker.wake();
    if (halt.halted() || verifier.suspension() != null) {
      wakeAll();
    }
  }

  /**
   * Verifies the latest results and saves them, so that the next start can compare its whole
   * replay. Call this before an orderly shutdown.
   *
   * @param done is run afterwards, on any thread; never if peers or the log do not respond
   */
  public void saveResults(Runnable done) {
    verifier.flush(record -> {
      // With an object store the next start may have an empty disk, so the log keeps a copy.
      if (record == null || !parts.backend().needs().objects() || role().role() != Role.LEADER) {
        done.run();
        return;
      }
      byte[] payload = record.encode();
      if (admission.tryAdmit(Slab.RECORD_HEADER_BYTES + payload.length)) {
        batcher.prepend(CommandKind.DIGEST, payload, new OnReply(done), 0);
        queue.wake();
      } else {
        done.run();
      }
    });
  }

  private static long wallMillis(Clock clock) {
    return clock.now().wallNanos() / 1_000_000;
  }

  private void wakeRunner() {
    if (runner != null) {
      runner.wake();
    }
  }

  /** A replica that halted leads nobody, whatever it was before. */
  public RoleChange role() {
    RoleChange last = effects.role();
    return halt.halted() ? new RoleChange(Role.HALTED, last.epoch(), null, halt.sentence()) : last;
  }

  /** Asks by a linearizable read, without the user's state machine. */
  public void ask(Question question, ReplySink sink) {
    door.ask(question, sink, 0);
  }

  /** A replica without its memory stays without a part in the group, however often it starts. */
  private void standAsideIfAsked() {
    String aside = parts.members().aside();
    if (aside != null && !halt.halted()) {
      halt.standAside(aside);
      wakeAll();
    }
  }

  /** So that all parts answer whoever waits on them. */
  private void wakeAll() {
    for (ActorHost.Handle each : handles) {
      each.wake();
    }
  }

  /**
   * Restores the state, proves the log, and begins to take part in the group.
   *
   * @throws StorageFault the disk holds what it should not; nothing was changed
   */
  public static Replica start(Parts parts) {
    return new Replica(parts);
  }

  /** The door for callers in this process, and what transports serve to remote ones. */
  public ReplicaDoor door() {
    return door;
  }

  /** Why the replica stopped for good; null while it runs. */
  public @Nullable String haltReason() {
    return halt.reason();
  }

  /**
   * Stops at once, as a crash would, but answers everybody: what was proposed here becomes
   * indeterminate. Hand leadership over before, see {@code node}.
   */
  @Override
  public void close() {
    parts.transport().close();
    halt.close();
    for (int i = handles.size() - 1; i >= 0; i--) {
      if (!handles.get(i).equals(applyHandle)) {
        handles.get(i).close();
      }
    }
    boolean applyStopped = closeApplyLoop();
    if (runner != null) {
      runner.stop();
    }
    loop.refuseEverything();
    if (applyStopped) {
      apply.refuseEverything();
    }
    taker.refuseEverything();
    lending.refuseEverything();
    parts.objects().close();
    parts.snapshots().close();
    parts.log().close();
  }

  /** Waits for the apply loop, unless it is stuck in a command. Returns true if it has stopped. */
  private boolean closeApplyLoop() {
    long call = applier.running();
    Duration timeout =
        watchdog.stallReason() == null ? parts.applyOptions().applyTimeout() : Duration.ZERO;
    while (!applyHandle.close(timeout)) {
      if (call != 0 && call == applier.running()) {
        LOG.warn("closing although the state machine has not returned");
        return false;
      }
      call = applier.running();
      timeout = parts.applyOptions().applyTimeout();
    }
    return true;
  }

  private ActorHost.Handle host(String name, Actor actor) {
    ActorHost.Handle handle =
        parts
            .host()
            .host(
                name,
                actor,
                failure -> {
                  LOG.debug("{} failed", name, failure);
                  halt.halt(name, failure);
                  wakeAll();
                });
    handles.add(handle);
    return handle;
  }

  private static DurableState recover(
      Parts parts, @Nullable SnapshotRef restored, long tailBytesMax) {
    DurableState durable = parts.log().recover(restored, tailBytesMax);
    if (!durable.faulty().isEmpty() && !parts.backend().repairs()) {
      throw new StorageFault(
          "the log is damaged at slot "
              + durable.faulty().getFirst().slot()
              + ", and the backend "
              + parts.backend().name()
              + " does not repair it; keep the directory and leave this replica stopped, the group"
              + " goes on while a majority of all its members runs. See 'A replica whose files are"
              + " lost or damaged' in docs/operating.md");
    }
    long reached = restored == null ? 0 : restored.slot();
    if (durable.base().slot() > reached) {
      throw new StorageFault(
          "the log begins after slot "
              + durable.base().slot()
              + ", but the newest snapshot that can be read reaches only slot "
              + reached
              + "; restore the snapshots of this replica from where they went");
    }
    return durable;
  }

  /** Restores the newest snapshot that can be read; an older one serves if the log reaches it. */
  private static @Nullable SnapshotRef restoreNewest(Applier applier, SnapshotStore snapshots) {
    List<SnapshotRef> complete = snapshots.found();
    StorageFault first = null;
    for (int i = complete.size() - 1; i >= 0; i--) {
      SnapshotRef snapshot = complete.get(i);
      try (InputStream in = snapshots.open(snapshot)) {
        applier.restore(snapshot, in);
        // The others are read now, when nobody waits for a running replica.
        LOG.debug("{} restored, of {} sound ones", snapshot, snapshots.list().size());
        return snapshot;
      } catch (SnapshotMismatch e) {
        // Another copy of it would say the same: this is the wrong release, group or state machine.
        throw new StorageFault(snapshot + ": " + e.getMessage(), e);
      } catch (IOException | StorageFault e) {
        LOG.warn("cannot restore {}: {}", snapshot, e.getMessage());
        if (first == null) {
          first = new StorageFault("cannot restore " + snapshot + ": " + e.getMessage(), e);
        }
      }
    }
    if (first != null) {
      throw first;
    }
    return null;
  }
}
