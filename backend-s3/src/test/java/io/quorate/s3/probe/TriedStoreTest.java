// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.probe;

import static io.quorate.sim.contract.Await.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.s3.probe.BadStore.Flaw;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a store is probed and which errors are reported at startup. */
@Timeout(60)
final class TriedStoreTest {
  private static final String ROOT = "orders/root";
  private static final ObjectRequest FOUND = new ObjectRequest.Create(ROOT, new byte[] {1});
  private static final ProbeOptions SHORT =
      new ProbeOptions(4, 10, Duration.ofSeconds(9), Duration.ofSeconds(1), Duration.ofSeconds(30));

  /** A store that is unresponsive until the test replaces its delegate. */
  private static final class Late implements ObjectStore {
    private volatile BadStore store = new BadStore(Flaw.NOTHING_IS_ANSWERED);

    @Override
    public void submit(ObjectRequest request, long timeoutNanos, Listener listener) {
      store.submit(request, timeoutNanos, listener);
    }

    @Override
    public void close() {}
  }

  private static TriedStore tried(ObjectStore store) {
    return new TriedStore(
        store, "the bucket orders", ROOT, "orders/probe/", SHORT, Thread::startVirtualThread);
  }

  @Test
  void aStoreThatHasTheGroupIsNotProbedAgain() {
    BadStore store = new BadStore(Flaw.CREATE_IS_CHECK_THEN_ACT);
    call(store, new ObjectRequest.Put(ROOT, new byte[] {7}));
    TriedStore tried = tried(store);

    assertThat(tried.look()).isEmpty();
    assertThat(call(tried, FOUND)).isEqualTo(new ObjectResult.PreconditionFailed());
  }

  @Test
  void aNewGroupIsFoundedInAStoreThatIsFit() {
    BadStore store = new BadStore(Flaw.NONE);
    TriedStore tried = tried(store);

    assertThat(tried.look()).isEmpty();
    assertThat(call(tried, FOUND)).isInstanceOf(ObjectResult.Stored.class);
    assertThat(store.keys()).containsExactly(ROOT);
  }

  @ParameterizedTest
  @CsvSource({
    "CREATE_IS_CHECK_THEN_ACT, the bucket orders would lose acknowledged commands",
    "CONDITIONS_ARE_REFUSED, the bucket orders could not be probed: 501 NotImplemented",
    "EVERYTHING_IS_FORBIDDEN, access denied for s3:GetObject",
  })
  void whatStaysWrongIsToldAtOnce(Flaw flaw, String sentence) {
    TriedStore tried = tried(new BadStore(flaw));

    assertThat(tried.look().orElseThrow()).startsWith(sentence);
  }

  @Test
  void aStoreThatIsSilentAtFirstIsProbedOnceItAnswers() {
    Late store = new Late();
    TriedStore tried = tried(store);
    assertThat(tried.look()).isEmpty();
    assertThat(call(tried, FOUND))
        .isInstanceOfSatisfying(
            ObjectResult.Unclear.class,
            waits ->
                assertThat(waits.what()).startsWith("probing the store before creating the group"));

    BadStore fit = new BadStore(Flaw.NONE);
    store.store = fit;
    while (call(tried, FOUND) instanceof ObjectResult.Unclear) {
      assertThat(fit.keys()).doesNotContain(ROOT);
    }
    assertThat(fit.keys()).contains(ROOT);
  }

  @Test
  void aStoreThatTurnsOutToBeUnfitGetsNoGroup() {
    Late store = new Late();
    TriedStore tried = tried(store);
    assertThat(tried.look()).isEmpty();

    BadStore unfit = new BadStore(Flaw.REPLACE_IGNORES_ITS_CONDITION);
    store.store = unfit;
    ObjectResult result = call(tried, FOUND);
    while (result instanceof ObjectResult.Unclear) {
      result = call(tried, FOUND);
    }
    assertThat(result)
        .isInstanceOfSatisfying(
            ObjectResult.Refused.class,
            refused -> assertThat(refused.what()).contains("would lose acknowledged commands"));
    assertThat(unfit.keys()).doesNotContain(ROOT);
  }
}
