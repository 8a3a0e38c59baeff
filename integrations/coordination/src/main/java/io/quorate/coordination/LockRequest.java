// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static io.quorate.coordination.LeaseTiming.CALL_TIMEOUT;

import io.quorate.api.typed.TypedReceipt;
import io.quorate.coordination.ClaimState.Call;
import io.quorate.coordination.ClaimState.Phase;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects a {@link ClaimState} to the log, the clock and the application. Any thread may pass an
 * input. The calls and notifications that follow from it happen on the event loop.
 */
final class LockRequest implements GroupClient.Resource {
  private final GroupClient client;
  private final ClientRuntime runtime;
  private final String lock;
  private final Duration lease;
  private final long startNanos;
  private final Thread caller = Thread.currentThread();
  private final CompletableFuture<Optional<Lease>> outcome = new CompletableFuture<>();
  private final CompletableFuture<Boolean> responded = new CompletableFuture<>();
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private final ClaimState state; // Guarded by this.
  private volatile @Nullable Lease granted;

  /** Whether the last {@code Acquire} failed, so that waiting for a release would be futile. */
  private volatile boolean unavailable;

  private Runnable cancelTimer = () -> {};

  LockRequest(GroupClient client, String lock, String owner, Duration lease, long waitNanos) {
    this.client = client;
    this.lock = lock;
    this.lease = lease;
    runtime = client.runtime();
    startNanos = runtime.nanos();
    state =
        new ClaimState(
            lock,
            client.newId(),
            owner,
            lease,
            waitNanos,
            problem -> client.warn("lock " + lock, problem));
  }

  /**
   * Joins the queue after a delay. The future has the lease, or is empty if the wait has passed.
   */
  CompletableFuture<Optional<Lease>> start(long delayNanos) {
    var _ =
        runtime.schedule(
            delayNanos,
            () -> {
              client.locks().add(this);
              proceed();
            });
    return outcome;
  }

  /** This is no error, because the caller may have passed its lease to another thread. */
  void warnIfNested() {
    runtime.execute(() -> {
      if (phase() == Phase.WAITING && client.locks().isNested(this)) {
        client.warn(
            "lock " + lock,
            "thread \""
                + caller.getName()
                + "\" waits for a lock that it has acquired itself. Locks are not reentrant, so"
                + " close the first lease");
      }
    });
  }

  /** Waits for the first response or timeout, and throws if it has ended the attempt. */
  void awaitFirstResponse() throws InterruptedException {
    GroupClient.await(responded);
    if (outcome.isCompletedExceptionally()) {
      GroupClient.await(outcome);
    }
  }

  /** Waits for the lock. The claim is withdrawn unless a lease is returned. */
  Optional<Lease> awaitOutcome() throws InterruptedException {
    Optional<Lease> result = Optional.empty();
    try {
      result = GroupClient.await(outcome);
      return result;
    } finally {
      if (result.isEmpty()) {
        close();
      }
    }
  }

  /** Releases the claim. If the group is unavailable, this continues in the background. */
  void close() {
    update(ClaimState::release);
    awaitRelease().join();
  }

  @Override
  public void stop() {
    update(ClaimState::stop);
  }

  @Override
  public CompletableFuture<?> stopped() {
    Lease held = granted;
    if (held == null) {
      return awaitRelease();
    }
    var notified = SystemRuntime.atMost(held.notified(), lease);
    // The holder cannot release the lock while it waits here.
    return caller.equals(Thread.currentThread())
        ? notified
        : CompletableFuture.allOf(notified, awaitRelease());
  }

  private CompletableFuture<?> awaitRelease() {
    return SystemRuntime.atMost(released, unavailable ? Duration.ZERO : CALL_TIMEOUT);
  }

  String lock() {
    return lock;
  }

  /** Returns true if this request holds its lock for the thread that made the other one. */
  boolean blocks(LockRequest other) {
    return caller.equals(other.caller) && phase() == Phase.HELD;
  }

  synchronized Phase phase() {
    state.advance(elapsedNanos());
    return state.phase();
  }

  synchronized void update(Consumer<ClaimState> input) {
    Phase before = phase();
    long dueNanos = state.dueNanos();
    input.accept(state);
    if (state.phase() != before || state.dueNanos() != dueNanos) {
      runtime.execute(this::proceed);
    }
  }

  private void proceed() {
    Call call;
    synchronized (this) {
      state.advance(elapsedNanos());
      call = state.poll();
      cancelTimer.run();
      if (state.dueNanos() != ClaimState.NEVER) {
        cancelTimer = runtime.schedule(state.dueNanos() - elapsedNanos(), this::proceed);
      }
      if (state.phase() != Phase.WAITING) {
        publish();
      }
    }
    if (call != null) {
      var response = send(call.command());
      runtime.whenDone(response, () -> onResponse(call, response));
    }
  }

  private void publish() {
    if (!outcome.isDone()) {
      client.locks().onWaitEnded(this);
      RuntimeException failure = state.failure();
      if (state.token() != 0) {
        granted = new Lease(this, runtime, state.id(), state.token());
      } else if (failure != null) {
        outcome.completeExceptionally(failure);
      }
      outcome.complete(Optional.ofNullable(granted));
      responded.complete(true);
    }
    Lease held = granted;
    if (held != null && state.phase() != Phase.HELD) {
      held.onEnded(state.wasLost());
    }
    if (state.phase() == Phase.DONE) {
      client.locks().remove(this);
      client.unregister(this);
      released.complete(true);
    }
  }

  /**
   * {@code submit} keeps the order, so an {@code Acquire} with an unknown outcome cannot take
   * effect after the release. Renewals need no session, and do not queue behind the application's
   * commands.
   */
  private CompletableFuture<TypedReceipt<Result>> send(Command command) {
    try {
      return command instanceof Command.Acquire || command instanceof Command.Release
          ? client.log().submit(command, CALL_TIMEOUT)
          : client.log().submitIdempotent(command, lease);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private void onResponse(Call call, CompletableFuture<TypedReceipt<Result>> response) {
    if (call.command() instanceof Command.Acquire) {
      unavailable = response.isCompletedExceptionally();
    }
    if (response.isCompletedExceptionally()) {
      RuntimeException failure =
          client.isClosed()
              ? GroupClient.closedError()
              : GroupClient.unchecked(response.exceptionNow());
      update(claim -> claim.onFailure(call, failure));
    } else {
      TypedReceipt<Result> receipt = response.resultNow();
      update(claim -> claim.onResult(call, receipt.result().number()));
      if (phase() == Phase.WAITING) {
        client.locks().watchAfter(receipt.index());
      }
    }
    if (phase() == Phase.WAITING) {
      responded.complete(true);
    }
  }

  private long elapsedNanos() {
    return runtime.nanos() - startNanos;
  }
}
