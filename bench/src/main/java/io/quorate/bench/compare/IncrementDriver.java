// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.core.log.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/**
 * Increments counters in a store that keeps no statistics per client, and counts the increments per
 * key instead. It sends the usual requests to etcd, where the version of a key is its counter.
 */
class IncrementDriver extends CounterWorkloadDriver {
  private final AtomicLongArray sent;
  private final AtomicLongArray acknowledged;

  IncrementDriver(CompareOptions options) {
    super(options);
    sent = new AtomicLongArray(options.keys());
    acknowledged = new AtomicLongArray(options.keys());
  }

  byte[] increment(int client, int key, long number) {
    return super.command(client, key, number);
  }

  long decodeCounter(byte[] result) {
    return Bytes.getLong(result, 0);
  }

  boolean wasSent(int key) {
    return sent.get(key) > 0;
  }

  @Override
  public byte[] command(int client, int key, long number) {
    sent.incrementAndGet(key);
    return increment(client, key, number);
  }

  @Override
  public long onResult(int key, boolean read, byte[] result) {
    if (!read) {
      acknowledged.incrementAndGet(key);
    }
    return decodeCounter(result);
  }

  @Override
  public HistoryValidationResult verify(List<ClientCallRecorder> clients, ClusterUnderTest group) {
    boolean local = options.runningGroup() == null;
    if (local) {
      group.awaitLeader();
    }
    List<CompletableFuture<byte[]>> reads =
        IntStream.range(0, options.keys())
            .mapToObj(key -> group.target().readLinearizable(query(0, key)))
            .toList();
    return validate(
        clients, key -> decodeCounter(reads.get(key).join()), !local || group.statesAgree());
  }

  /**
   * Checks the history. Also checks that each counter's final value is at least the number of
   * acknowledged increments and at most the number of sent increments.
   */
  HistoryValidationResult validate(
      List<ClientCallRecorder> clients, IntToLongFunction finalValue, boolean statesAgree) {
    long lost = 0;
    long duplicates = 0;
    for (int key = 0; key < options.keys(); key++) {
      long value = finalValue.applyAsLong(key);
      lost += Math.max(0, acknowledged.get(key) - value);
      duplicates += Math.max(0, value - sent.get(key));
    }
    List<String> skipped = options.runningGroup() == null ? List.of() : List.of("statesAgree");
    var state =
        new HistoryValidationResult(0, true, lost, duplicates, statesAgree, List.of(), skipped);
    return RunHistoryValidator.addLinearizability(state, options, clients);
  }
}
