// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Role;
import io.quorate.core.apply.Applier;
import io.quorate.core.batch.Admission;
import io.quorate.core.batch.Batcher;
import io.quorate.core.events.EventPage;
import io.quorate.core.events.EventQuestions;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Slab;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.outbox.EffectPage;
import io.quorate.core.outbox.Outbox;
import io.quorate.core.outbox.Question;
import io.quorate.core.port.Clock;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.ReplicaDoor;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.runtime.apply.ApplyGuard;
import io.quorate.core.runtime.loop.ReplicaLoop;
import io.quorate.core.runtime.loop.TurnEffects;
import io.quorate.core.runtime.loop.VersionManager;
import io.quorate.core.runtime.shared.ApplyProgress;
import io.quorate.core.runtime.shared.ApplyQueue;
import io.quorate.core.runtime.shared.ApplyQueue.Retry;
import io.quorate.core.runtime.shared.DiskMonitor;
import io.quorate.core.runtime.shared.HaltSwitch;
import io.quorate.core.runtime.shared.IdentityTracker;
import io.quorate.core.runtime.shared.LoopQueue;
import io.quorate.core.runtime.shared.MembershipTracker;
import io.quorate.core.runtime.shared.ReadCall;
import io.quorate.core.runtime.storage.SnapshotServer;
import io.quorate.core.session.IdentityRows;
import io.quorate.core.session.OpenSession;
import io.quorate.core.session.VersionRows;
import io.quorate.core.snapshot.SnapshotLoan;
import io.quorate.core.version.UpgradeRequest;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Where callers come in: says no early, and hands everything else to the loops. */
final class RequestHandler implements ReplicaDoor {
  private static final byte[] NOTHING = {};

  private final GroupId group;
  private final NodeId self;
  private final String backend;
  private final RuntimeLimits limits;
  private final Clock clock;
  private final HaltSwitch halt;
  private final Admission admission;
  private final Batcher batcher;
  private final LoopQueue queue;
  private final ReplicaLoop loop;
  private final ApplyQueue apply;
  private final ApplyProgress progress;
  private final TurnEffects effects;
  private final LogStore log;
  private final SnapshotStore snapshots;
  private final ObjectStore objects;
  private final Transport transport;
  private final ConsensusMetrics metrics;
  private final DiskMonitor disk;
  private final SnapshotServer lending;
  private final MembershipTracker members;
  private final IdentityTracker identity;
  private final VersionManager versions;
  private final ApplyGuard guard;
  private final long startedNanos;

  RequestHandler(
      GroupId group,
      NodeId self,
      String backend,
      RuntimeLimits limits,
      Clock clock,
      HaltSwitch halt,
      Admission admission,
      Batcher batcher,
      LoopQueue queue,
      ReplicaLoop loop,
      ApplyQueue apply,
      ApplyProgress progress,
      TurnEffects effects,
      LogStore log,
      SnapshotStore snapshots,
      ObjectStore objects,
      Transport transport,
      ConsensusMetrics metrics,
      DiskMonitor disk,
      SnapshotServer lending,
      MembershipTracker members,
      IdentityTracker identity,
      VersionManager versions,
      ApplyGuard guard) {
    this.group = group;
    this.self = self;
    this.backend = backend;
    this.limits = limits;
    this.clock = clock;
    this.halt = halt;
    this.admission = admission;
    this.batcher = batcher;
    this.queue = queue;
    this.loop = loop;
    this.apply = apply;
    this.progress = progress;
    this.effects = effects;
    this.log = log;
    this.snapshots = snapshots;
    this.objects = objects;
    this.transport = transport;
    this.metrics = metrics;
    this.disk = disk;
    this.lending = lending;
    this.members = members;
    this.identity = identity;
    this.versions = versions;
    this.guard = guard;
    this.startedNanos = clock.now().monotonicNanos();
  }

  @Override
  public void submit(
      CommandKind kind,
      long session,
      long sequence,
      long acknowledgedBelow,
      byte[] payload,
      int offset,
      int payloadBytes,
      ReplySink sink,
      long tag) {
    submit(
        GroupIdentity.UNKNOWN,
        kind,
        session,
        sequence,
        acknowledgedBelow,
        payload,
        offset,
        payloadBytes,
        sink,
        tag);
  }

  @Override
  public void submit(
      GroupIdentity openedIn,
      CommandKind kind,
      long session,
      long sequence,
      long acknowledgedBelow,
      byte[] payload,
      int offset,
      int payloadBytes,
      ReplySink sink,
      long tag) {
    Refusal refusal = refusalOf(kind, sequence, payloadBytes);
    if (refusal == null && kind.usesSession()) {
      refusal = identity.check(openedIn, session);
    }
    if (kind == CommandKind.OPEN_SESSION
        && (IdentityRows.isProposal(payload, offset, payloadBytes)
            || VersionRows.isProposal(payload, offset, payloadBytes))) {
      refusal = Refusal.of(RefusalCode.UNSUPPORTED, "this nonce is reserved: use a random one");
    }
    if (kind == CommandKind.DIGEST) {
      refusal = Refusal.of(RefusalCode.UNSUPPORTED, "only replicas log their results");
    }
    if (refusal == null && kind.isUserCommand()) {
      byte[] command = Arrays.copyOfRange(payload, offset, offset + payloadBytes);
      refusal = versions.validate(command, effects.role());
    }
    if (refusal == null && kind == CommandKind.EFFECT && !progress.outbox().hasEffects()) {
      // Not logged: where nobody uses effects there may be replicas that know of none.
      sink.done(tag, 0, 0, Outbox.noSuchEffect());
      sink.flush();
      return;
    }
    if (refusal == null) {
      refusal = disk.refusalOf(kind, payload, offset, payloadBytes);
    }
    long admitted = (long) Slab.RECORD_HEADER_BYTES + payloadBytes;
    if (refusal == null && !admission.tryAdmit(admitted)) {
      refusal =
          Refusal.of(
              RefusalCode.OVERLOADED,
              "the replica holds "
                  + admission.bytesMax()
                  + " bytes of unanswered commands, as many as limits.in-flight allows");
    }
    if (refusal != null) {
      metrics.commandsRefused().increment();
      sink.refused(tag, refusal);
      sink.flush();
      return;
    }
    switch (kind) {
      case SESSION ->
          addToSession(
              session, sequence, acknowledgedBelow, payload, offset, payloadBytes, sink, tag);
      case OPEN_SESSION -> open(payload, offset, payloadBytes, sink, tag);
      case PLAIN,
          CLOSE_SESSION,
          KEEP_ALIVE,
          EXPIRE_SESSIONS,
          DIGEST,
          CHECKPOINT,
          TIMER,
          EFFECT,
          UNDER_EPOCH ->
          batcher.append(
              kind, session, sequence, acknowledgedBelow, payload, offset, payloadBytes, sink, tag);
    }
    if (halt.halted()) {
      queue.wake(); // it may have looked for the last time before this was added
    }
  }

  private void addToSession(
      long session,
      long sequence,
      long acknowledgedBelow,
      byte[] payload,
      int offset,
      int payloadBytes,
      ReplySink sink,
      long tag) {
    long repeated =
        batcher.appendUnlessRepeated(
            session, sequence, acknowledgedBelow, payload, offset, payloadBytes, sink, tag);
    if (repeated != 0) {
      byte[] copy = Arrays.copyOfRange(payload, offset, offset + payloadBytes);
      long deadline = clock.now().monotonicNanos() + limits.readTimeout().toNanos();
      apply.offerRetry(
          new Retry(session, sequence, acknowledgedBelow, copy, sink, tag, repeated, deadline));
    }
  }

  private void open(byte[] payload, int offset, int payloadBytes, ReplySink sink, long tag) {
    byte[] request = payload;
    int from = offset;
    if (OpenSession.leavesExpiryOpen(payload, offset, payloadBytes)) {
      // Decided here, once, and logged: at apply all replicas must read the same.
      request = OpenSession.withExpiry(payload, offset, limits.sessionExpireAfter().toNanos());
      from = 0;
    }
    identity.proposeIfMissing();
    batcher.append(CommandKind.OPEN_SESSION, 0, 0, 0, request, from, payloadBytes, sink, tag);
  }

  private @Nullable Refusal refusalOf(CommandKind kind, long sequence, int payloadBytes) {
    if (halt.halted()) {
      return Refusal.of(RefusalCode.HALTED, halt.sentence());
    }
    if (payloadBytes > limits.commandBytesMax()) {
      return Refusal.of(
          RefusalCode.TOO_LARGE,
          "a command of "
              + payloadBytes
              + " bytes is over limits.command = "
              + limits.commandBytesMax()
              + " bytes; split it or raise the limit on all nodes");
    }
    if (kind == CommandKind.OPEN_SESSION && progress.sessions() >= limits.sessionsMax()) {
      return Refusal.of(
          RefusalCode.SESSION_LIMIT,
          "the group holds "
              + limits.sessionsMax()
              + " sessions, as many as sessions.max allows: close some, let them expire, or raise"
              + " sessions.max on all nodes");
    }
    RoleChange role = effects.role();
    if (role.role() != Role.LEADER) {
      if (loop.awaitsLeader() && kind != CommandKind.UNDER_EPOCH) {
        return null;
      }
      return Refusal.notLeader(role.leader());
    }
    if (kind == CommandKind.UNDER_EPOCH && role.epoch() != sequence) {
      return Refusal.of(RefusalCode.EPOCH_OVER, Applier.epochOver(sequence, role.epoch()));
    }
    return unavailable();
  }

  /** Returns why the state machine is of no use to clients; null if it is. */
  private @Nullable Refusal unavailable() {
    if (halt.halted()) {
      return Refusal.of(RefusalCode.HALTED, halt.sentence());
    }
    String suspension = guard.suspension();
    return suspension == null
        ? null
        : Refusal.of(RefusalCode.HALTED, "the replica is suspended: " + suspension);
  }

  /** Answers with a refusal and returns true if the state machine is of no use to clients. */
  private boolean refusedAsUnavailable(ReplySink sink, long tag) {
    Refusal refusal = unavailable();
    if (refusal != null) {
      sink.refused(tag, refusal);
      sink.flush();
    }
    return refusal != null;
  }

  @Override
  public void read(ReadConsistency consistency, byte[] query, ReplySink sink, long tag) {
    read(consistency, query, null, sink, tag);
  }

  @Override
  public void ask(Subject subject, byte[] question, ReplySink sink, long tag) {
    try {
      switch (subject) {
        case EFFECTS -> {
          Question asked = EffectPage.Query.decode(question);
          read(ReadConsistency.LINEARIZABLE, NOTHING, asked, sink, tag);
        }
        case EVENTS -> watch(EventPage.Query.decode(question), sink, tag);
        case SNAPSHOTS -> lending.ask(SnapshotLoan.Query.decode(question), sink, tag);
        case MEMBERS -> members.answer(sink, tag);
        case UPGRADE -> {
          if (!refusedAsUnavailable(sink, tag)) {
            versions.upgrade(UpgradeRequest.decode(question), effects.role(), sink, tag);
            flush();
          }
        }
      }
    } catch (IllegalArgumentException e) {
      sink.refused(tag, Refusal.of(RefusalCode.UNSUPPORTED, String.valueOf(e.getMessage())));
      sink.flush();
    }
  }

  private void watch(EventPage.Query query, ReplySink sink, long tag) {
    if (refusedAsUnavailable(sink, tag)) {
      return;
    }
    long wait = Math.clamp(query.waitNanos(), 0, limits.readTimeout().toNanos());
    long deadline = clock.now().monotonicNanos() + wait;
    apply.offerWatch(new EventQuestions.Asked(query.from(), sink, tag, deadline));
  }

  /** Asks about timers and effects what is true now. */
  void ask(Question question, ReplySink sink, long tag) {
    read(ReadConsistency.LINEARIZABLE, NOTHING, question, sink, tag);
    flush();
  }

  private void read(
      ReadConsistency consistency,
      byte[] query,
      @Nullable Question question,
      ReplySink sink,
      long tag) {
    if (refusedAsUnavailable(sink, tag)) {
      return;
    }
    long deadline = clock.now().monotonicNanos() + limits.readTimeout().toNanos();
    ReadCall call = new ReadCall(consistency, query, question, sink, tag, deadline);
    if (consistency instanceof ReadConsistency.Local local) {
      apply.offerLocalRead(call, local.minIndex());
    } else if (queue.offerRead(call)) {
      if (halt.halted()) {
        queue.wake();
      }
    } else {
      sink.refused(tag, Refusal.of(RefusalCode.OVERLOADED, "too many reads wait"));
      sink.flush();
    }
  }

  @Override
  public void admin(AdminCommand command, ReplySink sink, long tag) {
    Refusal refused = command instanceof AdminCommand.ChangeMembers ? members.refusal() : null;
    if (refused != null) {
      sink.refused(tag, refused);
      sink.flush();
    } else if (halt.halted()) {
      sink.refused(tag, Refusal.of(RefusalCode.HALTED, halt.sentence()));
      sink.flush();
    } else if (command instanceof AdminCommand.TakeSnapshot) {
      if (!refusedAsUnavailable(sink, tag)) {
        apply.offerSnapshot(sink, tag);
      }
    } else if (!queue.offerAdmin(command, sink, tag)) {
      sink.refused(tag, Refusal.of(RefusalCode.OVERLOADED, "too many admin requests wait"));
      sink.flush();
    }
  }

  @Override
  public void flush() {
    queue.wake();
  }

  @Override
  public void flushHere() {
    queue.wakeHere();
  }

  @Override
  public ReplicaReport report() {
    ReplicaStatus status = loop.status();
    String halted = halt.reason();
    if (halted != null) {
      status =
          new ReplicaStatus(
              self,
              halt.aside() ? Role.RECOVERING : Role.HALTED,
              halt.aside() ? ReplicaStatus.ASIDE : "halted",
              status.epoch(),
              null,
              halted,
              status.firstSlot(),
              status.lastSlot(),
              status.durableSlot(),
              status.commitSlot(),
              List.of(),
              status.details());
    }
    String suspension = halted == null ? guard.suspension() : null;
    boolean healthy = halted == null && suspension == null && status.leader() != null;
    String health = "ok";
    if (halted != null) {
      health = (halt.aside() ? "takes no part: " : "halted: ") + halted;
    } else if (suspension != null) {
      health = "suspended: " + suspension;
    } else if (!healthy) {
      health = "no leader known: " + status.roleReason();
    }
    String room = halted == null ? disk.health() : "";
    if (!room.isEmpty()) {
      health = healthy ? room : health + "; " + room;
      healthy = false;
    }
    SortedMap<String, Long> counters = metrics.snapshot();
    counters.putAll(transport.counters());
    progress.outbox().count(counters, clock.now().wallNanos());
    counters.put(ReplicaReport.VERSION, (long) versions.version());
    counters.put(ReplicaReport.ACTIVE_VERSION, (long) progress.version());
    counters.put(ReplicaReport.VERIFIED_INDEX, guard.verifier().verifiedIndex());
    counters.put("uptime_ms", (clock.now().monotonicNanos() - startedNanos) / 1_000_000);
    counters.put("clock_ms", clock.now().wallNanos() / 1_000_000);
    counters.put("consensus_time_ahead_ms", loop.aheadNanos() / 1_000_000);
    objects
        .counters()
        .forEach((name, count) -> counters.put("object_" + name.replace('.', '_'), count));
    metrics.backups().count(counters, clock.now().wallNanos());
    List<SnapshotRef> taken = snapshots.list();
    return new ReplicaReport(
        group,
        backend,
        withRuntimeDetails(status, suspension),
        progress.appliedSlot(),
        progress.appliedIndex(),
        log.sizeBytes(),
        taken.isEmpty() ? null : taken.get(taken.size() - 1),
        progress.sessions(),
        healthy,
        health,
        counters,
        metrics.roles().moments());
  }

  private ReplicaStatus withRuntimeDetails(ReplicaStatus status, @Nullable String suspension) {
    SortedMap<String, String> details = new TreeMap<>(status.details());
    if (identity.current().isKnown()) {
      details.put(GroupIdentity.DETAIL, identity.current().toString());
    }
    if (suspension != null) {
      details.put(ReplicaReport.SUSPENDED, suspension);
    }
    String trouble = metrics.backups().trouble();
    if (!trouble.isEmpty()) {
      details.put("last_backup_failed", trouble);
    }
    return new ReplicaStatus(
        status.self(),
        status.role(),
        status.phase(),
        status.epoch(),
        status.leader(),
        status.roleReason(),
        status.firstSlot(),
        status.lastSlot(),
        status.durableSlot(),
        status.commitSlot(),
        status.peers(),
        Collections.unmodifiableSortedMap(details));
  }
}
