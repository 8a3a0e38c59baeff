// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import static io.quorate.sim.contract.Await.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class FaultInjectionTest extends ServerTestBase {

  private record Outcome(ObjectResult result, boolean executed) {}

  /** Starts a server with the given faults, and creates objects on it. */
  private List<Outcome> create(String faults, int count) throws IOException {
    startWithFaults(faults);
    List<Outcome> outcomes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ObjectResult result = call(store(), new ObjectRequest.Create("slot-" + i, new byte[] {1}));
      outcomes.add(new Outcome(result, endpoint.objectKeys().contains("orders/slot-" + i)));
    }
    return outcomes;
  }

  @Test
  void throttledIsNotExecuted() throws IOException {
    assertThat(create("throttled=0.5", 20))
        .contains(new Outcome(new ObjectResult.Throttled(), false))
        .allMatch(each -> each.executed == (each.result instanceof ObjectResult.Stored));
  }

  @Test
  void conflictIsNotExecuted() throws IOException {
    assertThat(create("conflicts=1", 5))
        .containsOnly(new Outcome(new ObjectResult.Conflict(), false));
  }

  @Test
  void internalErrorMayOrMayNotExecute() throws IOException {
    assertThat(create("errors=0.7,seed=5", 30))
        .filteredOn(each -> each.result instanceof ObjectResult.Unclear)
        .extracting(Outcome::executed)
        .contains(true, false);
  }

  @Test
  void requestWithLostResponseIsExecuted() throws IOException {
    assertThat(create("lost=0.5,seed=2", 20))
        .anyMatch(each -> each.result instanceof ObjectResult.Unclear)
        .allMatch(Outcome::executed);
  }

  @Test
  void aLateWriteIsExecutedAfterItsConnectionWasCut() throws IOException {
    assertThat(create("late=1,late-max-ms=400", 1).getFirst().result)
        .isInstanceOf(ObjectResult.Unclear.class);

    Await.until("the write is executed", () -> endpoint.objectKeys().contains("orders/slot-0"));
  }

  @Test
  void faultsCanBeChangedAtRuntime() throws IOException {
    start(S3Endpoint.Options.DEFAULT);
    endpoint.setFaults(FaultConfig.parse("throttled=1"));
    assertThat(call(store(), new ObjectRequest.Create("slot", new byte[] {1})))
        .isInstanceOf(ObjectResult.Throttled.class);

    endpoint.setFaults(FaultConfig.NONE);
    assertThat(call(store(), new ObjectRequest.Get("slot", null)))
        .isEqualTo(new ObjectResult.Absent());
  }

  @Test
  void sameSeedProducesSameFaults() throws IOException {
    String faults = "errors=0.2,throttled=0.2,lost=0.2,conflicts=0.2,seed=9";
    List<String> first = outcomes(faults);
    assertThat(outcomes(faults)).isEqualTo(first);
    assertThat(outcomes(faults.replace("seed=9", "seed=10"))).isNotEqualTo(first);
  }

  private List<String> outcomes(String faults) throws IOException {
    return create(faults, 12).stream().map(each -> each.result.getClass().getSimpleName()).toList();
  }

  @Test
  void parsesFaultSpec() {
    assertThat(FaultConfig.parse("")).isEqualTo(FaultConfig.NONE);
    assertThat(FaultConfig.parse("errors=0.1, lost=0.2,seed=7"))
        .isEqualTo(new FaultConfig(7, 0, 0, 0.1, 0.2, 0, 1000, 0));
  }

  @ParameterizedTest
  @ValueSource(strings = {"errors", "errors=often", "mistakes=0.1", "errors=0.1 lost=0.2"})
  void rejectsInvalidFaultSpec(String text) {
    assertThatThrownBy(() -> FaultConfig.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(text)
        .hasMessageContaining("slow-lists");
  }

  @ParameterizedTest
  @ValueSource(strings = {"errors=1.1", "errors=-0.1", "errors=0.6,lost=0.6"})
  void rejectsInvalidProbabilities(String text) {
    assertThatThrownBy(() -> FaultConfig.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("between 0 and 1");
  }

  /** Checks the median and p99 of the latency model. */
  @ParameterizedTest
  @CsvSource({"STANDARD, true, 30, 160", "STANDARD, false, 20, 120", "EXPRESS, true, 5, 14"})
  void latencyFollowsTheModel(LatencyModel latency, boolean write, double medianMs, double p99Ms) {
    SplittableRandom random = new SplittableRandom(1);
    double[] sample =
        random
            .doubles(20_000)
            .map(_ -> latency.sampleNanos(write, random) / 1e6)
            .sorted()
            .toArray();
    assertThat(sample[10_000]).isBetween(medianMs * 0.95, medianMs * 1.05);
    assertThat(sample[19_800]).isBetween(p99Ms * 0.9, p99Ms * 1.1);
  }

  @Test
  void requestsAreDelayedByLatencyModel() throws IOException {
    start(S3Endpoint.Options.DEFAULT.withLatency(LatencyModel.STANDARD));
    call(store(), new ObjectRequest.Put("first", new byte[1]));
    long start = System.nanoTime();
    for (int i = 0; i < 10; i++) {
      call(store(), new ObjectRequest.Put("slot-" + i, new byte[1]));
    }
    // Ten requests of about 30 ms each should take well over 100 ms.
    assertThat(System.nanoTime() - start).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(100));
  }
}
