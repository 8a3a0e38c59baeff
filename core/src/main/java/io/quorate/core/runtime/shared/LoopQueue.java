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
 * What waits for the replica's loop, and how the loop is woken. Any thread may add; the loop takes.
 */
public final class LoopQueue {
  /** Room of a queue at first: a process may hold a thousand replicas with nothing to do. */
  private static final int QUEUE_AT_FIRST = 64;

  /** What an operator asks of the protocol. */
  public record AdminCall(AdminCommand command, ReplySink sink, long tag) {}

  /** Of other replicas, and the end of their connections behind them. */
  public final MessagePassingQueue<Event> messages;

  /** Answers of our own parts: each answers something that the core asked for, so bounded by it. */
  public final MpscUnboundedAtomicArrayQueue<Event> reports =
      new MpscUnboundedAtomicArrayQueue<>(256);

  public final MessagePassingQueue<ReadCall> reads;
  public final MpscAtomicArrayQueue<AdminCall> admins = new MpscAtomicArrayQueue<>(64);

  private final ConsensusMetrics metrics;
  private volatile boolean wantsApplied;
  public final Waker waker = new Waker();

  public LoopQueue(RuntimeLimits limits, ConsensusMetrics metrics) {
    this.messages = queueOf(limits.inboxMessagesMax());
    this.reads = queueOf(limits.readsWaitingMax());
    this.metrics = metrics;
  }

  /** A queue for many producers that takes this much, but has room for little until it has to. */
  private static <T> MessagePassingQueue<T> queueOf(int most) {
    return most <= QUEUE_AT_FIRST
        ? new MpscAtomicArrayQueue<>(most)
        : new MpscGrowableAtomicArrayQueue<>(QUEUE_AT_FIRST, most);
  }

  /** Queues a peer's message or disconnection, or drops it if too many wait. Does not wake. */
  public void receive(Event event) {
    if (!messages.offer(event)) {
      countDropped();
    }
  }

  public void countDropped() {
    metrics.messagesDropped().increment();
  }

  /** The answer of one of our own parts; never dropped. */
  public void report(Event event) {
    reports.add(event);
    wake();
  }

  /** As {@link #report}, by a thread that has nothing else to do. */
  public void reportHere(Event event) {
    reports.add(event);
    wakeHere();
  }

  /** False when too many reads wait. Followed by {@link #wake()}. */
  public boolean offerRead(ReadCall call) {
    return reads.offer(call);
  }

  /** False when too many requests of operators wait. */
  public boolean offerAdmin(AdminCommand command, ReplySink sink, long tag) {
    boolean taken = admins.offer(new AdminCall(command, sink, tag));
    wake();
    return taken;
  }

  /** Asks for a turn. */
  public void wake() {
    waker.wake();
  }

  /** Gives a turn on the calling thread, unless another one is at it. */
  public void wakeHere() {
    waker.wakeHere();
  }

  /** Whether the loop waits for progress of the apply loop. By the loop. */
  public void wantApplied(boolean wanted) {
    wantsApplied = wanted;
  }

  /** Progress of the apply loop: a turn is due only if somebody waits for it. */
  public void onApplied() {
    if (wantsApplied) {
      wake();
    }
  }
}
