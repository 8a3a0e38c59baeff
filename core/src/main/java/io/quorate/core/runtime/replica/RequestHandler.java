// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.api.ReadConsistency;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.LogSealTracker;
import io.quorate.core.events.EventPage;
import io.quorate.core.events.WatchRequestQueue;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupPast;
import io.quorate.core.log.CommandKind;
import io.quorate.core.outbox.EffectPage;
import io.quorate.core.outbox.OutboxQuery;
import io.quorate.core.outbox.OutboxRunner;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.shared.ApplyQueue.Task;
import io.quorate.core.runtime.shared.PendingReadRequest;
import io.quorate.core.runtime.shared.SharedState;
import io.quorate.core.runtime.storage.SnapshotServer;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.SessionTable;
import io.quorate.core.snapshot.SnapshotDownloadInfo;
import io.quorate.core.version.UpgradeRequest;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The entry point for client requests. It routes each request to the thread that handles it. */
final class RequestHandler implements LocalGateway, OutboxRunner.Replica {
  private static final byte[] EMPTY = {};

  private final CommandHandler commands;
  private final ReplicaHealthReporter health;
  private final SharedState shared;
  private final SnapshotServer snapshots;

  RequestHandler(
      SharedState shared,
      CommandHandler commands,
      ReplicaHealthReporter health,
      SnapshotServer snapshots) {
    this.shared = shared;
    this.commands = commands;
    this.health = health;
    this.snapshots = snapshots;
  }

  @Override
  public void submit(SubmitRequest command, ReplySink sink, long tag) {
    if (commands.submit(command, sink, tag)) {
      wakeIfHalted();
    }
  }

  @Override
  public void submit(CommandKind kind, byte[] payload, ReplySink sink, long tag) {
    submit(SubmitRequest.of(kind, payload), sink, tag);
    flush();
  }

  /**
   * Wakes a halted replica loop, so that it rejects calls that were added after it drained its
   * queues.
   */
  private void wakeIfHalted() {
    if (health.refusalIfHalted() != null) {
      shared.queue.wake();
    }
  }

  /** Sends the error response if it is not null, and returns true if it was sent. */
  private static boolean rejectIfPresent(@Nullable Refusal refusal, ReplySink sink, long tag) {
    if (refusal != null) {
      ReplyUtils.reject(sink, tag, refusal);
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
          OutboxQuery asked = EffectPage.Query.decode(question);
          read(ReadConsistency.LINEARIZABLE, EMPTY, onOutbox(asked), sink, tag);
        }
        case MACHINE ->
            read(
                question.length > 0 ? ReadConsistency.LINEARIZABLE : ReadConsistency.local(0),
                EMPTY,
                (applier, now) -> applier.guard().own().encode(),
                sink,
                tag);
        case LOG_END ->
            read(ReadConsistency.LINEARIZABLE, EMPTY, PendingReadRequest.WHOLE_LOG, sink, tag);
        case EVENTS -> watch(EventPage.Query.decode(question), sink, tag);
        case SNAPSHOTS -> snapshots.submit(SnapshotDownloadInfo.Query.decode(question), sink, tag);
        case MEMBERS -> shared.group.handleQuery(sink, tag);
        case SWITCH, DESTROY -> LocalGateway.super.ask(subject, question, sink, tag);
        case ACCEPT -> health.acceptState(sink, tag);
        case UPGRADE -> {
          if (!rejectIfPresent(health.refusalIfUnavailable(), sink, tag)) {
            commands.upgrade(UpgradeRequest.decode(question), sink, tag);
            flush();
          }
        }
      }
    } catch (IllegalArgumentException e) {
      ReplyUtils.reject(
          sink, tag, Refusal.of(RefusalCode.UNSUPPORTED, String.valueOf(e.getMessage())));
    }
  }

  private void watch(EventPage.Query query, ReplySink sink, long tag) {
    if (rejectIfPresent(health.refusalIfUnavailable(), sink, tag)) {
      return;
    }
    long wait = Math.clamp(query.waitNanos(), 0, shared.limits.readTimeout().toNanos());
    long deadline = shared.clock.monotonicNanos() + wait;
    shared.tasks.offer(
        new Task.Watch(new WatchRequestQueue.WatchRequest(query.from(), sink, tag, deadline)));
  }

  @Override
  public void query(OutboxQuery question, ReplySink sink, long tag) {
    read(ReadConsistency.LINEARIZABLE, EMPTY, onOutbox(question), sink, tag);
    flush();
  }

  private static BiFunction<Applier, QueryContext, byte[]> onOutbox(OutboxQuery query) {
    return (applier, now) -> query.answer(applier.outbox(), now);
  }

  @Override
  public void findSession(long session, Nonce nonce, ReplySink sink, long tag) {
    // The id of a session is the index of the command that opened it. Do not wait for that index,
    // because a group that was rolled back may never reach it.
    read(
        session <= shared.progress.appliedIndex()
            ? ReadConsistency.local(session)
            : ReadConsistency.LINEARIZABLE,
        EMPTY,
        (applier, now) -> {
          SessionTable table = applier.sessions();
          return table.has(session) && table.nonce(session).equals(nonce) ? new byte[] {1} : EMPTY;
        },
        sink,
        tag);
  }

  /**
   * Performs a read without querying the state machine. It succeeds once this replica has applied
   * the entries that the consistency level requires.
   */
  void readBarrier(ReadConsistency consistency, ReplySink sink, long tag) {
    read(consistency, EMPTY, (applier, now) -> EMPTY, sink, tag);
    flush();
  }

  private void read(
      ReadConsistency consistency,
      byte[] query,
      @Nullable BiFunction<Applier, QueryContext, byte[]> runtimeQuery,
      ReplySink sink,
      long tag) {
    if (rejectIfPresent(health.refusalIfUnavailable(), sink, tag)) {
      return;
    }
    long deadline = shared.clock.monotonicNanos() + shared.limits.readTimeout().toNanos();
    PendingReadRequest call =
        new PendingReadRequest(consistency, query, runtimeQuery, sink, tag, deadline);
    if (consistency instanceof ReadConsistency.Local local) {
      PendingReadRequest.Preconditions terms =
          new PendingReadRequest.Preconditions(
              0, local.minIndex(), PendingReadRequest.NO_EXPIRY, PendingReadRequest.ANY_EPOCH);
      shared.tasks.offer(new Task.Reads(List.of(call), terms));
    } else if (shared.queue.offerRead(call)) {
      wakeIfHalted();
    } else {
      ReplyUtils.reject(sink, tag, Refusal.of(RefusalCode.OVERLOADED, "too many pending reads"));
    }
  }

  @Override
  public void admin(AdminCommand command, ReplySink sink, long tag) {
    if (command instanceof AdminCommand.ChangeMembers && commands.isSealing()) {
      // Reject membership changes during a backend switch. The protocol would acknowledge the
      // change, but it would never be applied because the log is being closed.
      ReplyUtils.reject(sink, tag, LogSealTracker.SWITCHING);
      return;
    }
    if (rejectIfPresent(health.refusalIfHalted(), sink, tag)
        || rejectIfPresent(shared.group.refusalIfUnrecoverable(command), sink, tag)) {
      return;
    }
    if (command instanceof AdminCommand.TakeSnapshot) {
      if (!rejectIfPresent(health.refusalIfUnavailable(), sink, tag)) {
        shared.tasks.offer(new Task.TakeSnapshot(sink, tag));
      }
    } else if (!shared.queue.offerAdmin(shared.group.withLoggedAddresses(command), sink, tag)) {
      ReplyUtils.reject(
          sink, tag, Refusal.of(RefusalCode.OVERLOADED, "too many pending admin requests"));
    }
  }

  @Override
  public void flush() {
    shared.queue.wake();
  }

  @Override
  public void flushHere() {
    shared.queue.wakeHere();
  }

  @Override
  public ReplicaReport report() {
    return health.report();
  }

  @Override
  public long appliedIndex() {
    return shared.progress.appliedIndex();
  }

  @Override
  public GroupPast past() {
    return new GroupPast(!shared.identity.isMissing(), List.of());
  }

  @Override
  public GroupHistory history() {
    return shared.storage.members().history();
  }
}
