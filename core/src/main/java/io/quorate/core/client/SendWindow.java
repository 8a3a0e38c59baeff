// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.error.Overloaded;
import io.quorate.core.protocol.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds a session's in-flight commands in a ring buffer, indexed by sequence number. Guarded by the
 * session's lock.
 *
 * <p>Invariants: {@code low ≤ next ≤ low + capacity}; every number in {@code [low, next)} has a
 * call in the ring, answered or not; the call at {@code lowestSequence} is not answered. The
 * caller's input must therefore be validated before a sequence number is assigned.
 */
final class SendWindow {
  /**
   * The maximum number of bytes in flight, which only a single large command may exceed. Sending
   * more would not help, because the replica would queue or reject the excess, and each rejection
   * makes the client resend all later commands.
   */
  static final long SENT_BYTES_MAX = 8L << 20;

  /**
   * The limit at the start of an attempt, which then doubles with every round trip. The replica may
   * not be the leader, or may still hold the commands of the previous attempt.
   */
  private static final long SENT_BYTES_INITIAL = 1L << 20;

  private final int capacity;
  private final Consumer<PendingSessionCommand> onSequenceAssigned;

  /** Grows on demand, so that an unused session stays small. The length is a power of two. */
  private @Nullable PendingSessionCommand[] ring = new @Nullable PendingSessionCommand[4];

  /** Calls that wait because the window is full. */
  private final WaitingCommands overflow = new WaitingCommands();

  private long lowestSequence = 1;
  private long nextSequence = 1;

  // The next sequence number to send in the current attempt, and the bytes that are in flight.
  private long nextUnsent = 1;
  private long sentBytes;
  private int sentCalls;
  private long sentBytesLimit = SENT_BYTES_INITIAL;

  private final CongestionWindow congestion = new CongestionWindow();
  private final LoadShedder shedder;
  private long resultNanos = Long.MIN_VALUE;
  private @Nullable Refusal overload;
  private @Nullable Overloaded fullError;

  /**
   * Whether the replica has refused a command of this attempt for lack of resources. Nothing is
   * sent until it has answered the others, which keeps the order and avoids resending what it still
   * holds.
   */
  private boolean draining;

  SendWindow(
      int capacity, Backlog.Totals totals, Consumer<PendingSessionCommand> onSequenceAssigned) {
    this.capacity = capacity;
    this.shedder = new LoadShedder(totals, capacity);
    this.onSequenceAssigned = onSequenceAssigned;
  }

  long lowestSequence() {
    return lowestSequence;
  }

  long size() {
    return nextSequence - lowestSequence;
  }

  int waitingCount() {
    return overflow.size();
  }

  /** Returns true unless a new call would wait too long. */
  boolean admits(long timeoutNanos, long nowNanos) {
    return shedder.admits(size() + overflow.size(), timeoutNanos, nowNanos);
  }

  /** Returns the error for a new call that cannot be added, or null if it can. */
  @Nullable Overloaded refusalOfCall(long session, long timeoutNanos, long nowNanos) {
    // A full window must start the shedding too, or it would stay full during an overload.
    boolean admitted = admits(timeoutNanos, nowNanos);
    if (size() < capacity) {
      return admitted ? null : LoadShedder.error();
    }
    if (fullError == null) {
      fullError =
          new Overloaded(
              "session "
                  + session
                  + " has reached its limit of "
                  + capacity
                  + " commands in flight",
              Duration.ofMillis(1));
    }
    return fullError;
  }

  void onResult(PendingSessionCommand call, long nowNanos) {
    sentBytesLimit = Math.min(SENT_BYTES_MAX, sentBytesLimit + call.command.length);
    resultNanos = nowNanos;
    congestion.onResult(nowNanos);
    shedder.onResult(size() + overflow.size(), nowNanos);
  }

  /** Records that the current attempt to send a command was refused for the moment. */
  void onDeferred(long sequence, Refusal refusal, long nowNanos) {
    PendingSessionCommand call = get(sequence);
    if (call != null) {
      uncount(call);
    }
    if (RefusalAction.of(refusal) == RefusalAction.THROTTLE) {
      overload = refusal;
      draining = true;
      congestion.shrinkTo(sentCalls - sentCalls / 4, nowNanos);
    }
  }

  /** Records that a command is abandoned. The later ones that were sent are now out of order. */
  void onSkipped(PendingSessionCommand call, long nowNanos) {
    call.abandoned = true;
    draining = true;
    onResult(call, nowNanos); // A final answer is progress, so the congestion window grows again.
  }

  /** Returns true if a resend must wait for responses from an overloaded replica. */
  boolean isDraining() {
    return draining && sentCalls > 0;
  }

  /** Returns true if an overloaded replica has answered all commands, so the rest can be resent. */
  boolean isDrained() {
    return draining && sentCalls == 0;
  }

  /** Returns the latest refusal for overload since the window was last empty. */
  @Nullable Refusal overload() {
    return overload;
  }

  boolean hasSentCalls() {
    return sentCalls > 0;
  }

  long sentBytes() {
    return sentBytes;
  }

  @Nullable PendingSessionCommand get(long sequence) {
    return sequence < lowestSequence || sequence >= nextSequence ? null : at(sequence);
  }

  /** Returns the call with this number, or null if it has been answered. */
  @Nullable PendingSessionCommand unanswered(long sequence) {
    PendingSessionCommand call = get(sequence);
    return call == null || call.answered ? null : call;
  }

  /** Assigns the next sequence number to a call. The window must not be full. */
  void add(PendingSessionCommand call, long nowNanos) {
    shedder.onCalls(1, size(), nowNanos);
    assignSequence(call);
  }

  private void assignSequence(PendingSessionCommand call) {
    if (size() == ring.length) {
      @Nullable PendingSessionCommand[] larger =
          new @Nullable PendingSessionCommand[2 * ring.length];
      for (long each = lowestSequence; each < nextSequence; each++) {
        larger[(int) each & (larger.length - 1)] = at(each);
      }
      ring = larger;
    }
    call.sequence = nextSequence;
    ring[index(nextSequence++)] = call;
    onSequenceAssigned.accept(call);
  }

  void addAll(List<PendingSessionCommand> calls, long nowNanos) {
    shedder.onCalls(calls.size(), size() + overflow.size(), nowNanos);
    calls.forEach(overflow::add);
    advance();
  }

  /** Returns the next call to send, or null if there is none or it must wait. */
  @Nullable PendingSessionCommand nextToSend() {
    if (draining || !congestion.allowsMoreThan(sentCalls)) {
      return null;
    }
    for (nextUnsent = Math.max(nextUnsent, lowestSequence);
        nextUnsent < nextSequence;
        nextUnsent++) {
      PendingSessionCommand call = at(nextUnsent);
      if (call.held || call.isGap()) {
        // Stop at a command whose retry ticket has not been stored yet. Also stop at a skipped
        // sequence number, because the replica rejects the commands after a gap until all earlier
        // ones have been answered.
        return null;
      }
      if (!call.answered) {
        return sentBytes > 0 && sentBytes + call.command.length > sentBytesLimit ? null : call;
      }
    }
    return null;
  }

  void markSent(PendingSessionCommand call) {
    sentBytes += call.command.length;
    call.counted = true;
    sentCalls++;
    call.unresolvedSends++;
    nextUnsent++;
  }

  /** Marks a call as answered, so that it is never sent again. */
  void retire(PendingSessionCommand call) {
    call.answered = true;
    uncount(call);
    advance();
    if (size() == 0) {
      overload = null;
    }
  }

  private void uncount(PendingSessionCommand call) {
    if (call.counted) {
      call.counted = false;
      sentBytes -= call.command.length;
      sentCalls--;
    }
  }

  /**
   * Prepares to resend all calls. A cancelled call is dropped if no replica can have accepted it,
   * and later commands skip its sequence number. Otherwise the call is resent until it is answered.
   */
  void rewind() {
    for (long each = lowestSequence; each < nextSequence; each++) {
      PendingSessionCommand call = at(each);
      call.counted = false;
      call.answered |= call.unresolvedSends == 0 && call.future.hasOutcome();
    }
    advance();
    nextUnsent = lowestSequence;
    sentBytes = 0;
    sentCalls = 0;
    sentBytesLimit = SENT_BYTES_INITIAL;
    draining = false;
  }

  /** Lets the attempt send all commands, if the first ones keep being refused. */
  void reopenIfStalled() {
    if (congestion.takeStall()) {
      congestion.reopen();
      sentBytesLimit = SENT_BYTES_MAX;
    }
  }

  /**
   * Collects the calls that have timed out, and returns the next deadline.
   *
   * @param numbered receives calls that stay in the window
   * @param removed receives calls that timed out before they were assigned a sequence number
   */
  long collectOverdue(
      long nowNanos, List<PendingSessionCommand> numbered, List<PendingSessionCommand> removed) {
    long deadline = overflow.removeOverdue(nowNanos, resultNanos, removed);
    for (long each = lowestSequence; each < nextSequence; each++) {
      PendingSessionCommand call = at(each);
      if (!call.answered && !call.timedOut) {
        if (call.isOverdue(nowNanos, resultNanos)) {
          numbered.add(call);
        } else {
          deadline = Math.min(deadline, call.deadlineNanos);
        }
      }
    }
    return deadline;
  }

  /** Removes and returns all unanswered calls. */
  List<PendingSessionCommand> drain() {
    List<PendingSessionCommand> calls = new ArrayList<>();
    for (; lowestSequence < nextSequence; lowestSequence++) {
      PendingSessionCommand call = at(lowestSequence);
      if (!call.answered) {
        call.answered = true;
        calls.add(call);
      }
    }
    calls.addAll(overflow.drain());
    return calls;
  }

  private void advance() {
    while (lowestSequence < nextSequence && at(lowestSequence).answered) {
      ring[index(lowestSequence++)] = null;
    }
    while (overflow.size() > 0 && size() < capacity) {
      PendingSessionCommand call = overflow.remove();
      if (!call.future.hasOutcome()) { // Skip cancelled calls.
        assignSequence(call);
      }
    }
  }

  private PendingSessionCommand at(long sequence) {
    return Objects.requireNonNull(ring[index(sequence)]);
  }

  private int index(long sequence) {
    return (int) sequence & (ring.length - 1);
  }
}
