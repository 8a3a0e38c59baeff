// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.probe;

import static io.quorate.sim.contract.Await.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.StubObjectStore;
import io.quorate.s3.probe.FaultyObjectStore.Defect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a store is probed and which errors are reported at startup. */
@Timeout(60)
final class ValidatingObjectStoreTest {
  private static final String ROOT = "orders/root";
  private static final ObjectRequest CREATE_ROOT = new ObjectRequest.Create(ROOT, new byte[] {1});
  private static final ProbeOptions SHORT =
      new ProbeOptions(4, 10, Duration.ofSeconds(9), Duration.ofSeconds(1), Duration.ofSeconds(30));

  private volatile FaultyObjectStore current = new FaultyObjectStore(Defect.NOTHING_IS_ANSWERED);

  private static ValidatingObjectStore probing(ObjectStore store) {
    return new ValidatingObjectStore(
        store,
        "the bucket orders",
        ROOT,
        "orders/probe/",
        SHORT,
        Optional::empty,
        Thread::startVirtualThread);
  }

  @Test
  void skipsProbeIfGroupExists() {
    FaultyObjectStore store = new FaultyObjectStore(Defect.CREATE_IS_CHECK_THEN_ACT);
    call(store, new ObjectRequest.Put(ROOT, new byte[] {7}));
    ValidatingObjectStore probing = probing(store);

    assertThat(probing.checkAtStartup()).isEmpty();
    assertThat(call(probing, CREATE_ROOT)).isEqualTo(new ObjectResult.PreconditionFailed());
  }

  @Test
  void createsGroupAfterSuccessfulProbe() {
    FaultyObjectStore store = new FaultyObjectStore(Defect.NONE);
    ValidatingObjectStore probing = probing(store);

    assertThat(probing.checkAtStartup()).isEmpty();
    assertThat(call(probing, CREATE_ROOT)).isInstanceOf(ObjectResult.Stored.class);
    assertThat(store.keys()).containsExactly(ROOT);
  }

  @ParameterizedTest
  @CsvSource({
    "CREATE_IS_CHECK_THEN_ACT, the bucket orders is unsafe and could lose acknowledged commands",
    "CONDITIONS_ARE_REFUSED, the bucket orders could not be probed: 501 NotImplemented",
    "EVERYTHING_IS_FORBIDDEN, access denied for s3:GetObject",
  })
  void reportsPermanentErrorsImmediately(Defect flaw, String message) {
    ValidatingObjectStore probing = probing(new FaultyObjectStore(flaw));

    assertThat(probing.checkAtStartup().orElseThrow()).startsWith(message);
    assertThat(probing.isUnsafe()).isEqualTo(message.contains("unsafe"));
  }

  @Test
  void reportsARefusalThatFollowsTimeouts() {
    AtomicInteger requests = new AtomicInteger();
    StubObjectStore slow =
        (request, timeoutNanos, listener) ->
            listener.onDone(
                requests.incrementAndGet() <= 3
                    ? new ObjectResult.Unclear("timed out")
                    : new ObjectResult.Refused("no such bucket"));

    assertThat(probing(slow).checkAtStartup()).contains("no such bucket");
  }

  /** Starts with an unresponsive store, and tries to create the group until it has been probed. */
  private ObjectResult createOnceAvailable(Defect defect) {
    StubObjectStore store =
        (request, timeoutNanos, listener) -> current.submit(request, timeoutNanos, listener);
    ValidatingObjectStore probing = probing(store);
    assertThat(probing.checkAtStartup()).isEmpty();
    ObjectResult result = call(probing, CREATE_ROOT);
    assertThat(((ObjectResult.Unclear) result).what())
        .startsWith("checking the object store's consistency guarantees before creating the group");

    current = new FaultyObjectStore(defect);
    while (result instanceof ObjectResult.Unclear) {
      assertThat(current.keys()).doesNotContain(ROOT);
      result = call(probing, CREATE_ROOT);
    }
    return result;
  }

  @Test
  void probesStoreOnceItBecomesAvailable() {
    assertThat(createOnceAvailable(Defect.NONE)).isInstanceOf(ObjectResult.Stored.class);
    assertThat(current.keys()).contains(ROOT);
  }

  @Test
  void failedProbePreventsGroupCreation() {
    var refused = (ObjectResult.Refused) createOnceAvailable(Defect.REPLACE_IGNORES_ITS_CONDITION);

    assertThat(refused.what()).contains("is unsafe and could lose acknowledged commands");
    assertThat(current.keys()).doesNotContain(ROOT);
  }

  @Test
  void waitsForTheProbeOfAnotherReplica() {
    FaultyObjectStore store = new FaultyObjectStore(Defect.NONE);
    assertThat(new ProbeMarker(store, "orders/probe/").tryCreate()).isTrue();
    List<String> keys = new ArrayList<>();
    StubObjectStore observed =
        (request, timeoutNanos, listener) -> {
          keys.add(request.key());
          if (keys.size() == 6) {
            call(store, CREATE_ROOT);
          }
          store.submit(request, timeoutNanos, listener);
        };

    assertThat(probing(observed).checkAtStartup()).isEmpty();
    assertThat(keys).containsOnly(ROOT, "orders/probe/.checking");
  }

  @ParameterizedTest
  @CsvSource({"true, 20", "false, 5"})
  void stopsWaitingIfTheOtherReplicaCreatesNoGroup(boolean crashed, long waitedSeconds) {
    var marker = new ProbeMarker(new FaultyObjectStore(Defect.NONE), "orders/probe/");
    assertThat(marker.tryCreate()).isTrue();
    if (!crashed) {
      marker.delete();
    }
    var seconds = new AtomicLong(-5);

    assertThat(marker.awaitRoot(ROOT, () -> seconds.addAndGet(5) * 1_000_000_000)).isFalse();
    assertThat(seconds).hasValue(waitedSeconds);
  }
}
