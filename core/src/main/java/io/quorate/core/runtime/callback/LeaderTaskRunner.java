// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.callback;

import io.quorate.api.Lead;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Role;
import io.quorate.api.RoleChange;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.runtime.replica.Replica;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one leader task while its replica is the leader. Before starting the task, the runner
 * performs a linearizable read on the local replica. Its success confirms the leadership and shows
 * that all entries from earlier leaders have been applied.
 */
final class LeaderTaskRunner implements Consumer<RoleChange> {
  private static final long RETRY_NANOS = 100_000_000;
  private static final byte[] EMPTY = {};

  private final Lead.Duty task;
  private final Supplier<@Nullable Replica> replica;
  private final ReplicatedLog log;
  private final CallbackScheduler scheduler;
  private @Nullable LeadershipContext current;
  private boolean closed;

  LeaderTaskRunner(
      Lead.Duty task,
      Supplier<@Nullable Replica> replica,
      ReplicatedLog log,
      CallbackScheduler scheduler) {
    this.task = task;
    this.replica = replica;
    this.log = log;
    this.scheduler = scheduler;
  }

  @Override
  public synchronized void accept(RoleChange change) {
    boolean leads = change.role() == Role.LEADER;
    if (current != null && !(leads && change.epoch() == current.epoch())) {
      current.end();
      current = null;
    }
    if (leads && current == null && !closed) {
      LeadershipContext next = new LeadershipContext(change.epoch(), log, scheduler);
      current = next;
      next.run(() -> confirmLeadership(next));
    }
  }

  private void confirmLeadership(LeadershipContext term) {
    Replica leader = replica.get();
    if (leader != null && isStillLeader(leader, term)) {
      leader.queryOutbox(
          (outbox, now) -> EMPTY,
          ReplyUtils.onReply(confirmed -> {
            if (confirmed) {
              term.run(() -> begin(leader, term));
            } else {
              term.runLater(RETRY_NANOS, () -> confirmLeadership(term));
            }
          }));
    }
  }

  private void begin(Replica leader, LeadershipContext term) throws Exception {
    // The read confirms leadership only if the epoch is the same before and after it.
    if (isStillLeader(leader, term)) {
      leader.onLeaderTask();
      task.begin(term);
    }
  }

  private static boolean isStillLeader(Replica replica, LeadershipContext term) {
    return replica.leadsWithoutInterruption(term.epoch()) && !term.isOver();
  }

  /** Stops the leader task, and returns the callbacks that may still be running. */
  synchronized List<CallbackGroup> close() {
    closed = true;
    return current == null ? List.of() : List.of(current.end());
  }
}
