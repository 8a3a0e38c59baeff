// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.api.Role;
import io.quorate.core.apply.Applier;
import io.quorate.core.batch.Batcher;
import io.quorate.core.batch.WaitingTimeLimiter;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.LogSeal;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Slab;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.Clock;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.runtime.loop.ReplicaLoop;
import io.quorate.core.runtime.loop.StateMachineVersionManager;
import io.quorate.core.runtime.shared.ApplyProgress;
import io.quorate.core.runtime.shared.ApplyQueue;
import io.quorate.core.runtime.shared.ApplyQueue.Task.Retry;
import io.quorate.core.runtime.shared.DiskMonitor;
import io.quorate.core.runtime.shared.GroupIdentityTracker;
import io.quorate.core.runtime.shared.ReplyUtils;
import io.quorate.core.session.GroupMetadata;
import io.quorate.core.session.KeepAliveCommand;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import io.quorate.core.session.SessionOwner;
import io.quorate.core.version.UpgradeRequest;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Validates incoming commands and adds the accepted ones to a batch. Thread-safe. */
final class CommandHandler {
  private final ReplicaHealthReporter health;
  private final ReplicaLoop loop;
  private final Runnable wakeLoop;
  private final boolean validatesConcurrently;
  private final Batcher batcher;
  private final ApplyQueue apply;
  private final ApplyProgress progress;
  private final GroupIdentityTracker identity;
  private final StateMachineVersionManager versions;
  private final MachineDescriptionProposer description;
  private final DiskMonitor disk;
  private final RuntimeLimits limits;
  private final ConsensusMetrics metrics;
  private final Clock clock;
  private final @Nullable SessionOwnerChecker owners; // Null without access control.
  private final SessionNonceChecker nonces;
  private final AtomicInteger sealsInFlight = new AtomicInteger();

  CommandHandler(
      ReplicaHealthReporter health,
      ReplicaLoop loop,
      Runnable wakeLoop,
      Batcher batcher,
      ApplyQueue apply,
      ApplyProgress progress,
      GroupIdentityTracker identity,
      StateMachineVersionManager versions,
      DiskMonitor disk,
      RuntimeLimits limits,
      ConsensusMetrics metrics,
      Clock clock,
      boolean accessControl) {
    this.health = health;
    this.loop = loop;
    this.wakeLoop = wakeLoop;
    this.validatesConcurrently = versions.validatesConcurrently();
    this.batcher = batcher;
    this.apply = apply;
    this.progress = progress;
    this.identity = identity;
    this.versions = versions;
    this.description = new MachineDescriptionProposer(progress, batcher);
    this.disk = disk;
    this.limits = limits;
    this.metrics = metrics;
    this.clock = clock;
    this.nonces = new SessionNonceChecker(progress);
    this.owners = accessControl ? new SessionOwnerChecker(progress) : null;
  }

  /**
   * Validates and queues a command. Returns false if the command was not queued, in which case its
   * response has already been sent.
   */
  boolean submit(
      GroupIdentity openedIn,
      @Nullable Nonce nonce,
      CommandKind kind,
      long session,
      long sequence,
      long acknowledgedBelow,
      byte[] payload,
      int offset,
      int bytes,
      ReplySink sink,
      long tag) {
    if (validatesConcurrently) {
      return submitNow(
          openedIn,
          nonce,
          kind,
          session,
          sequence,
          acknowledgedBelow,
          payload,
          offset,
          bytes,
          sink,
          tag);
    }
    if (!admit(refusalOf(kind, sequence, bytes), bytes, sink, tag)) {
      return false;
    }
    // Route all commands through the apply loop, even those that need no validation, to preserve
    // their order.
    byte[] copy = Arrays.copyOfRange(payload, offset, offset + bytes);
    apply.offerSubmission(() -> {
      batcher.admission().release((long) Slab.RECORD_HEADER_BYTES + bytes);
      if (submitNow(
          openedIn, nonce, kind, session, sequence, acknowledgedBelow, copy, 0, bytes, sink, tag)) {
        wakeLoop.run();
      }
    });
    return true;
  }

  private boolean submitNow(
      GroupIdentity openedIn,
      @Nullable Nonce nonce,
      CommandKind kind,
      long session,
      long sequence,
      long acknowledgedBelow,
      byte[] payload,
      int offset,
      int bytes,
      ReplySink sink,
      long tag) {
    Refusal refusal = refusalOf(kind, sequence, bytes);
    if (refusal == null && kind.usesSession()) {
      refusal = identity.check(openedIn, session);
    }
    long unconfirmed = 0;
    if (refusal == null && nonce != null && kind.usesSession()) {
      long id =
          kind == CommandKind.KEEP_ALIVE && bytes == Long.BYTES
              ? Bytes.getLong(payload, offset)
              : session;
      switch (nonces.check(id, nonce)) {
        case SAFE -> {}
        case REUSED -> refusal = SessionNonceChecker.lost(id);
        case UNKNOWN -> unconfirmed = id;
      }
    }
    if (refusal == null && owners != null && unconfirmed == 0) {
      refusal = owners.check(SessionOwner.of(sink.client()), kind, session, payload, offset, bytes);
    }
    if (kind == CommandKind.OPEN_SESSION && GroupMetadata.isProposal(payload, offset, bytes)) {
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
    if (refusal == null && kind.isUserCommand() && !apply.limiter().admitsCommand(sink)) {
      refusal = WaitingTimeLimiter.REFUSAL;
    }
    if (refusal == null && kind.isUserCommand()) {
      byte[] command = Arrays.copyOfRange(payload, offset, offset + bytes);
      refusal = versions.validate(command, loop.role());
    }
    if (refusal == null) {
      refusal = disk.refusalOf(kind, payload, offset, bytes);
    }
    if (refusal == null && unconfirmed != 0) {
      return lookUpSession(unconfirmed, sink, tag);
    }
    if (!admit(refusal, bytes, sink, tag)) {
      return false;
    }
    if (kind != CommandKind.UNDER_EPOCH) {
      loop.onClientCommand(); // A leader task does not show that clients can reach this replica.
    }
    if (kind.isUserCommand()) {
      description.proposeIfMissing();
    }
    if (kind == CommandKind.SESSION) {
      long repeated =
          batcher.appendUnlessDuplicate(
              session, sequence, acknowledgedBelow, payload, offset, bytes, sink, tag);
      if (repeated != 0) {
        byte[] copy = Arrays.copyOfRange(payload, offset, offset + bytes);
        long deadline = clock.monotonicNanos() + limits.readTimeout().toNanos();
        apply.offer(
            new Retry(session, sequence, acknowledgedBelow, copy, sink, tag, repeated, deadline));
      }
    } else if (kind == CommandKind.OPEN_SESSION) {
      openSession(payload, offset, bytes, sink, tag);
    } else {
      if (kind.isUserCommand()) {
        identity.proposeIfNone();
      }
      batcher.append(kind, session, sequence, acknowledgedBelow, payload, offset, bytes, sink, tag);
    }
    return true;
  }

  /** Logs a keep-alive in place of a command; see {@link SessionNonceChecker.LookupReply}. */
  private boolean lookUpSession(long session, ReplySink sink, long tag) {
    byte[] payload = KeepAliveCommand.encode(new long[] {session}, 1);
    if (!admit(null, payload.length, sink, tag)) {
      return false;
    }
    var reply = new SessionNonceChecker.LookupReply(session, sink);
    batcher.append(CommandKind.KEEP_ALIVE, 0, 0, 0, payload, 0, payload.length, reply, tag);
    return true;
  }

  /** Reserves memory for a command. Returns false if the command was rejected instead. */
  private boolean admit(@Nullable Refusal earlier, int bytes, ReplySink sink, long tag) {
    Refusal refusal = earlier;
    long admitted = (long) Slab.RECORD_HEADER_BYTES + bytes;
    if (refusal == null && !batcher.admission().tryAdmit(admitted)) {
      refusal =
          Refusal.of(
              RefusalCode.OVERLOADED,
              "too many commands in flight: the replica has reached its limit of "
                  + batcher.admission().bytesMax()
                  + " bytes (limits.in-flight)");
    }
    if (refusal != null) {
      metrics.commandsRefused().increment();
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
    byte[] payload = seal.encode();
    if (admit(refusalOf(CommandKind.SEAL, 0, 0), payload.length, sink, tag)) {
      sealsInFlight.incrementAndGet();
      ReplySink reply = new SealReply(sink, sealsInFlight, this::announceCommit);
      batcher.append(CommandKind.SEAL, 0, 0, 0, payload, 0, payload.length, reply, tag);
      wakeLoop.run();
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
    if (batcher.tryAppend(CommandKind.KEEP_ALIVE, KeepAliveCommand.encode(new long[0], 0), null)) {
      wakeLoop.run();
    }
  }

  private record SealReply(ReplySink sink, AtomicInteger inFlight, Runnable onSealed)
      implements ReplySink {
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

    @Override
    public void flush() {
      sink.flush();
    }
  }

  long appliedIndex() {
    return progress.appliedIndex();
  }

  boolean hasAppliedGroupId() {
    return !identity.isMissing();
  }

  void upgrade(UpgradeRequest request, ReplySink sink, long tag) {
    versions.upgrade(request, loop.role(), sink, tag);
  }

  private void openSession(byte[] payload, int offset, int bytes, ReplySink sink, long tag) {
    byte[] request = payload;
    int from = offset;
    if (OpenSessionCommand.usesDefaultExpiry(payload, offset, bytes)) {
      // Write the default timeout into the command, so that all replicas apply the same value.
      request =
          OpenSessionCommand.withExpiry(payload, offset, limits.sessionExpireAfter().toNanos());
      from = 0;
    }
    if (bytes == OpenSessionCommand.BYTES) {
      SessionOwner owner = owners == null ? SessionOwner.UNCHECKED : SessionOwner.of(sink.client());
      request = OpenSessionCommand.withOwner(request, from, owner);
      from = 0;
    }
    identity.proposeIfMissing();
    batcher.append(CommandKind.OPEN_SESSION, 0, 0, 0, request, from, bytes, sink, tag);
  }

  private @Nullable Refusal refusalOf(CommandKind kind, long sequence, int bytes) {
    Refusal unavailable = health.refusalIfUnavailable();
    if (unavailable != null) {
      return unavailable;
    }
    if (bytes > limits.commandBytesMax()) {
      return Refusal.of(
          RefusalCode.TOO_LARGE,
          "a command of "
              + bytes
              + " bytes exceeds the limit of "
              + limits.commandBytesMax()
              + " bytes (limits.command). Split the command, or raise the limit on all nodes");
    }
    boolean full = kind == CommandKind.OPEN_SESSION && progress.sessions() >= limits.sessionsMax();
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
    if (full && progress.appliedEpoch() != role.epoch()) {
      return Refusal.of(RefusalCode.NOT_READY, "the new leader has not counted its sessions yet");
    }
    if (full) {
      return Refusal.of(
          RefusalCode.SESSION_LIMIT,
          "the group has reached its limit of "
              + limits.sessionsMax()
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
