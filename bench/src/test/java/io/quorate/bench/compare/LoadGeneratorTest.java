// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.error.Overloaded;
import io.quorate.bench.compare.BenchmarkRunConfig.CallerMode;
import io.quorate.bench.compare.BenchmarkRunConfig.Durability;
import io.quorate.bench.compare.BenchmarkRunConfig.Layout;
import java.time.Duration;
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

    load.stop(Duration.ZERO);
    byte[] finalState = machine.query(BenchmarkStateMachine.clientStats());
    if (succeeds) {
      response.complete(machine.apply(request.join()));
    } else {
      response.completeExceptionally(new Overloaded("the queue is full", Duration.ZERO));
    }
    load.drain();

    assertThat(RunHistoryValidator.validate(options, load.calls(), finalState, true))
        .matches(HistoryValidationResult::passed);
    assertThat(load.statistics().indeterminate()).isEqualTo(1);
  }

  @ParameterizedTest
  @EnumSource(CallerMode.class)
  void errorInCallerEndsTheRun(CallerMode callers) throws InterruptedException {
    Error error = new NoClassDefFoundError("com/example/Result");
    CompareOptions options = options(callers);
    WorkloadDriver failing =
        new CounterWorkloadDriver(options) {
          @Override
          public long onResult(int key, boolean read, byte[] result) {
            throw error;
          }
        };
    LoadGenerator load = start(options, failing);

    response.complete(new byte[0]);
    load.drain();

    assertThatThrownBy(load::check)
        .isInstanceOf(RunFailedException.class)
        .hasMessageContaining("NoClassDefFoundError: com/example/Result")
        .hasCause(error);
  }

  private static CompareOptions options(CallerMode callers) {
    var options = new CompareOptions.Builder("fake");
    options.clients = 1;
    options.keys = 1;
    options.mode =
        new BenchmarkRunConfig(Layout.LOCAL, Durability.FSYNC, "linearizable", callers, 0, 0, "");
    return options.build();
  }

  private LoadGenerator start(CompareOptions options, WorkloadDriver driver) {
    LoadGenerator load = new LoadGenerator(options, new HeldClient(), driver);
    load.startMeasuring();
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
}
