// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.cbor.Layouts;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.error.ResultDropped;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Compares the records of a client's typed logs with those of the group. Thread-safe. */
final class LayoutChecks {
  final LayoutGate leader;
  final LayoutGate anyReplica;

  private final CallScheduler calls;
  private final ManagedSession managed;
  private final Map<Layouts, CheckedLog> views = new HashMap<>();

  LayoutChecks(CallScheduler calls, ManagedSession managed) {
    this.calls = calls;
    this.managed = managed;
    leader = new LayoutGate(calls, CallKind.READ);
    anyReplica = new LayoutGate(calls, CallKind.READ_ANYWHERE);
  }

  /** Returns the same view for equal layouts, so that they are checked only once. */
  synchronized ReplicatedLog view(LogClient client, Layouts layouts) {
    return views.computeIfAbsent(layouts, _ -> new CheckedLog(client, this, layouts));
  }

  /**
   * Submits an ordered command behind those that wait for a check.
   *
   * @param check returns the refusal or null; is itself null if the command needs no check
   */
  CompletableFuture<Receipt> submit(
      byte[] command, long timeoutNanos, @Nullable Function<Layouts, @Nullable ReadRefused> check) {
    Objects.requireNonNull(command, "command");
    ReadRefused reentrant = calls.reentry().refusal();
    if (reentrant != null) {
      return CompletableFuture.failedFuture(reentrant);
    }
    long now = calls.nowNanos();
    var call = new PendingSessionCommand(command, calls.options(), now + timeoutNanos);
    if (check == null && !leader.isHolding()) {
      ConsensusException error = managed.submit(call, now);
      return error == null ? call.future : CompletableFuture.failedFuture(error);
    }
    leader.hold(
        new LayoutGate.Call(
            call.future,
            call.deadlineNanos,
            true,
            group -> {
              ConsensusException error = check == null ? null : check.apply(group);
              error = error == null ? managed.submit(call, calls.nowNanos()) : error;
              if (error != null) {
                call.future.setFailure(error);
              }
            }));
    return call.future;
  }

  /**
   * Starts a call after a check, with the rest of its timeout.
   *
   * @param unclaimed receives a result that arrives after the caller has cancelled the call
   */
  <T> CompletableFuture<T> after(
      LayoutGate gate,
      boolean isCommand,
      Function<Layouts, @Nullable ReadRefused> check,
      long timeoutNanos,
      @Nullable Consumer<T> unclaimed,
      Function<Duration, CompletableFuture<T>> call) {
    ReadRefused reentrant = calls.reentry().refusal();
    if (reentrant != null) {
      return CompletableFuture.failedFuture(reentrant);
    }
    var future = new ResponseFuture<T>(calls.options().callbacks(), unclaimed);
    long deadline = calls.nowNanos() + timeoutNanos;
    gate.hold(
        new LayoutGate.Call(
            future,
            deadline,
            isCommand,
            group -> {
              ReadRefused refusal = check.apply(group);
              if (refusal == null) {
                forward(
                    call.apply(Duration.ofNanos(Math.max(deadline - calls.nowNanos(), 1))),
                    future,
                    future::setResult);
              } else {
                future.setFailure(refusal);
              }
            }));
    return future;
  }

  /**
   * Holds back the result of a command that is sent in any case, and drops it if the check fails.
   *
   * @param check returns the conflict or null
   */
  CompletableFuture<Receipt> beforeResult(
      CompletableFuture<Receipt> command,
      Function<Layouts, @Nullable String> check,
      long timeoutNanos) {
    var future = new ResponseFuture<Receipt>(calls.options().callbacks());
    long deadline = calls.nowNanos() + timeoutNanos;
    forward(command, future, receipt -> releaseIfChecked(receipt, check, deadline, future));
    return future;
  }

  private void releaseIfChecked(
      Receipt receipt,
      Function<Layouts, @Nullable String> check,
      long deadlineNanos,
      ResponseFuture<Receipt> future) {
    var answer = new ResponseFuture<Layouts>(ClientOptions.DIRECT);
    answer.onOutcome((group, failure) -> {
      String problem =
          failure == null
              ? check.apply(group)
              : "the group's records are unknown (" + failure.getMessage() + "). Repeat the ticket";
      if (problem == null) {
        future.setResult(receipt);
      } else {
        future.setFailure(
            new ResultDropped(
                "the command was applied, but its result cannot be decoded: " + problem));
      }
    });
    leader.hold(new LayoutGate.Call(answer, deadlineNanos, false, answer::setResult));
  }

  private static <T> void forward(
      CompletableFuture<T> from, ResponseFuture<T> to, Consumer<T> onResult) {
    BiConsumer<T, Throwable> complete =
        (result, failure) -> {
          if (failure == null) {
            onResult.accept(result);
          } else {
            to.setFailure(failure);
          }
        };
    if (from instanceof ResponseFuture<T> response) {
      response.onOutcome(complete); // The caller may be blocking the executor of the callbacks.
    } else {
      var _ = from.whenComplete(complete);
    }
    var _ =
        to.whenComplete((result, failure) -> {
          if (failure != null) {
            from.cancel(false);
          }
        });
  }
}
