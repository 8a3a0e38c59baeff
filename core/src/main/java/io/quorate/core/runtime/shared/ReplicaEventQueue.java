// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Event;
import io.quorate.core.runtime.RuntimeLimits;
import org.jctools.queues.MessagePassingQueue;
import org.jctools.queues.atomic.MpscAtomicArrayQueue;
import org.jctools.queues.atomic.MpscGrowableAtomicArrayQueue;
import org.jctools.queues.atomic.MpscUnboundedAtomicArrayQueue;

/**
 * The input queues of the replica loop. Any thread may add to them, and only the loop removes from
 * them.
 */
public final class ReplicaEventQueue {
  /**
   * The initial queue capacity. It is small because a process may host a thousand idle replicas.
   */
  private static final int INITIAL_CAPACITY = 16;

  /** An administrative request for the protocol. */
  public record AdminCall(AdminCommand command, ReplySink sink, long tag) {}

  /** Peer messages and disconnections, in order. */
  public final MessagePassingQueue<Event> messages;

  /**
   * Completion events from local components. The queue needs no limit, because its size is bounded
   * by the outstanding requests of the protocol.
   */
  public final MpscUnboundedAtomicArrayQueue<Event> completions =
      new MpscUnboundedAtomicArrayQueue<>(INITIAL_CAPACITY);

  public final MessagePassingQueue<PendingReadRequest> reads;
  public final MpscAtomicArrayQueue<AdminCall> adminCalls = new MpscAtomicArrayQueue<>(64);

  private final ConsensusMetrics metrics;
  private volatile boolean wakeOnApply;
  public final ActorWaker waker = new ActorWaker();

  public ReplicaEventQueue(RuntimeLimits limits, ConsensusMetrics metrics) {
    this.messages = queueOf(limits.inboxMessagesMax());
    this.reads = queueOf(limits.readsWaitingMax());
    this.metrics = metrics;
  }

  /** Returns a multi-producer queue that starts small and grows to the given capacity. */
  private static <T> MessagePassingQueue<T> queueOf(int limit) {
    return limit <= INITIAL_CAPACITY
        ? new MpscAtomicArrayQueue<>(limit)
        : new MpscGrowableAtomicArrayQueue<>(INITIAL_CAPACITY, limit);
  }

  /**
   * Queues a peer's message or disconnection, or drops it if the queue is full. Does not wake the
   * loop.
   */
  public void receive(Event event) {
    if (!messages.offer(event)) {
      countDropped();
    }
  }

  public void countDropped() {
    metrics.messagesDropped().increment();
  }

  /**
   * Queues a completion from a local component and wakes the loop. Completions are never dropped.
   */
  public void report(Event event) {
    completions.add(event);
    wake();
  }

  /**
   * Queues a completion event like {@link #report}, but may run the loop on the calling thread,
   * which should be otherwise idle.
   */
  public void reportInline(Event event) {
    completions.add(event);
    wakeHere();
  }

  /**
   * Queues a read, or returns false if the queue is full. The caller must then call {@link
   * #wake()}.
   */
  public boolean offerRead(PendingReadRequest call) {
    return reads.offer(call);
  }

  /** Queues an administrative request, or returns false if the queue is full. */
  public boolean offerAdmin(AdminCommand command, ReplySink sink, long tag) {
    boolean taken = adminCalls.offer(new AdminCall(command, sink, tag));
    wake();
    return taken;
  }

  /** Wakes the replica loop. */
  public void wake() {
    waker.wake();
  }

  /** Runs the replica loop on the calling thread, unless another thread is already running it. */
  public void wakeHere() {
    waker.wakeHere();
  }

  /**
   * Sets whether the replica loop should be woken when more entries have been applied. Called by
   * the replica loop.
   */
  public void setWakeOnApply(boolean enabled) {
    wakeOnApply = enabled;
  }

  /** Wakes the replica loop if it is waiting for apply progress. */
  public void onApplied() {
    if (wakeOnApply) {
      wake();
    }
  }
}
