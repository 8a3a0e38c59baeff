// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.cbor.Layouts;
import io.quorate.api.error.Closed;
import io.quorate.api.error.NotLeader;
import io.quorate.api.error.ReadRefused;
import io.quorate.core.apply.MachineDescription;
import io.quorate.core.port.Gateway;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds back calls until the group's record layouts are known, and then releases them in order. It
 * asks again for calls that arrive later, so a refused client recovers when the group is upgraded.
 * Thread-safe.
 */
final class LayoutGate {
  /**
   * A held call.
   *
   * @param isCommand false for a read, which reports an unavailable group with another exception
   * @param release checks the group's layouts, and then sends the call or fails its future
   */
  record Call(
      ResponseFuture<?> future, long deadlineNanos, boolean isCommand, Consumer<Layouts> release) {}

  private final CallScheduler calls;
  private final CallKind kind;
  private final ArrayDeque<Call> held = new ArrayDeque<>();
  private volatile boolean holding;
  private boolean releasing;

  /** The earliest deadline of a request in flight, or the maximum if there is none. */
  private long askedUntilNanos = Long.MAX_VALUE;

  /**
   * Creates a gate.
   *
   * @param kind whether the leader must answer, or any replica
   */
  LayoutGate(CallScheduler calls, CallKind kind) {
    this.calls = calls;
    this.kind = kind;
  }

  /** Returns true if a call that bypassed the gate could overtake an earlier one. */
  boolean isHolding() {
    return holding;
  }

  void hold(Call call) {
    boolean full;
    synchronized (this) {
      full = held.size() >= ManagedSession.WAITING_MAX;
      if (!full) {
        held.add(call);
        holding = true;
      }
    }
    if (full) {
      call.future.setFailure(ManagedSession.tooManyWaiting());
    } else {
      askBy(call.deadlineNanos);
    }
  }

  /** Makes sure that a request ends by the deadline. Its failure times out the overdue calls. */
  private void askBy(long deadlineNanos) {
    synchronized (this) {
      if (releasing || held.isEmpty() || askedUntilNanos <= deadlineNanos) {
        return;
      }
      askedUntilNanos = deadlineNanos;
    }
    var answer = new ResponseFuture<Layouts>(ClientOptions.DIRECT);
    answer.onOutcome((layouts, failure) -> {
      if (failure == null) {
        release(layouts);
      } else {
        fail(failure, deadlineNanos);
      }
    });
    byte[] request = new byte[kind == CallKind.READ ? 1 : 0];
    var _ =
        calls.call(
            (gateway, sink, tag) -> gateway.ask(Gateway.Subject.MACHINE, request, sink, tag),
            kind,
            receipt -> MachineDescription.decode(receipt.result()).layouts(),
            answer,
            Math.max(deadlineNanos - calls.nowNanos(), 1));
  }

  private void release(Layouts group) {
    synchronized (this) {
      askedUntilNanos = Long.MAX_VALUE;
      if (releasing) {
        return;
      }
      releasing = true;
    }
    for (Call call = next(); call != null; call = next()) {
      if (!call.future.hasOutcome()) {
        call.release.accept(group);
      }
    }
  }

  private synchronized @Nullable Call next() {
    Call call = held.poll();
    releasing = call != null;
    holding = releasing;
    return call;
  }

  private void fail(Throwable failure, long deadlineNanos) {
    long now = calls.nowNanos();
    List<Call> failed = new ArrayList<>();
    long next = Long.MAX_VALUE;
    synchronized (this) {
      askedUntilNanos = Long.MAX_VALUE;
      for (int left = releasing ? 0 : held.size(); left > 0; left--) {
        Call call = held.remove();
        if (now < deadlineNanos || call.deadlineNanos <= now) {
          failed.add(call);
        } else {
          held.add(call);
          next = Math.min(next, call.deadlineNanos);
        }
      }
      holding = releasing || !held.isEmpty();
    }
    failed.forEach(call -> call.future.setFailure(errorOf(call, failure)));
    askBy(next);
  }

  private Throwable errorOf(Call call, Throwable failure) {
    String closedReason = calls.timer().closedReason();
    if (closedReason != null) {
      return new Closed(closedReason);
    }
    boolean unavailable =
        failure instanceof ReadRefused refused
            && refused.reason() == ReadRefused.Reason.UNAVAILABLE;
    return call.isCommand && unavailable
        ? new NotLeader("the command was not sent: " + failure.getMessage(), null)
        : failure;
  }
}
