// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static io.quorate.coordination.LeaseTiming.CALL_TIMEOUT;
import static io.quorate.coordination.LeaseTiming.RETRY_DELAY;

import io.quorate.api.error.ConsensusException;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The client's side of one claim on a lock. It has no threads, clock or IO: {@link LockRequest}
 * passes in the time and the responses, and sends what {@link #poll} returns. Times are nanoseconds
 * since the start of the attempt.
 */
final class ClaimState {
  static final long NEVER = Long.MAX_VALUE;

  /** A single late response may be due to a failover, and must not cost a waiter its turn. */
  private static final int LATE_GRANTS_MAX = 3;

  /** A claim moves only forward through these phases, but may skip some. */
  enum Phase {
    WAITING,
    HELD,
    /** The claim is neither renewed nor released, because its holder may still be working. */
    LOST,
    RELEASING,
    DONE
  }

  /** The next request of a waiter. */
  private enum Step {
    ACQUIRE,
    PARK,
    /** Renews after being woken. The group waits briefly, and an Acquire may need a session. */
    RENEW
  }

  record Call(Command command, long sentNanos, long number) {}

  private final String lock;
  private final String owner;
  private final Duration lease;
  private final long waitNanos;
  private final Consumer<String> warnings;
  private UUID id;
  private Phase phase = Phase.WAITING;
  private long nowNanos;
  private long sendAtNanos;
  private long calls;

  /** The {@code Acquire} or {@code Release} whose outcome decides the next step. */
  private @Nullable Call pending;

  /** The last {@code Park}, until there is a reason to renew. */
  private @Nullable Call parking;

  private Step step = Step.ACQUIRE;
  private boolean mayBeQueued;
  private boolean warned;
  private int lateGrants;
  private @Nullable RuntimeException failure;
  private long token;
  private long grantingCall;
  private boolean lost;

  /** When the last confirmed renewal was sent. Its response may have been delayed for any time. */
  private long renewedNanos;

  ClaimState(
      String lock,
      UUID id,
      String owner,
      Duration lease,
      long waitNanos,
      Consumer<String> warnings) {
    this.lock = lock;
    this.id = id;
    this.owner = owner;
    this.lease = lease;
    this.waitNanos = waitNanos;
    this.warnings = warnings;
  }

  /** Sets the time. Call this before any other input. */
  void advance(long nanos) {
    nowNanos = nanos;
    if (phase == Phase.HELD && nanos >= expiryNanos()) {
      loseBecause(
          failure == null
              ? "the group did not respond in time"
              : "it could not be renewed: " + failure.getMessage());
    }
  }

  /** Returns when to call {@link #poll} if nothing else happens. */
  long dueNanos() {
    return switch (phase) {
      case WAITING, RELEASING -> pending == null ? sendAtNanos : NEVER;
      case HELD -> Math.min(sendAtNanos, expiryNanos());
      case LOST, DONE -> NEVER;
    };
  }

  /** Returns the call to send now, if any. */
  @Nullable Call poll() {
    if (nowNanos < dueNanos()) {
      return null;
    }
    if (phase == Phase.HELD) {
      // A call may back off beyond the end of the lease, so send another. Either one counts.
      sendAtNanos = nowNanos + LeaseTiming.resendNanos(lease);
      return call(new Command.Renew(lock, id));
    }
    if (phase == Phase.RELEASING || lateGrants == LATE_GRANTS_MAX) {
      pending = call(new Command.Release(lock, id));
      return pending;
    }
    boolean waits = nowNanos < waitNanos;
    sendAtNanos = Math.min(waitNanos, nowNanos + LeaseTiming.renewalNanos(lease));
    if (waits && step == Step.RENEW) {
      step = Step.PARK;
      return call(new Command.Renew(lock, id));
    }
    if (waits && step == Step.PARK) {
      step = Step.ACQUIRE;
      parking = call(new Command.Park(lock, id));
      return parking;
    }
    step = Step.PARK;
    parking = null;
    pending = call(new Command.Acquire(lock, id, owner, lease, waits));
    return pending;
  }

  void onResult(Call call, long result) {
    if (call.equals(pending)) {
      pending = null;
      if (call.command() instanceof Command.Acquire acquire) {
        failure = null;
        mayBeQueued = acquire.waits() || result != 0;
        onAcquired(result, call.sentNanos());
      } else {
        onReleased();
      }
    } else if (call.equals(parking)) {
      sendAtNanos =
          result == 0
              ? nowNanos
              : Math.min(waitNanos, nowNanos + LeaseTiming.PARKED_RENEWAL.toNanos());
    } else if (isRenewal(call) && result != token) {
      loseBecause("the group has ended it");
    } else if (isRenewal(call) && call.sentNanos() > renewedNanos) {
      extend(call.sentNanos());
    }
  }

  void onFailure(Call call, RuntimeException cause) {
    if (call.equals(pending)) {
      pending = null;
      sendAfter(RETRY_DELAY);
      if (call.command() instanceof Command.Acquire) {
        onAcquireFailed(cause);
      } else if (phase == Phase.WAITING || !GroupClient.isTemporary(cause)) {
        onReleased(); // The claim will expire.
      }
    } else if (call.equals(parking)) {
      sendAfter(Duration.ZERO); // A group below version 3 refuses to park.
    } else if (isRenewal(call) && call.number() == calls) {
      // No failure proves that the lease has ended, so retry for as long as it lasts.
      failure = cause;
      sendAfter(RETRY_DELAY);
    }
  }

  /** Handles an event of the lock. This is only a hint, because a response starts the lease. */
  void onHandover(@Nullable UUID holder, Set<UUID> woken) {
    if (id.equals(holder)) {
      onEventsMissed();
    } else if (phase == Phase.WAITING && woken.contains(id)) {
      sendAfter(Duration.ZERO);
      step = Step.RENEW;
    }
  }

  void onEventsMissed() {
    if (phase == Phase.WAITING) {
      sendAfter(Duration.ZERO);
    }
  }

  /** Withdraws a waiter. A holder loses its lease, but only it may release the lock. */
  void stop() {
    if (phase == Phase.WAITING) {
      failure = GroupClient.closedError();
      release();
    } else if (phase == Phase.HELD) {
      lose();
    }
  }

  void release() {
    if (phase.compareTo(Phase.RELEASING) < 0) {
      phase = mayBeQueued || pending != null ? Phase.RELEASING : Phase.DONE;
      pending = null;
      sendAfter(Duration.ZERO);
    }
  }

  Phase phase() {
    return phase;
  }

  UUID id() {
    return id;
  }

  /** Returns the token, or 0 if the lock was never granted. */
  long token() {
    return token;
  }

  boolean wasLost() {
    return lost;
  }

  /** Returns why the last request for the lock failed, or null if it got a response. */
  @Nullable RuntimeException failure() {
    return failure;
  }

  private void onAcquired(long result, long sentNanos) {
    if (result == 0) {
      if (!mayBeQueued) {
        release();
      }
    } else if (nowNanos - sentNanos < lease.toNanos() / 2) {
      phase = Phase.HELD;
      token = result;
      grantingCall = calls;
      extend(sentNanos);
    } else if (sentNanos - waitNanos > CALL_TIMEOUT.toNanos()) {
      release();
    } else {
      lateGrants++;
      sendAfter(Duration.ZERO);
    }
  }

  private void onAcquireFailed(RuntimeException cause) {
    failure = cause;
    mayBeQueued |=
        !(cause instanceof ConsensusException known
            && known.outcome() == ConsensusException.Outcome.NOT_APPLIED);
    if (!GroupClient.isTemporary(cause) || nowNanos >= waitNanos) {
      release();
    } else if (!warned) {
      warned = true;
      warnings.accept("the request failed; retrying: " + cause.getMessage());
    }
  }

  private void onReleased() {
    if (phase == Phase.RELEASING) {
      phase = Phase.DONE;
    } else {
      // Each request renews the claim, so a client that is too slow would keep the lock forever.
      warnings.accept("requests take more than half of the lease. Raise the lease");
      id = new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits() + 1);
      lateGrants = 0;
    }
  }

  private void extend(long sentNanos) {
    failure = null;
    renewedNanos = sentNanos;
    sendAtNanos = sentNanos + LeaseTiming.renewalNanos(lease);
  }

  private void sendAfter(Duration delay) {
    sendAtNanos = nowNanos + delay.toNanos();
    step = Step.ACQUIRE;
    parking = null;
  }

  private void loseBecause(String reason) {
    lose();
    warnings.accept(
        "the lease of " + owner + " with token " + token + " is lost, because " + reason);
  }

  private void lose() {
    phase = Phase.LOST;
    lost = true;
  }

  private boolean isRenewal(Call call) {
    return phase == Phase.HELD && call.number() > grantingCall;
  }

  private long expiryNanos() {
    return renewedNanos + lease.toNanos();
  }

  private Call call(Command command) {
    return new Call(command, nowNanos, ++calls);
  }
}
