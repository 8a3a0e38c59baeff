// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static io.quorate.it.testkit.SlowGroup.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.error.ConsensusException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Calls a {@link SlowGroup} at a given rate, whether or not earlier calls have completed. */
final class OpenLoop {
  /** How the calls are made. */
  enum Style {
    ONE_SESSION,
    EXPLICIT_SESSION,
    FEW_SESSIONS,
    MANY_SESSIONS,
    MANY_CLIENTS,
    IDEMPOTENT,
    READ
  }

  /** The calls that completed during one phase. */
  record Phase(double successesPerSecond, int failures, long slowestNanos) {}

  private final SlowGroup group;
  private final Style style;
  private final List<Function<byte[], CompletableFuture<?>>> callers = new ArrayList<>();
  private final Set<Integer> notApplied = new HashSet<>();
  private int successes;
  private int failures;
  private long slowestNanos;

  OpenLoop(SlowGroup group, Style style) {
    this.group = group;
    this.style = style;
    ReplicatedLog log = group.newClient();
    int count =
        switch (style) {
          case MANY_SESSIONS, MANY_CLIENTS -> 32;
          case FEW_SESSIONS -> 4;
          default -> 1;
        };
    for (int i = 0; i < count; i++) {
      callers.add(
          switch (style) {
            case ONE_SESSION -> log::submit;
            case EXPLICIT_SESSION, FEW_SESSIONS, MANY_SESSIONS ->
                group.await(log.openSession())::submit;
            case MANY_CLIENTS -> group.newClient()::submit;
            case IDEMPOTENT -> log::submitIdempotent;
            case READ -> query -> log.read(query, ReadConsistency.LINEARIZABLE);
          });
    }
  }

  /** Schedules calls without running the simulation. */
  void offer(int perSecond, int seconds) {
    for (int i = 0; i < perSecond * seconds; i++) {
      group.world.after(i * SECOND / perSecond, this::call);
    }
  }

  Phase run(int perSecond, int seconds) {
    successes = 0;
    failures = 0;
    slowestNanos = 0;
    offer(perSecond, seconds);
    group.run(seconds);
    return new Phase((double) successes / seconds, failures, slowestNanos);
  }

  private void call() {
    byte[] command = group.newCommand();
    int id = SlowGroup.idOf(command);
    long start = group.world.now();
    var _ =
        callers
            .get(id % callers.size())
            .apply(command)
            .whenComplete((result, failure) -> {
              if (failure == null) {
                successes++;
                slowestNanos = Math.max(slowestNanos, group.world.now() - start);
              } else {
                failures++;
              }
              if (failure instanceof ConsensusException known
                  && known.outcome() == ConsensusException.Outcome.NOT_APPLIED) {
                notApplied.add(id);
              }
            });
  }

  /** Checks the reported outcomes, and that sessions applied their commands once and in order. */
  void checkHistory() {
    int[] last = new int[callers.size()];
    for (int id : group.applied()) {
      assertThat(notApplied.contains(id)).as("%s was applied after NOT_APPLIED", id).isFalse();
      if (style != Style.IDEMPOTENT) {
        assertThat(id).as("order in a session").isGreaterThan(last[id % last.length]);
        last[id % last.length] = id;
      }
    }
  }
}
