// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.core.log.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * Generates requests for a user-supplied state machine. The driver cannot interpret the results, so
 * it records the log index of each write instead. It then checks that the log order is consistent
 * with the real-time order of the writes.
 */
final class CustomWorkloadDriver implements WorkloadDriver {
  private record Write(long index, long startNanos, long endNanos) {}

  private final List<Supplier<byte[]>> commands = new ArrayList<>();
  private final List<Supplier<byte[]>> queries = new ArrayList<>();

  CustomWorkloadDriver(CustomWorkloadSpec machine, CompareOptions options) {
    SplittableRandom random = new SplittableRandom(options.seed());
    for (int client = 0; client < options.clients(); client++) {
      commands.add(machine.commands(random.split()));
      if (options.readPercent() > 0) {
        queries.add(machine.queries(random.split()));
      }
    }
  }

  @Override
  public byte[] command(int client, int key, long number) {
    return commands.get(client).get();
  }

  @Override
  public byte[] query(int client, int key) {
    return queries.get(client).get();
  }

  @Override
  public long onResult(int key, boolean read, byte[] result) {
    return read ? 0 : Bytes.getLong(result, 0);
  }

  @Override
  public HistoryValidationResult verify(List<ClientCallRecorder> clients, ClusterUnderTest group) {
    return validateHistory(clients, group.statesAgree());
  }

  static HistoryValidationResult validateHistory(
      List<ClientCallRecorder> logs, boolean statesAgree) {
    List<Write> writes = new ArrayList<>();
    for (ClientCallRecorder log : logs) {
      for (int call = 0; call < log.size(); call++) {
        if (!log.isRead(call) && log.outcome(call) == ClientCallRecorder.CallOutcome.ANSWERED) {
          writes.add(new Write(log.value(call), log.startNanos(call), log.endNanos(call)));
        }
      }
    }
    writes.sort(Comparator.comparingLong(Write::index));
    Optional<String> violation = orderViolation(writes);
    return new HistoryValidationResult(
        writes.size(),
        violation.isEmpty(),
        0,
        0,
        statesAgree,
        violation.stream().toList(),
        List.of("lost", "duplicates"));
  }

  private static Optional<String> orderViolation(List<Write> inLogOrder) {
    long previousIndex = -1;
    long latestStart = Long.MIN_VALUE;
    for (Write write : inLogOrder) {
      if (write.index == previousIndex) {
        return Optional.of("two writes were acknowledged with the same log index " + write.index);
      }
      if (write.endNanos < latestStart) {
        return Optional.of(
            "real-time order violated: the write at index "
                + write.index
                + " completed before a write with a lower index started");
      }
      previousIndex = write.index;
      latestStart = Math.max(latestStart, write.startNanos);
    }
    return Optional.empty();
  }
}
