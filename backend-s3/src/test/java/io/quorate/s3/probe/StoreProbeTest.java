// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.StubObjectStore;
import io.quorate.s3.folder.DirectoryObjectStore;
import io.quorate.s3.probe.FaultyObjectStore.Defect;
import io.quorate.s3.probe.ProbeReport.CheckResult;
import io.quorate.s3.probe.ProbeReport.CheckStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
@Tag("full")
public final class StoreProbeTest {
  private static final ProbeOptions SHORT =
      new ProbeOptions(
          8, 10, Duration.ofSeconds(20), Duration.ofSeconds(1), Duration.ofSeconds(30));

  @TempDir Path tempDir;

  private static ProbeReport probe(FaultyObjectStore store) {
    return StoreProbe.run(store, "probe/", SHORT);
  }

  @ParameterizedTest
  @EnumSource(names = {"NONE", "SOME_ANSWERS_ARE_UNCLEAR", "PER_KEY_RATE_LIMIT"})
  void correctStorePassesAndIsCleanedUp(Defect harmless) {
    FaultyObjectStore store = new FaultyObjectStore(harmless);
    ProbeReport report = probe(store);

    assertThat(report.results())
        .extracting(CheckResult::requirement)
        .containsExactly(StoreRequirement.values());
    assertThat(report.results()).extracting(CheckResult::verdict).containsOnly(CheckStatus.KEPT);
    assertThat(report.passed()).isTrue();
    assertThat(report.failed()).isFalse();
    assertThat(report.rejectionReason("orders")).isEmpty();
    assertThat(report.undeletedKeys()).isEmpty();
    assertThat(store.keys()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "CREATE_IS_CHECK_THEN_ACT, ATOMIC_CREATE, more than one write succeeded",
    "REPLACE_IS_CHECK_THEN_ACT, ATOMIC_REPLACE, more than one write succeeded",
    "CREATE_IGNORES_ITS_CONDITION, CREATE_ONLY, 'already exists, but got: stored'",
    "REPLACE_IGNORES_ITS_CONDITION, COMPARE_AND_SET, 'wrong ETag, but got: stored'",
    "READS_ARE_STALE, READ_AFTER_WRITE, an object",
    "ABSENCE_IS_REMEMBERED, READ_AFTER_WRITE, object after writing it: absent",
    "DELETIONS_ARE_SEEN_LATE, READ_AFTER_WRITE, 'deleted object, but got: found'",
    "READS_ARE_TORN, WHOLE_READS, neither the old nor the new object",
    "ETAGS_ARE_OF_THE_LENGTH, ETAGS, ETag",
    "READS_IGNORE_THEIR_CONDITION, CONDITIONAL_READ, expected 304",
  })
  void reportsViolatedRequirement(Defect flaw, StoreRequirement requirement, String seen) {
    ProbeReport report = probe(new FaultyObjectStore(flaw));

    assertThat(report.passed()).isFalse();
    assertThat(report.failed()).isTrue();
    CheckResult line =
        report.results().stream()
            .filter(l -> l.requirement() == requirement)
            .findAny()
            .orElseThrow();
    assertThat(line.verdict()).isEqualTo(CheckStatus.BROKEN);
    assertThat(line.detail()).contains(seen);
    assertThat(report.rejectionReason("orders in eu-central-1").orElseThrow())
        .startsWith("orders in eu-central-1 is unsafe and could lose acknowledged commands")
        .contains(requirement.description())
        .contains(seen)
        .endsWith("Use an object store that supports atomic conditional writes");
  }

  /**
   * These defective stores handle sequential requests correctly, so only concurrent requests reveal
   * the defect.
   */
  @ParameterizedTest
  @EnumSource(names = {"CREATE_IS_CHECK_THEN_ACT", "REPLACE_IS_CHECK_THEN_ACT"})
  void onlyRacesDetectCheckThenAct(Defect flaw) {
    FaultyObjectStore store = new FaultyObjectStore(flaw);

    assertThat(probe(store).results())
        .filteredOn(CheckResult::verdict, CheckStatus.BROKEN)
        .extracting(CheckResult::requirement)
        .singleElement()
        .isIn(StoreRequirement.ATOMIC_CREATE, StoreRequirement.ATOMIC_REPLACE);
    assertThat(store.keys()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "CONDITIONS_ARE_REFUSED, 501 NotImplemented",
    "EVERYTHING_IS_FORBIDDEN, access denied for s3:GetObject",
    "NOTHING_IS_ANSWERED, request timed out",
  })
  void inaccessibleStoreIsInconclusive(Defect flaw, String seen) {
    ProbeReport report = probe(new FaultyObjectStore(flaw));

    assertThat(report.passed()).isFalse();
    assertThat(report.failed()).isFalse();
    assertThat(report.rejectionReason("orders").orElseThrow())
        .startsWith("orders could not be probed: ")
        .containsOnlyOnce(seen);
  }

  @Test
  void listingIsOptional() {
    ProbeReport report = probe(new FaultyObjectStore(Defect.LISTS_ARE_EMPTY));
    assertThat(report.passed()).isTrue();
    assertThat(report.results())
        .anySatisfy(line -> {
          assertThat(line.requirement()).isEqualTo(StoreRequirement.LIST);
          assertThat(line.verdict()).isEqualTo(CheckStatus.BROKEN);
        });
  }

  /** The errors are periodic, so they hit other requests in each run. */
  @Test
  public void oneFailedWriteDoesNotRestartTheLongestCheck() {
    FaultyObjectStore store = new FaultyObjectStore(Defect.SOME_ANSWERS_ARE_UNCLEAR);
    int inconclusive = 0;
    for (int run = 0; run < 100; run++) {
      var client = new ProbeClient(store, run + "/", SHORT, System::nanoTime);
      Throwable failure = catchThrowable(new SequentialRequestChecks(client)::checkReadAfterWrite);
      assertThat(failure instanceof ProbeClient.CheckFailedException).as("a violation").isFalse();
      inconclusive += failure == null ? 0 : 1;
    }
    assertThat(inconclusive).as("inconclusive runs").isLessThan(25);
  }

  /** The other keys would be read so late that a lagging store could pass. */
  @Test
  public void timedOutWriteRestartsTheLongestCheck() {
    FaultyObjectStore store = new FaultyObjectStore(Defect.NONE);
    AtomicLong clock = new AtomicLong();
    StubObjectStore hangsOnce =
        (request, timeoutNanos, listener) -> {
          if (request.mutates() && clock.compareAndSet(0, timeoutNanos)) {
            listener.onDone(new ObjectResult.Unclear("timed out"));
          } else {
            store.submit(request, timeoutNanos, listener);
          }
        };
    var client = new ProbeClient(hangsOnce, "probe/", SHORT, clock::get);
    assertThat(catchThrowable(new SequentialRequestChecks(client)::checkReadAfterWrite))
        .as("the result after a timeout")
        .isInstanceOf(ProbeClient.InconclusiveException.class);
  }

  @Test
  void reportsUndeletedKeys() {
    ProbeReport report = probe(new FaultyObjectStore(Defect.DELETIONS_ARE_FORBIDDEN));
    assertThat(report.rejectionReason("orders").orElseThrow())
        .contains("access denied for s3:DeleteObject");
    assertThat(report.undeletedKeys()).isNotEmpty().allMatch(key -> key.startsWith("probe/"));
  }

  @ParameterizedTest
  @CsvSource({"NONE, ''", "NOTHING_IS_ANSWERED, '; last error: request timed out'"})
  void reportsTimeoutAndCleansUp(Defect flaw, String cause) {
    FaultyObjectStore store = new FaultyObjectStore(flaw);
    List<StoreRequirement> begun = new ArrayList<>();
    ProbeOptions noTime =
        new ProbeOptions(8, 10, Duration.ofSeconds(20), Duration.ofSeconds(1), Duration.ZERO);
    ProbeReport report = StoreProbe.run(store, "probe/", noTime, begun::add);

    assertThat(begun).containsExactly(StoreRequirement.READ_AFTER_WRITE);
    assertThat(report.failed()).isFalse();
    assertThat(report.rejectionReason("orders"))
        .contains("orders could not be probed: the store check timed out" + cause);
    assertThat(store.keys()).isEmpty();
  }

  @Test
  void directoryStorePasses() throws IOException {
    try (DirectoryObjectStore store = DirectoryObjectStore.open(tempDir)) {
      ProbeReport report = StoreProbe.run(store, "probe/", ProbeOptions.QUICK);
      assertThat(report.rejectionReason("the directory")).isEmpty();
      try (Stream<Path> objects = Files.list(tempDir.resolve("objects"))) {
        assertThat(objects).isEmpty();
      }
    }
  }

  /** Probes a store on which every request takes the given amount of virtual time. */
  private static ProbeReport probeWithLatency(Defect defect, Duration latency) {
    AtomicLong clock = new AtomicLong();
    ObjectStore store = new FaultyObjectStore(defect);
    StubObjectStore slow =
        (request, timeoutNanos, listener) -> {
          clock.addAndGet(latency.toNanos());
          store.submit(request, timeoutNanos, listener);
        };
    return StoreProbe.run(slow, "probe/", SHORT, requirement -> {}, clock::get);
  }

  @Test
  void slowStorePasses() {
    assertThat(probeWithLatency(Defect.NONE, Duration.ofMillis(800)).rejectionReason("orders"))
        .isEmpty();
  }

  @Test
  void unresponsiveStoreReachesTimeLimit() {
    ProbeReport report = probeWithLatency(Defect.NOTHING_IS_ANSWERED, SHORT.attemptTimeout());

    assertThat(report.rejectionReason("orders").orElseThrow())
        .contains("the store check timed out");
  }

  @Test
  void checksRunInParallel() {
    ObjectStore store = new FaultyObjectStore(Defect.NONE);
    Set<Thread> writers = ConcurrentHashMap.newKeySet();
    var allHaveWritten =
        new CompletableFuture<Boolean>().completeOnTimeout(false, 30, TimeUnit.SECONDS);
    StubObjectStore waiting =
        (request, timeoutNanos, listener) -> {
          if (!request.mutates() || request.key().endsWith("/present")) {
            store.submit(request, timeoutNanos, listener);
            return;
          }
          var _ = allHaveWritten.thenRun(() -> store.submit(request, timeoutNanos, listener));
          writers.add(Thread.currentThread());
          if (writers.size() == StoreRequirement.values().length) {
            allHaveWritten.complete(true);
          }
        };

    assertThat(StoreProbe.run(waiting, "probe/", SHORT).passed()).isTrue();
    assertThat(allHaveWritten).isCompletedWithValue(true);
  }

  /** A delay between a write and its read would hide a store whose reads lag behind. */
  @Test
  void readsDoNotWaitForARace() {
    ObjectStore store = new FaultyObjectStore(Defect.NONE);
    var racing = new CompletableFuture<Boolean>();
    var readBack = new CompletableFuture<Boolean>().completeOnTimeout(false, 20, TimeUnit.SECONDS);
    StubObjectStore slowRaces =
        (request, timeoutNanos, listener) -> {
          if (request.key().contains("/race-")) {
            racing.complete(true);
            readBack.join();
          }
          if (!request.key().contains("/read-")) {
            store.submit(request, timeoutNanos, listener);
            return;
          }
          var _ = racing.thenRun(() -> store.submit(request, timeoutNanos, listener));
          if (request instanceof ObjectRequest.Delete) {
            readBack.complete(true);
          }
        };

    assertThat(StoreProbe.run(slowRaces, "probe/", SHORT).passed()).isTrue();
    assertThat(readBack.join()).as("read back during a race").isTrue();
  }

  @Test
  void laterErrorDoesNotHideAViolation() {
    ObjectStore store = new FaultyObjectStore(Defect.NONE);
    AtomicInteger racers = new AtomicInteger();
    StubObjectStore rarelyUnsafe =
        (request, timeoutNanos, listener) -> {
          switch (request.key().contains("race-create") ? racers.incrementAndGet() : 0) {
            case 2 -> listener.onDone(new ObjectResult.Stored("second winner"));
            case 30 -> listener.onDone(new ObjectResult.Unclear("500 InternalError"));
            case 50 -> listener.onDone(new ObjectResult.Throttled());
            default -> store.submit(request, timeoutNanos, listener);
          }
        };

    assertThat(StoreProbe.run(rarelyUnsafe, "probe/", SHORT).failed()).isTrue();
  }
}
