// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.error.Overloaded;
import io.quorate.bench.compare.BenchmarkRunConfig.CallerMode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs one caller, whose first write completes when the test decides. */
final class LoadGeneratorTest {
  private final BenchmarkStateMachine machine = new BenchmarkStateMachine(1, 1, 0);
  private final CompletableFuture<byte[]> request = new CompletableFuture<>();
  private final CompletableFuture<byte[]> response = new CompletableFuture<>();

  @ParameterizedTest
  @CsvSource({"CALLBACK, true", "BLOCKING, true", "CALLBACK, false", "BLOCKING, false"})
  void callThatOutlastsTheStopHasAnUnknownOutcome(CallerMode callers, boolean succeeds)
      throws InterruptedException {
    CompareOptions options = options(callers);
    LoadGenerator load = start(options, new CounterWorkloadDriver(options));
    ThroughputTimeline timeline = load.timeline();

    load.stop(Duration.ZERO);
    byte[] finalState = machine.query(BenchmarkStateMachine.clientStats());
    if (succeeds) {
      response.complete(machine.apply(request.join()));
    } else {
      response.completeExceptionally(new Overloaded("the queue is full", Duration.ZERO));
    }
    load.drain();

    assertThat(RunHistoryValidator.validate(options, load.clients(), finalState, true))
        .matches(HistoryValidationResult::passed);
    assertThat(load.statistics(1, timeline).indeterminate()).isEqualTo(1);
  }

  @ParameterizedTest
  @EnumSource(CallerMode.class)
  void errorInCallerEndsTheRun(CallerMode callers) throws InterruptedException {
    Error error = new NoClassDefFoundError("com/example/Result");
    LoadGenerator load = start(options(callers), new FailingDriver(error));

    response.complete(new byte[0]);
    load.drain();

    assertThatThrownBy(load::check)
        .isInstanceOf(RunFailedException.class)
        .hasMessageContaining("NoClassDefFoundError: com/example/Result")
        .hasCause(error);
  }

  private static CompareOptions options(CallerMode callers) {
    return OptionsBuilder.of("fake").clients(1).keys(1).callers(callers).options();
  }

  private LoadGenerator start(CompareOptions options, WorkloadDriver driver) {
    LoadGenerator load = new LoadGenerator(options, new HeldClient(), driver);
    load.open();
    load.setMeasuring(true);
    load.resume();
    request.join();
    return load;
  }

  private final class HeldClient implements LoadClient {
    @Override
    public CompletableFuture<byte[]> write(int client, byte[] command) {
      request.complete(command);
      return response;
    }

    @Override
    public CompletableFuture<byte[]> readLinearizable(byte[] query) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }

  private record FailingDriver(Error error) implements WorkloadDriver {
    @Override
    public byte[] command(int client, int key, long number) {
      return new byte[0];
    }

    @Override
    public byte[] query(int client, int key) {
      return new byte[0];
    }

    @Override
    public long onResult(int key, boolean read, byte[] result) {
      throw error;
    }

    @Override
    public HistoryValidationResult verify(
        List<LoadGenerator.Client> clients, ClusterUnderTest group) {
      throw new UnsupportedOperationException();
    }
  }
}
