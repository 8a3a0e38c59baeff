// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.core.log.Bytes;
import io.quorate.samples.kv.KvResult;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RunHistoryValidatorTest {
  private static final int KEYS = 3;
  private static final int CLIENTS = 2;
  private static final CompareOptions OPTIONS =
      OptionsBuilder.of("raft")
          .clients(CLIENTS)
          .payloadBytes(16)
          .readPercent(50)
          .keys(KEYS)
          .options();

  private final BenchmarkStateMachine machine = new BenchmarkStateMachine(KEYS, CLIENTS, 0);
  private final List<LoadGenerator.Client> clients = new ArrayList<>();
  private final long[] numbers = new long[CLIENTS];
  private long nanos;

  RunHistoryValidatorTest() {
    LoadGenerator workload = new LoadGenerator(OPTIONS, null, null);
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(workload.new Client(i, new SplittableRandom(i)));
    }
    for (int i = 0; i < 20; i++) {
      write(i % CLIENTS, i % KEYS);
      read(i % CLIENTS, i % KEYS);
    }
  }

  private ClientCallRecorder calls(int client) {
    return clients.get(client).calls();
  }

  private long apply(int client, int key, long number) {
    byte[] command = BenchmarkStateMachine.command(client, key, number, 16);
    return Bytes.getLong(machine.apply(command, (ApplyContext) null), 0);
  }

  private long value(int key) {
    return Bytes.getLong(machine.query(BenchmarkStateMachine.valueOf(key)), 0);
  }

  private void write(int client, int key) {
    calls(client).begin(key, false, ++nanos);
    calls(client).end(++nanos, apply(client, key, ++numbers[client]));
  }

  private void read(int client, int key) {
    calls(client).begin(key, true, ++nanos);
    calls(client).end(++nanos, value(key));
  }

  private HistoryValidationResult validate() {
    return validate(true);
  }

  private HistoryValidationResult validate(boolean statesAgree) {
    return RunHistoryValidator.validate(
        OPTIONS, clients, machine.query(BenchmarkStateMachine.clientStats()), statesAgree);
  }

  @Test
  void acceptsCorrectHistory() {
    HistoryValidationResult verdict = validate();

    assertThat(verdict.problems()).isEmpty();
    assertThat(verdict).isEqualTo(new HistoryValidationResult(40, true, 0, 0, true, List.of()));
    assertThat(verdict.passed()).isTrue();
  }

  @Test
  void acceptsEitherOutcomeOfIndeterminateCall() {
    calls(0).begin(1, false, ++nanos);
    calls(0).fail(++nanos, false);
    numbers[0]++; // This command is sent but never applied.
    calls(1).begin(1, false, ++nanos);
    calls(1).fail(++nanos, false);
    var _ = apply(1, 1, ++numbers[1]);
    write(0, 1);
    calls(0).begin(2, false, ++nanos); // This write gets no response, but is applied.
    var _ = apply(0, 2, ++numbers[0]);
    calls(1).begin(2, false, ++nanos); // This write gets no response and is not applied.

    assertThat(validate().problems()).isEmpty();
    assertThat(validate().passed()).isTrue();
  }

  @Test
  void detectsLostWrite() {
    calls(0).begin(1, false, ++nanos);
    calls(0).end(++nanos, value(1) + 1); // This write is acknowledged but never applied.

    assertThat(validate().lost()).isEqualTo(1);
    assertThat(validate().linearizable()).as("no client has read the key yet").isTrue();
    assertThat(validate().passed()).isFalse();
  }

  @Test
  void observedLostWriteIsNotLinearizable() {
    calls(0).begin(1, false, ++nanos);
    calls(0).end(++nanos, value(1) + 1);
    read(1, 1);

    assertThat(validate().lost()).isEqualTo(1);
    assertThat(validate().linearizable()).isFalse();
    assertThat(validate().problems()).isNotEmpty();
    assertThat(validate().passed()).isFalse();
  }

  @Test
  void detectsDuplicateWrite() {
    write(0, 1);
    var _ = apply(0, 1, numbers[0]);

    assertThat(validate().duplicates()).isEqualTo(1);
    assertThat(validate().lost()).as("a duplicate does not count as a lost write").isZero();
    assertThat(validate().passed()).isFalse();
  }

  @Test
  void duplicateDoesNotHideLostWrite() {
    var _ = apply(0, 1, numbers[0]);
    calls(0).begin(1, false, ++nanos);
    calls(0).end(++nanos, value(1) + 1);

    assertThat(validate().duplicates()).isEqualTo(1);
    assertThat(validate().lost()).isEqualTo(1);
    assertThat(validate().passed()).isFalse();
  }

  @Test
  void detectsRejectedWriteThatWasApplied() {
    calls(0).begin(1, false, ++nanos);
    calls(0).fail(++nanos, true);
    var _ = apply(0, 1, ++numbers[0]);

    assertThat(validate().problems()).anyMatch(problem -> problem.contains("client 0"));
    assertThat(validate().passed()).isFalse();
  }

  @Test
  void detectsStaleRead() {
    write(0, 1);
    calls(1).begin(1, true, ++nanos);
    calls(1).end(++nanos, value(1) - 1);

    assertThat(validate().linearizable()).isFalse();
    assertThat(validate().lost()).isZero();
    assertThat(validate().passed()).isFalse();
  }

  @Test
  void detectsReadOfFutureValue() {
    calls(1).begin(1, true, ++nanos);
    calls(1).end(++nanos, value(1) + 1);
    write(0, 1);

    assertThat(validate().linearizable()).isFalse();
    assertThat(validate().passed()).isFalse();
  }

  @Test
  void detectsWritesWithSameResult() {
    write(0, 1);
    calls(1).begin(1, false, ++nanos);
    calls(1).end(++nanos, apply(1, 1, ++numbers[1]) - 1);

    assertThat(validate().linearizable()).isFalse();
    assertThat(validate().passed()).isFalse();
  }

  @Test
  void overlappingCallsMayTakeEffectInEitherOrder() {
    long before = value(1);
    calls(0).begin(1, false, ++nanos);
    calls(1).begin(1, true, ++nanos);
    calls(1).end(++nanos, before);
    calls(0).end(++nanos, apply(0, 1, ++numbers[0]));

    assertThat(validate().passed()).isTrue();
  }

  @Test
  void detectsDivergedReplicas() {
    assertThat(validate(false).statesAgree()).isFalse();
    assertThat(validate(false).problems()).containsExactly("the replicas have different states");
    assertThat(validate(false).passed()).isFalse();
  }

  @Test
  void samplesLongHistoryButCountsAllWrites() {
    for (int i = 0; i < 180_000; i++) {
      write(0, i % KEYS);
    }
    assertThat(validate().passed()).isTrue();
    assertThat(validate().checked()).isBetween(60_000L, 150_000L);

    calls(0).begin(KEYS - 1, false, ++nanos);
    calls(0).end(++nanos, 1); // A lost write on a key outside the sample.

    assertThat(validate().linearizable()).isTrue();
    assertThat(validate().lost()).isEqualTo(1);

    read(1, 0);
    calls(1).begin(0, true, ++nanos);
    calls(1).end(++nanos, value(0) - 1);

    assertThat(validate().linearizable()).isFalse();
  }

  @Test
  void keyValueDriverDetectsLostAndDuplicateIncrements() {
    KvWorkloadDriver driver = new KvWorkloadDriver(OPTIONS);
    driver.command(0, 1, 1);
    driver.onResult(1, false, KvResult.encode(new KvResult.Sum(1, 1)));
    driver.command(0, 1, 2); // The outcome of this command is unknown.

    assertThat(driver.usedKeys()).containsExactly(driver.prefix() + 1);
    assertThat(driver.validateHistory(clients, key -> 0).lost()).isEqualTo(1);
    assertThat(driver.validateHistory(clients, key -> key == 1 ? 1 : 0).passed()).isTrue();
    assertThat(driver.validateHistory(clients, key -> key == 1 ? 2 : 0).passed()).isTrue();
    assertThat(driver.validateHistory(clients, key -> key == 1 ? 3 : 0).duplicates()).isEqualTo(1);

    calls(1).begin(1, true, ++nanos);
    calls(1).end(++nanos, value(1) - 1);
    assertThat(driver.validateHistory(clients, key -> key == 1 ? 1 : 0).linearizable()).isFalse();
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
