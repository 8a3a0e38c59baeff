// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.core.log.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Generates the usual requests for etcd, and checks the version of each key as its counter. */
final class EtcdWorkloadDriver extends CounterWorkloadDriver {
  private final IncrementTally tally;

  EtcdWorkloadDriver(CompareOptions options) {
    super(options);
    tally = new IncrementTally(options);
  }

  @Override
  public byte[] command(int client, int key, long number) {
    tally.onSent(key);
    return super.command(client, key, number);
  }

  @Override
  public long onResult(int key, boolean read, byte[] result) {
    if (!read) {
      tally.onAcknowledged(key);
    }
    return super.onResult(key, read, result);
  }

  @Override
  public HistoryValidationResult verify(
      List<LoadGenerator.Client> clients, ClusterUnderTest group) {
    group.awaitLeader();
    List<CompletableFuture<byte[]>> reads =
        IntStream.range(0, options.keys())
            .mapToObj(key -> group.target().readLinearizable(query(0, key)))
            .toList();
    return tally.validate(
        clients, key -> Bytes.getLong(reads.get(key).join(), 0), group.statesAgree(), List.of());
  }
}
