// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import static io.quorate.sim.contract.Await.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.aws.AwsObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
final class FaultInjectionTest {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Creates objects under the given faults, then records which of them exist. */
  private static List<ObjectResult> createAndCheck(String faults, int count, List<Boolean> existing)
      throws IOException {
    List<ObjectResult> results = new ArrayList<>();
    try (S3Endpoint endpoint =
            S3Endpoint.start(S3Endpoint.Options.DEFAULT.withFaults(FaultConfig.parse(faults)));
        AwsObjectStore store = AwsObjectStore.open(EmbeddedS3Harness.access(endpoint))) {
      for (int i = 0; i < count; i++) {
        results.add(call(store, new ObjectRequest.Create("slot-" + i, new byte[] {1})));
      }
      for (int i = 0; i < count; i++) {
        existing.add(exists(store, "slot-" + i));
      }
    }
    return results;
  }

  /** Returns true if the object exists, retrying until a read succeeds. */
  private static boolean exists(AwsObjectStore store, String key) {
    while (true) {
      ObjectResult result = call(store, new ObjectRequest.Get(key, null));
      if (result instanceof ObjectResult.Found) {
        return true;
      }
      if (result instanceof ObjectResult.Absent) {
        return false;
      }
    }
  }

  @Test
  void throttledIsNotExecuted() throws IOException {
    List<Boolean> existing = new ArrayList<>();
    List<ObjectResult> results = createAndCheck("throttled=0.5", 20, existing);
    assertThat(results).contains(new ObjectResult.Throttled());
    for (int i = 0; i < results.size(); i++) {
      assertThat(existing.get(i)).isEqualTo(results.get(i) instanceof ObjectResult.Stored);
    }
  }

  @Test
  void conflictIsNotExecuted() throws IOException {
    List<Boolean> existing = new ArrayList<>();
    List<ObjectResult> results = createAndCheck("conflicts=1", 5, existing);
    assertThat(results).containsOnly(new ObjectResult.Conflict());
    assertThat(existing).containsOnly(false);
  }

  @Test
  void internalErrorMayOrMayNotExecute() throws IOException {
    List<Boolean> existing = new ArrayList<>();
    List<ObjectResult> results = createAndCheck("errors=0.7,seed=5", 30, existing);
    List<Boolean> unclear = new ArrayList<>();
    for (int i = 0; i < results.size(); i++) {
      if (results.get(i) instanceof ObjectResult.Unclear) {
        unclear.add(existing.get(i));
      }
    }
    assertThat(unclear).contains(true, false);
  }

  @Test
  void requestWithLostResponseIsExecuted() throws IOException {
    List<Boolean> existing = new ArrayList<>();
    List<ObjectResult> results = createAndCheck("lost=0.5,seed=2", 20, existing);
    assertThat(results).hasAtLeastOneElementOfType(ObjectResult.Unclear.class);
    assertThat(existing).containsOnly(true);
  }

  @Test
  void aLateWriteIsExecutedAfterItsConnectionWasCut() throws IOException {
    FaultConfig faults = FaultConfig.parse("late=1,late-max-ms=400");
    try (S3Endpoint endpoint = S3Endpoint.start(S3Endpoint.Options.DEFAULT.withFaults(faults));
        AwsObjectStore store = AwsObjectStore.open(EmbeddedS3Harness.access(endpoint))) {
      ObjectResult result = call(store, new ObjectRequest.Create("slot", new byte[] {1}));
      assertThat(result).isInstanceOf(ObjectResult.Unclear.class);
      long start = System.nanoTime();
      while (endpoint.objectKeys().isEmpty()) {
        assertThat(System.nanoTime() - start).isLessThan(TIMEOUT_NANOS);
        LockSupport.parkNanos(1_000_000);
      }
      assertThat(endpoint.objectKeys()).containsExactly("orders/slot");
    }
  }

  @Test
  void faultsCanBeChangedAtRuntime() throws IOException {
    try (S3Endpoint endpoint = S3Endpoint.start(S3Endpoint.Options.DEFAULT);
        AwsObjectStore store = AwsObjectStore.open(EmbeddedS3Harness.access(endpoint))) {
      endpoint.setFaults(FaultConfig.parse("throttled=1"));
      assertThat(call(store, new ObjectRequest.Create("slot", new byte[] {1})))
          .isInstanceOf(ObjectResult.Throttled.class);

      endpoint.setFaults(FaultConfig.NONE);
      assertThat(exists(store, "slot")).isFalse();
    }
  }

  @Test
  void sameSeedProducesSameFaults() throws IOException {
    String faults = "errors=0.2,throttled=0.2,lost=0.2,conflicts=0.2,seed=9";
    List<String> first = outcomes(faults);
    assertThat(outcomes(faults)).isEqualTo(first);
    assertThat(outcomes(faults.replace("seed=9", "seed=10"))).isNotEqualTo(first);
  }

  private static List<String> outcomes(String faults) throws IOException {
    List<String> names = new ArrayList<>();
    for (ObjectResult result : createAndCheck(faults, 12, new ArrayList<>())) {
      names.add(result.getClass().getSimpleName());
    }
    return names;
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
    try (S3Endpoint endpoint =
            S3Endpoint.start(S3Endpoint.Options.DEFAULT.withLatency(LatencyModel.STANDARD));
        AwsObjectStore store = AwsObjectStore.open(EmbeddedS3Harness.access(endpoint))) {
      call(store, new ObjectRequest.Put("first", new byte[1]));
      long start = System.nanoTime();
      for (int i = 0; i < 10; i++) {
        call(store, new ObjectRequest.Put("slot-" + i, new byte[1]));
      }
      // Ten requests of about 30 ms each should take well over 100 ms.
      assertThat(System.nanoTime() - start).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(100));
    }
  }
}
