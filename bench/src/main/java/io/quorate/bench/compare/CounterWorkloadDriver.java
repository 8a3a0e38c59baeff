// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.core.log.Bytes;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Generates requests for {@link BenchmarkStateMachine} and verifies their results. */
class CounterWorkloadDriver implements WorkloadDriver {
  final CompareOptions options;

  CounterWorkloadDriver(CompareOptions options) {
    this.options = options;
  }

  @Override
  public byte[] command(int client, int key, long number) {
    return BenchmarkStateMachine.command(client, key, number, options.payloadBytes());
  }

  @Override
  public byte[] query(int client, int key) {
    return BenchmarkStateMachine.valueOf(key);
  }

  @Override
  public long onResult(int key, boolean read, byte[] result) {
    return Bytes.getLong(result, 0);
  }

  @Override
  public HistoryValidationResult verify(List<ClientCallRecorder> clients, ClusterUnderTest group) {
    byte[] clientStats;
    try {
      clientStats = readClientStats(group);
    } catch (CompletionException e) {
      if (e.getCause() instanceof TimeoutException) {
        throw e;
      }
      // The clients of other libraries do not retry a read that meets an election.
      group.awaitLeader();
      clientStats = readClientStats(group);
    }
    return RunHistoryValidator.validate(options, clients, clientStats, group.statesAgree());
  }

  static byte[] readClientStats(ClusterUnderTest group) {
    return group
        .target()
        .readLinearizable(BenchmarkStateMachine.clientStats())
        .orTimeout(60, TimeUnit.SECONDS)
        .join();
  }
}
