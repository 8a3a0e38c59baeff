// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import java.util.ArrayDeque;

/**
 * Lets batches grow under load, because each one costs every replica a sync and a message. A batch
 * waits until it has as many commands as all uncommitted batches together.
 *
 * <p>Batches wait only while commits are fast, so a slow link or disk keeps its pipelining. No
 * timer is needed, because the next commit or heartbeat checks the rule again.
 */
final class BatchPacer {
  /** With fewer commands in flight, waiting would add more latency than it saves work. */
  private static final int LOADED_COMMANDS = 4;

  private static final long FAST_COMMIT_NANOS = 2_000_000;

  /** How long pacing stays on after a fast commit, because queues slow most commits under load. */
  private static final long FAST_MEMORY_NANOS = 100_000_000;

  private record InFlight(long slot, int commands, long proposedNanos) {}

  private final ArrayDeque<InFlight> inFlight = new ArrayDeque<>(0);
  private int commandsInFlight;
  private long fastUntilNanos = Long.MIN_VALUE;

  void onProposed(long slot, int commands, long nowNanos) {
    inFlight.add(new InFlight(slot, commands, nowNanos));
    commandsInFlight += commands;
  }

  /** Records that all slots up to the given one are committed. */
  void onCommitted(long slot, long nowNanos) {
    while (!inFlight.isEmpty() && inFlight.getFirst().slot <= slot) {
      InFlight batch = inFlight.removeFirst();
      commandsInFlight -= batch.commands;
      if (nowNanos - batch.proposedNanos < FAST_COMMIT_NANOS) {
        fastUntilNanos = nowNanos + FAST_MEMORY_NANOS;
      }
    }
  }

  /** Forgets the uncommitted batches, because some of them will never be committed. */
  void reset() {
    inFlight.clear();
    commandsInFlight = 0;
  }

  /** Returns true if a batch that is not full should wait for more commands. */
  boolean shouldWait(int commands, long nowNanos) {
    return nowNanos < fastUntilNanos
        && commandsInFlight >= LOADED_COMMANDS
        && commands < commandsInFlight;
  }
}
