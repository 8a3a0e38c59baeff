// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.Bytes;
import io.quorate.samples.kv.KvResult;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RunHistoryValidatorTest {
  private static final int KEYS = 3;
  private static final int CLIENTS = 2;
  private final CompareOptions options;
  private final BenchmarkStateMachine machine = new BenchmarkStateMachine(KEYS, CLIENTS, 0);
  private final List<ClientCallRecorder> clients;
  private final long[] numbers = new long[CLIENTS];
  private long nanos;

  RunHistoryValidatorTest() {
    var builder = new CompareOptions.Builder("raft");
    builder.clients = CLIENTS;
    builder.payloadBytes = 16;
    builder.keys = KEYS;
    options = builder.build();
    clients =
        Stream.generate(() -> RunHistoryValidator.newRecorder(options)).limit(CLIENTS).toList();
    for (int i = 0; i < 20; i++) {
      write(i % CLIENTS, i % KEYS);
      read(i % CLIENTS, i % KEYS, 0);
    }
  }

  private long apply(int client, int key, long number) {
    return Bytes.getLong(machine.apply(BenchmarkStateMachine.command(client, key, number, 16)), 0);
  }

  private long value(int key) {
    return Bytes.getLong(machine.query(BenchmarkStateMachine.valueOf(key)), 0);
  }

  private void record(int client, int key, boolean read, long result) {
    clients.get(client).begin(key, read, ++nanos);
    clients.get(client).end(++nanos, result);
  }

  private void write(int client, int key) {
    record(client, key, false, apply(client, key, ++numbers[client]));
  }

  private void read(int client, int key, int error) {
    record(client, key, true, value(key) + error);
  }

  /** Runs one step of a history, on key 1. */
  private void step(int client, String action) {
    ClientCallRecorder calls = clients.get(client);
    switch (action) {
      case "write" -> write(client, 1);
      case "read" -> read(client, 1, 0);
      case "read-past" -> read(client, 1, -1);
      case "read-future" -> read(client, 1, 1);
      case "lost-write" -> record(client, 1, false, value(1) + 1);
      case "stale-write" -> record(client, 1, false, apply(client, 1, ++numbers[client]) - 1);
      case "send" -> calls.begin(1, false, ++nanos);
      case "apply" -> apply(client, 1, ++numbers[client]);
      case "apply-again" -> apply(client, 1, numbers[client]);
      case "drop" -> numbers[client]++;
      case "acknowledge" -> calls.end(++nanos, value(1));
      case "time-out", "refuse" -> calls.fail(++nanos, action.equals("refuse"));
      default -> throw new IllegalArgumentException(action);
    }
  }

  private HistoryValidationResult validate(boolean statesAgree) {
    return RunHistoryValidator.validate(
        options, clients, machine.query(BenchmarkStateMachine.clientStats()), statesAgree);
  }

  /** A digit selects the client of the steps that follow it. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # history                                            | lost | twice | linearizable | passes
          0 send time-out drop 1 send time-out apply 0 write   | 0    | 0     | true         | true
          0 send apply 1 send                                  | 0    | 0     | true         | true
          0 send 1 read 0 apply acknowledge                    | 0    | 0     | true         | true
          0 lost-write                                         | 1    | 0     | true         | false
          0 lost-write 1 read                                  | 1    | 0     | false        | false
          0 write apply-again                                  | 0    | 1     | true         | false
          0 apply-again lost-write                             | 1    | 1     | false        | false
          0 send refuse apply                                  | 0    | 0     | true         | false
          0 write 1 read-past                                  | 0    | 0     | false        | false
          1 read-future 0 write                                | 0    | 0     | false        | false
          0 write 1 stale-write                                | 0    | 0     | false        | false
          """)
  void judgesHistory(String history, long lost, long twice, boolean linearizable, boolean passes) {
    int client = 0;
    for (String word : history.split(" ")) {
      if (word.matches("\\d")) {
        client = Integer.parseInt(word);
      } else {
        step(client, word);
      }
    }
    HistoryValidationResult verdict = validate(true);

    assertThat(List.of(verdict.lost(), verdict.duplicates())).containsExactly(lost, twice);
    assertThat(verdict.linearizable()).isEqualTo(linearizable);
    assertThat(verdict.passed()).isEqualTo(passes);
    assertThat(verdict.problems().isEmpty()).isEqualTo(linearizable && !history.contains("refuse"));
  }

  @Test
  void correctHistoryPassesOnlyIfTheReplicasAgree() {
    assertThat(validate(true))
        .isEqualTo(new HistoryValidationResult(40, true, 0, 0, true, List.of()))
        .matches(HistoryValidationResult::passed);
    assertThat(validate(false)).matches(verdict -> !verdict.statesAgree() && !verdict.passed());
    assertThat(validate(false).problems()).containsExactly("the replicas have different states");
  }

  @Test
  void samplesLongHistoryButCountsAllWrites() {
    for (int i = 0; i < 180_000; i++) {
      write(0, i % KEYS);
    }
    assertThat(validate(true))
        .matches(HistoryValidationResult::passed)
        .extracting(HistoryValidationResult::checked)
        .satisfies(checked -> assertThat(checked).isBetween(60_000L, 150_000L));

    record(0, KEYS - 1, false, 1); // A lost write on a key outside the sample.
    assertThat(validate(true)).matches(verdict -> verdict.linearizable() && verdict.lost() == 1);

    read(1, 0, 0);
    read(1, 0, -1);
    assertThat(validate(true).linearizable()).isFalse();
  }

  @Test
  void keyValueDriverDetectsLostAndDuplicateIncrements() {
    KvWorkloadDriver driver = new KvWorkloadDriver(options);
    driver.command(0, 1, 1);
    driver.onResult(1, false, KvResult.encode(new KvResult.Sum(1, 1)));
    driver.command(0, 1, 2); // The outcome of this command is unknown.

    LongFunction<HistoryValidationResult> ending =
        value -> driver.validate(clients, key -> key == 1 ? value : 0, true);

    assertThat(driver.usedKeys()).containsExactly(driver.prefix() + 1);
    assertThat(ending.apply(0).lost()).isEqualTo(1);
    assertThat(ending.apply(1).passed()).isTrue();
    assertThat(ending.apply(2).passed()).isTrue();
    assertThat(ending.apply(3).duplicates()).isEqualTo(1);

    read(1, 1, -1);
    assertThat(ending.apply(1).linearizable()).isFalse();
  }

  /**
   * Each case gives the start time and log index of a second write. The first write runs from time
   * 10 to 20 and has index 5.
   */
  @ParameterizedTest
  @CsvSource({"21, 6, true", "15, 4, true", "21, 4, false", "15, 5, false"})
  void customDriverChecksLogOrderAgainstRealTime(long start, long index, boolean valid) {
    ClientCallRecorder first = new ClientCallRecorder(1, 10);
    first.begin(0, false, 10);
    first.end(20, 5);
    ClientCallRecorder second = new ClientCallRecorder(1, 10);
    second.begin(0, false, start);
    second.end(30, index);

    assertThat(CustomWorkloadDriver.validateHistory(List.of(first, second), true).passed())
        .isEqualTo(valid);
  }
}
