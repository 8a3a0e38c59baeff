// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.core.log.Bytes;
import io.quorate.sim.check.Call;
import io.quorate.sim.check.History;
import io.quorate.sim.check.Linearizability;
import io.quorate.sim.check.Models;
import io.quorate.sim.check.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Checks that a run is valid. The calls on a sample of the keys must be linearizable. The final
 * state must contain every acknowledged write, on any key, exactly once.
 */
final class HistoryCheck {
  /**
   * The number of calls beyond which only a sample of the keys is checked. That is enough to find
   * systematic errors. Clients halve their logs, so the sample may be a quarter of this size.
   */
  private static final int CALLS_SEARCHED_MAX = 300_000;

  /** Minimum log capacity per client, regardless of the number of clients. */
  private static final int CALLS_KEPT_MIN = 64;

  private record Instant(long nanos, boolean end, CallLog calls, int call, int client) {}

  private HistoryCheck() {}

  /** Creates a log sized for one client's share of the checked calls. */
  static CallLog log(CompareOptions options) {
    int share = CALLS_SEARCHED_MAX / options.clients();
    return new CallLog(options.keys(), Math.max(CALLS_KEPT_MIN, share));
  }

  static HistoryVerdict check(CompareOptions options, Workload workload, ContenderGroup group) {
    byte[] diary =
        group
            .target()
            .readLinearizable(CounterMachine.diary())
            .orTimeout(60, TimeUnit.SECONDS)
            .join();
    return verdict(options, workload.clients(), diary, group.statesAgree());
  }

  /** Checks the given calls against the final state. */
  static HistoryVerdict verdict(
      CompareOptions options, List<Workload.Client> clients, byte[] diary, boolean statesAgree) {
    List<String> problems = new ArrayList<>();
    long lost = 0;
    long duplicates = 0;
    int keys = options.keys();
    for (Workload.Client client : clients) {
      CallLog calls = client.calls();
      keys = Math.min(keys, calls.keysKept());
      long acknowledged = calls.writesAcknowledged();
      long possible = calls.writesPossible();
      long applied = Bytes.getLong(diary, client.id() * 24 + 8);
      long repeated = Bytes.getLong(diary, client.id() * 24 + 16);
      lost += Math.max(0, acknowledged - (applied - repeated));
      duplicates += repeated;
      if (applied - repeated > possible) {
        problems.add(
            "client "
                + client.id()
                + ": "
                + (applied - repeated)
                + " writes were applied, only "
                + possible
                + " can have been");
      }
    }
    History history = history(clients, keys, options.conditions().readsAreLinearizable());
    Verdict linearizable = Linearizability.check(history, Models.counter());
    if (!linearizable.passed()) {
      problems.add(linearizable.text());
    }
    if (!statesAgree) {
      problems.add("the replicas do not hold the same state");
    }
    return new HistoryVerdict(
        history.size(), linearizable.passed(), lost, duplicates, statesAgree, problems);
  }

  /**
   * Builds the time-ordered history of the first {@code keys} keys. Omits reads if they may be
   * stale.
   */
  private static History history(List<Workload.Client> clients, int keys, boolean reads) {
    List<Instant> instants = new ArrayList<>();
    for (Workload.Client client : clients) {
      CallLog calls = client.calls();
      for (int call = 0; call < calls.size(); call++) {
        if (calls.key(call) < keys && (reads || !calls.isRead(call))) {
          instants.add(new Instant(calls.begunNanos(call), false, calls, call, client.id()));
          if (calls.how(call) != CallLog.End.OPEN) {
            instants.add(new Instant(calls.endedNanos(call), true, calls, call, client.id()));
          }
        }
      }
    }
    // On a tie, invocations sort first, so that the calls count as concurrent.
    instants.sort(Comparator.comparingLong(Instant::nanos).thenComparing(Instant::end));
    History history = new History();
    int[][] ids = new int[clients.size()][];
    clients.forEach(client -> ids[client.id()] = new int[client.calls().size()]);
    for (Instant instant : instants) {
      int[] own = ids[instant.client];
      if (!instant.end) {
        own[instant.call] =
            history.call(instant.client, call(instant.calls, instant.call), instant.nanos);
      } else {
        end(history, own[instant.call], instant);
      }
    }
    return history;
  }

  private static void end(History history, int id, Instant instant) {
    switch (instant.calls.how(instant.call)) {
      case ANSWERED ->
          history.ok(id, Long.toString(instant.calls.value(instant.call)), 0, instant.nanos);
      case NOT_APPLIED -> history.fail(id, "not applied", instant.nanos);
      case INDETERMINATE -> history.info(id, "indeterminate", instant.nanos);
      case OPEN -> throw new IllegalStateException("an open call has no end");
    }
  }

  private static Call call(CallLog calls, int call) {
    String key = Integer.toString(calls.key(call));
    return calls.isRead(call) ? Call.of("read", key) : Call.of("add", key, "1");
  }
}
