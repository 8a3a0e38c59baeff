// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.api.Role;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.CallingReplica;
import io.quorate.core.batch.WaitingTimeLimiter;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.ForwardingSink;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.runtime.loop.ReplicaLoop;
import io.quorate.core.runtime.shared.ApplyQueue.Task.Retry;
import io.quorate.core.runtime.shared.SharedState;
import io.quorate.core.session.GroupMetadata;
import io.quorate.core.session.KeepAliveCommand;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import io.quorate.core.session.SessionOwner;
import io.quorate.core.version.UpgradeRequest;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Validates incoming commands and adds the accepted ones to a batch. Thread-safe. */
final class CommandHandler {
  private final ReplicaHealthReporter health;
  private final ReplicaLoop loop;
  private final SharedState shared;
  private final boolean validatesConcurrently;
  private final @Nullable CallingReplica replica;
  private final MachineDescriptionProposer description;
  private final @Nullable SessionOwnerChecker owners; // Null without access control.
  private final SessionNonceChecker nonces;
  private final AtomicInteger sealsInFlight = new AtomicInteger();

  CommandHandler(SharedState shared, ReplicaHealthReporter health, ReplicaLoop loop) {
    this.shared = shared;
    this.health = health;
    this.loop = loop;
    validatesConcurrently = shared.versions.validatesConcurrently();
    replica = shared.applier.replica();
    description = new MachineDescriptionProposer(shared.progress, shared.batcher);
    nonces = new SessionNonceChecker(shared.progress);
    owners = shared.components.accessControl() ? new SessionOwnerChecker(shared.progress) : null;
  }

  /**
   * Validates and queues a command. Returns false if the command was not queued, in which case its
   * response has already been sent.
   */
  boolean submit(SubmitRequest command, ReplySink sink, long tag) {
    if (validatesConcurrently) {
      return submitNow(command, sink, tag);
    }
    if (!admit(refusalOf(command), command, sink, tag)) {
      return false;
    }
    // Route all commands through the apply loop, even those that need no validation, to preserve
    // their order.
    SubmitRequest copy = command.copy();
    shared.tasks.offerSubmission(() -> {
      shared.batcher.admission().release(copy.sizeBytes());
      if (submitNow(copy, sink, tag)) {
        shared.queue.wake();
      }
    });
    return true;
  }

  private boolean submitNow(SubmitRequest command, ReplySink sink, long tag) {
    CommandKind kind = command.kind();
    Nonce nonce = command.nonce();
    Refusal refusal = refusalOf(command);
    if (refusal == null && kind.usesSession()) {
      refusal = shared.identity.check(command.openedIn(), command.session());
    }
    long unconfirmed = 0;
    if (refusal == null && nonce != null && kind.usesSession()) {
      long id =
          kind == CommandKind.KEEP_ALIVE && command.length() == Long.BYTES
              ? Bytes.getLong(command.buffer(), command.offset())
              : command.session();
      switch (nonces.check(id, nonce)) {
        case SAFE -> {}
        case REUSED -> refusal = SessionNonceChecker.lost(id);
        case UNKNOWN -> unconfirmed = id;
      }
    }
    if (refusal == null && owners != null && unconfirmed == 0) {
      refusal = owners.check(SessionOwner.of(sink.client()), command);
    }
    if (kind == CommandKind.OPEN_SESSION
        && GroupMetadata.isProposal(command.buffer(), command.offset(), command.length())) {
      refusal =
          Refusal.of(
              RefusalCode.UNSUPPORTED,
              "the session nonce is reserved for internal use. Use a random nonce");
    }
    if (kind == CommandKind.DIGEST
        || kind == CommandKind.SEAL
        || kind == CommandKind.CONTROL
        || kind == CommandKind.MACHINE) {
      refusal = Refusal.of(RefusalCode.UNSUPPORTED, "clients cannot submit " + kind + " commands");
    }
    if (refusal == null && kind.isUserCommand() && !shared.tasks.limiter().admitsCommand(sink)) {
      refusal = WaitingTimeLimiter.REFUSAL;
    }
    if (refusal == null) {
      refusal = askStateMachine(command);
    }
    if (refusal == null && unconfirmed != 0) {
      return lookUpSession(unconfirmed, sink, tag);
    }
    if (!admit(refusal, command, sink, tag)) {
      return false;
    }
    if (kind != CommandKind.UNDER_EPOCH) {
      loop.onClientCommand(); // A leader task does not show that clients can reach this replica.
    }
    if (kind.isUserCommand()) {
      description.proposeIfMissing();
    }
    if (kind == CommandKind.SESSION) {
      long repeated = shared.batcher.appendUnlessDuplicate(command, sink, tag);
      if (repeated != 0) {
        long deadline = shared.clock.monotonicNanos() + shared.limits.readTimeout().toNanos();
        shared.tasks.offer(new Retry(command.copy(), sink, tag, repeated, deadline));
      }
    } else if (kind == CommandKind.OPEN_SESSION) {
      openSession(command.payload(), sink, tag);
    } else {
      if (kind.isUserCommand()) {
        shared.identity.proposeIfNone();
      }
      shared.batcher.append(command, sink, tag);
    }
    return true;
  }

  /** Runs the checks that may call the state machine. */
  private @Nullable Refusal askStateMachine(SubmitRequest command) {
    CallingReplica outer = CallingReplica.swap(replica);
    try {
      Refusal refusal =
          command.kind().isUserCommand()
              ? shared.versions.validate(command.payload(), loop.role())
              : null;
      return refusal == null ? shared.disk.refusalOf(command) : refusal;
    } finally {
      CallingReplica.swap(outer);
    }
  }

  /** Logs a keep-alive in place of a command; see {@link SessionNonceChecker.LookupReply}. */
  private boolean lookUpSession(long session, ReplySink sink, long tag) {
    var keepAlive =
        SubmitRequest.of(CommandKind.KEEP_ALIVE, KeepAliveCommand.encode(new long[] {session}, 1));
    if (!admit(null, keepAlive, sink, tag)) {
      return false;
    }
    var reply = new SessionNonceChecker.LookupReply(session, sink);
    shared.batcher.append(keepAlive, reply, tag);
    return true;
  }

  /** Reserves memory for a command. Returns false if the command was rejected instead. */
  private boolean admit(
      @Nullable Refusal earlier, SubmitRequest command, ReplySink sink, long tag) {
    Refusal refusal = earlier;

    if (refusal == null && !shared.batcher.admission().tryAdmit(command.sizeBytes())) {
      refusal =
          Refusal.of(
              RefusalCode.OVERLOADED,
              "too many commands in flight: the replica has reached its limit of "
                  + shared.batcher.admission().bytesMax()
                  + " bytes (limits.in-flight)");
    }
    if (refusal != null) {
      shared.metrics.commandsRefused().increment();
      ReplyUtils.reject(sink, tag, refusal);
      return false;
    }
    return true;
  }

  /**
   * Proposes the command that seals the log for a backend switch. The caller must have validated
   * it.
   */
  void seal(LogSeal seal, ReplySink sink, long tag) {
    var command = SubmitRequest.of(CommandKind.SEAL, seal.encode());
    // The size limit is for user commands, and must not prevent a switch.
    if (admit(refusalOf(SubmitRequest.of(CommandKind.SEAL, new byte[0])), command, sink, tag)) {
      sealsInFlight.incrementAndGet();
      ReplySink reply = new SealReply(sink, sealsInFlight, this::announceCommit);
      shared.batcher.append(command, reply, tag);
      shared.queue.wake();
    }
  }

  /**
   * Returns true if this replica has proposed a backend switch that is not yet applied or rejected.
   */
  boolean isSealing() {
    return sealsInFlight.get() > 0;
  }

  /** Proposes a no-op, so that followers learn the commit slot before the next heartbeat. */
  private void announceCommit() {
    if (shared.batcher.tryAppend(
        CommandKind.KEEP_ALIVE, KeepAliveCommand.encode(new long[0], 0), null)) {
      shared.queue.wake();
    }
  }

  private record SealReply(ReplySink sink, AtomicInteger inFlight, Runnable onSealed)
      implements ForwardingSink {
    @Override
    public void done(long tag, long index, long epoch, byte[] result) {
      inFlight.decrementAndGet();
      onSealed.run();
      sink.done(tag, index, epoch, result);
    }

    @Override
    public void refused(long tag, Refusal refusal) {
      inFlight.decrementAndGet();
      sink.refused(tag, refusal);
    }
  }

  void upgrade(UpgradeRequest request, ReplySink sink, long tag) {
    shared.versions.upgrade(request, loop.role(), sink, tag);
  }

  private void openSession(byte[] payload, ReplySink sink, long tag) {
    byte[] request = payload;
    if (OpenSessionCommand.usesDefaultExpiry(payload, 0, payload.length)) {
      // Write the default timeout into the command, so that all replicas apply the same value.
      request =
          OpenSessionCommand.withExpiry(payload, 0, shared.limits.sessionExpireAfter().toNanos());
    }
    if (payload.length == OpenSessionCommand.BYTES) {
      SessionOwner owner = owners == null ? SessionOwner.UNCHECKED : SessionOwner.of(sink.client());
      request = OpenSessionCommand.withOwner(request, 0, owner);
    }
    shared.identity.proposeIfMissing();
    shared.batcher.append(SubmitRequest.of(CommandKind.OPEN_SESSION, request), sink, tag);
  }

  private @Nullable Refusal refusalOf(SubmitRequest command) {
    CommandKind kind = command.kind();
    long sequence = command.sequence();
    Refusal unavailable = health.refusalIfUnavailable();
    if (unavailable != null) {
      return unavailable;
    }
    if (command.length() > shared.limits.commandBytesMax()) {
      return Refusal.of(
          RefusalCode.TOO_LARGE,
          "a command of "
              + command.length()
              + " bytes exceeds the limit of "
              + shared.limits.commandBytesMax()
              + " bytes (limits.command). Split the command, or raise the limit on all nodes");
    }
    boolean full =
        kind == CommandKind.OPEN_SESSION
            && shared.progress.sessions() >= shared.limits.sessionsMax();
    RoleChange role = loop.role();
    if (role.role() != Role.LEADER) {
      loop.sleep().onCallerWaiting();
      if (loop.isAwaitingLeader() && kind != CommandKind.UNDER_EPOCH && !full) {
        return null;
      }
      if (kind != CommandKind.UNDER_EPOCH) {
        loop.onClientCommand();
      }
      return Refusal.notLeader(role.leader());
    }
    if (full && shared.progress.appliedEpoch() != role.epoch()) {
      return Refusal.of(RefusalCode.NOT_READY, "the new leader has not counted its sessions yet");
    }
    if (full) {
      return Refusal.of(
          RefusalCode.SESSION_LIMIT,
          "the group has reached its limit of "
              + shared.limits.sessionsMax()
              + " sessions. Close unused sessions, wait for them to expire, or increase"
              + " 'sessions.max' on all nodes");
    }
    if (kind == CommandKind.UNDER_EPOCH && role.epoch() != sequence) {
      return Refusal.of(
          RefusalCode.EPOCH_OVER, Applier.epochMismatchMessage(sequence, role.epoch()));
    }
    if (kind == CommandKind.UNDER_EPOCH && sequence == loop.lostEpoch()) {
      return Refusal.of(
          RefusalCode.EPOCH_OVER, "the leadership in epoch " + sequence + " was interrupted");
    }
    return null;
  }
}
