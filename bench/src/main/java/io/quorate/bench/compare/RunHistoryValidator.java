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

/**
 * Checks that a run is valid. The calls on a sample of the keys must be linearizable. The final
 * state must contain every acknowledged write, on any key, exactly once.
 */
final class RunHistoryValidator {
  /**
   * The maximum number of calls to check. If a run has more calls, only a sample of the keys is
   * checked, which is enough to find systematic errors. The sample may contain as little as a
   * quarter of this number, because clients discard half of their keys at a time.
   */
  private static final int CHECKED_CALLS_MAX = 300_000;

  /**
   * The minimum number of calls that each client can record, regardless of the number of clients.
   */
  private static final int CALLS_KEPT_MIN = 64;

  private record CallEvent(
      long nanos, boolean end, ClientCallRecorder calls, int call, int client) {}

  private RunHistoryValidator() {}

  /**
   * Creates the call recorder for one client. The limit on checked calls is divided among the
   * clients.
   */
  static ClientCallRecorder newRecorder(CompareOptions options) {
    int share = CHECKED_CALLS_MAX / options.clients();
    return new ClientCallRecorder(options.keys(), Math.max(CALLS_KEPT_MIN, share));
  }

  /** Checks the given calls against the final state. */
  static HistoryValidationResult validate(
      CompareOptions options,
      List<ClientCallRecorder> clients,
      byte[] clientStats,
      boolean statesAgree) {
    List<String> problems = new ArrayList<>();
    long lost = 0;
    long duplicates = 0;

    for (int client = 0; client < clients.size(); client++) {
      ClientCallRecorder calls = clients.get(client);

      long acknowledged = calls.writesAcknowledged();
      long possible = calls.writesPossible();
      long applied = Bytes.getLong(clientStats, client * 24 + 8);
      long repeated = Bytes.getLong(clientStats, client * 24 + 16);
      lost += Math.max(0, acknowledged - (applied - repeated));
      duplicates += repeated;
      if (applied - repeated > possible) {
        problems.add(
            "client %s: %s writes were applied, but at most %s were expected"
                .formatted(client, applied - repeated, possible));
      }
    }
    var state = new HistoryValidationResult(0, true, lost, duplicates, statesAgree, problems);
    return addLinearizability(state, options, clients);
  }

  /** Completes the result of checking the final state with a check of the calls. */
  static HistoryValidationResult addLinearizability(
      HistoryValidationResult state, CompareOptions options, List<ClientCallRecorder> clients) {
    List<String> problems = new ArrayList<>(state.problems());
    History history = buildHistory(options, clients);
    Verdict linearizable = Linearizability.check(history, Models.counter());
    if (!linearizable.passed()) {
      problems.add(linearizable.text());
    }
    if (!state.statesAgree()) {
      problems.add("the replicas have different states");
    }
    return new HistoryValidationResult(
        history.size(),
        linearizable.passed(),
        state.lost(),
        state.duplicates(),
        state.statesAgree(),
        problems,
        state.skipped());
  }

  /**
   * Builds a time-ordered history from the keys for which no client has discarded any calls. Reads
   * are omitted if the consistency level allows stale results.
   */
  private static History buildHistory(CompareOptions options, List<ClientCallRecorder> clients) {
    int keys = clients.stream().mapToInt(ClientCallRecorder::keysKept).min().orElse(0);
    boolean reads = options.mode().readsAreLinearizable();
    List<CallEvent> events = new ArrayList<>();
    for (int client = 0; client < clients.size(); client++) {
      ClientCallRecorder calls = clients.get(client);
      for (int call = 0; call < calls.size(); call++) {
        if (calls.key(call) < keys && (reads || !calls.isRead(call))) {
          events.add(new CallEvent(calls.startNanos(call), false, calls, call, client));
          if (calls.outcome(call) != ClientCallRecorder.CallOutcome.OPEN) {
            events.add(new CallEvent(calls.endNanos(call), true, calls, call, client));
          }
        }
      }
    }
    // If timestamps are equal, sort invocations before responses so that the calls are treated as
    // concurrent.
    events.sort(Comparator.comparingLong(CallEvent::nanos).thenComparing(CallEvent::end));
    History history = new History();
    int[][] ids = clients.stream().map(calls -> new int[calls.size()]).toArray(int[][]::new);
    for (CallEvent event : events) {
      int[] own = ids[event.client];
      if (!event.end) {
        own[event.call] = history.call(event.client, call(event.calls, event.call), event.nanos);
      } else {
        end(history, own[event.call], event);
      }
    }
    return history;
  }

  private static void end(History history, int id, CallEvent event) {
    switch (event.calls.outcome(event.call)) {
      case ANSWERED -> history.ok(id, Long.toString(event.calls.value(event.call)), 0, event.nanos);
      case NOT_APPLIED -> history.fail(id, "not applied", event.nanos);
      case INDETERMINATE -> history.info(id, "indeterminate", event.nanos);
      case OPEN ->
          throw new IllegalStateException(
              "cannot record the completion of a call that is still in progress");
    }
  }

  private static Call call(ClientCallRecorder calls, int call) {
    String key = Integer.toString(calls.key(call));
    return calls.isRead(call) ? Call.of("read", key) : Call.of("add", key, "1");
  }
}
