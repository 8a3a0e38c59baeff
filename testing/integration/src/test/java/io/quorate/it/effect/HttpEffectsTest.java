// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.effect;

import static io.quorate.it.effect.OrderProcessingStateMachine.attempt;
import static io.quorate.it.effect.OrderProcessingStateMachine.bytes;
import static io.quorate.it.effect.OrderProcessingStateMachine.handle;
import static io.quorate.it.effect.OrderProcessingStateMachine.text;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.effect.GivenUp;
import io.quorate.api.effect.RetryLaterException;
import io.quorate.node.effect.HttpEffects;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Redirect;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class HttpEffectsTest {
  private static final int ORDERS = 40;

  private final HttpClient client = HttpClient.newHttpClient();
  @AutoClose private FakePaymentServer bank;

  @BeforeEach
  void open() throws IOException {
    bank = new FakePaymentServer();
  }

  @Test
  void eachOrderIsChargedOnceDespiteLostResponses(@TempDir Path tempDir) throws IOException {
    AtomicInteger requests = new AtomicInteger();
    HttpEffects payments =
        HttpEffects.by(
                client,
                (order, attempt) -> {
                  requests.incrementAndGet();
                  return HttpRequest.newBuilder(bank.uri("/charges"))
                      .POST(BodyPublishers.ofByteArray(order));
                })
            .onDone((order, answer) -> answer.body());
    OrderProcessingStateMachine.placeOrders(ORDERS, "charged", payments, tempDir);
    assertThat(bank.ledger).hasSize(ORDERS).doesNotHaveDuplicates();
    assertThat(requests).hasValueGreaterThan(ORDERS);
    assertThat(bank.fencingTokens).allMatch(fence -> Long.parseLong(fence) > 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {408, 409, 425, 429, 500, 502, 503, 504})
  void transientStatusIsRetried(int status) {
    assertThatThrownBy(() -> runHandler(status + ""))
        .isInstanceOf(IOException.class)
        .hasMessageEndingWith(status + " response body");
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 402, 410, 412, 422})
  void permanentRejectionIsNotRetried(int status) {
    assertThatThrownBy(() -> runHandler(status + ""))
        .isInstanceOf(GivenUp.class)
        .hasMessageEndingWith(status + " response body");
  }

  /**
   * These HTTP status codes do not indicate whether an earlier attempt has already charged the
   * order.
   */
  @ParameterizedTest
  @ValueSource(ints = {301, 302, 303, 307, 308, 401, 403, 404, 405, 407, 413, 421, 431, 499})
  void inconclusiveStatusNeverCallsOnRefused(int status) {
    assertThatThrownBy(() -> verdictOf(chargeHandler(client, status + "")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("unexpected HTTP response: " + status);
  }

  @Test
  void finalStatusesAreConfigurable() throws Exception {
    assertThat(verdictOf(chargeHandler(client, "404").refusedOn(402, 404))).isEqualTo("declined");
    assertThat(verdictOf(chargeHandler(client, "303").doneOn(303))).isEqualTo("paid");
    assertThatThrownBy(() -> verdictOf(chargeHandler(client, "400").refusedOn(402)))
        .isInstanceOf(IOException.class);
  }

  @Test
  void conflictingStatusSettingsAreRejected() {
    HttpEffects charges = chargeHandler(client, "200");
    assertThatThrownBy(() -> charges.refusedOn(204)).hasMessageContaining("from 300 to 599");
    assertThatThrownBy(() -> charges.doneOn(410))
        .hasMessageContaining("both success and rejection");
  }

  @Test
  void responseToRedirectedGetIsInconclusive() throws Exception {
    try (HttpClient follows = HttpClient.newBuilder().followRedirects(Redirect.NORMAL).build()) {
      assertThat(verdictOf(chargeHandler(follows, "303/200"))).isEqualTo("paid");
      assertThat(verdictOf(chargeHandler(follows, "307/402"))).isEqualTo("declined");
      assertThat(verdictOf(chargeHandler(follows, "302/200").doneOn(302))).isEqualTo("paid");
      assertThatThrownBy(() -> verdictOf(chargeHandler(follows, "303/410")))
          .hasMessageContaining("redirected (303) to a GET, which returned 410");
      assertThatThrownBy(() -> verdictOf(chargeHandler(follows, "302/200")))
          .hasMessageContaining("redirected (302) to a GET, which returned 200");
    }
  }

  private HttpEffects chargeHandler(HttpClient httpClient, String path) {
    return HttpEffects.by(
            httpClient,
            (order, attempt) ->
                HttpRequest.newBuilder(bank.uri("/answers/" + path)).POST(BodyPublishers.noBody()))
        .onDone((order, answer) -> bytes("paid"))
        .onRefused((order, answer) -> bytes("declined"));
  }

  private static String verdictOf(HttpEffects charges) throws Exception {
    return text(requireNonNull(handle(charges, "", "shop/1.0", 7)));
  }

  @Test
  void refusalsCanBecomeCommands() throws Exception {
    HttpEffects payments =
        HttpEffects.by(client, (order, attempt) -> HttpRequest.newBuilder(bank.uri("/answers/402")))
            .onRefused((order, answer) -> bytes(text(order) + " declined"));
    assertThat(handle(payments, "o1", "shop/1.0", 7)).asString().isEqualTo("o1 declined");
  }

  @Test
  void retryAfterHeaderIsHonored() throws Exception {
    assertThat(runHandler("later/1")).isNull();
    assertThat(bank.retryAfterRequestNanos).hasSize(2);
    assertThat(bank.retryAfterRequestNanos.get(1) - bank.retryAfterRequestNanos.get(0))
        .isGreaterThan(900_000_000L);
  }

  @Test
  void retryAfterBeyondAttemptTimeoutFailsAttempt() {
    assertThatThrownBy(() -> runHandler("later/60"))
        .isInstanceOfSatisfying(
            RetryLaterException.class, e -> assertThat(e.delay()).hasSeconds(60))
        .hasMessageContaining("429");
    assertThat(bank.retryAfterRequestNanos).hasSize(1);
  }

  @Test
  void retryAfterMayBeDate() {
    assertThatThrownBy(() -> runHandler("later/Fri,%2031%20Dec%209999%2023:59:59%20GMT"))
        .isInstanceOf(RetryLaterException.class);
  }

  @Test
  void malformedRetryAfterIsIgnored() {
    assertThatThrownBy(() -> runHandler("later/soon")).isExactlyInstanceOf(IOException.class);
  }

  @Test
  void customIdempotencyKeyIsKept() throws Exception {
    HttpEffects.by(
            client,
            (order, attempt) ->
                HttpRequest.newBuilder(bank.uri("/answers/200"))
                    .header("idempotency-key", "order17"))
        .handle(new byte[0], attempt("shop/1.0", 7));
    assertThat(bank.keys).containsExactly("order17");
  }

  @Test
  void reusedBuilderGetsKeyOfEachEffect() throws Exception {
    HttpRequest.Builder shared = HttpRequest.newBuilder(bank.uri("/answers/200"));
    HttpEffects effects = HttpEffects.by(client, (order, attempt) -> shared);
    handle(effects, "", "shop/1.0", 7);
    handle(effects, "", "shop/2.0", 7);
    assertThat(bank.keys).containsExactly("\"shop/1.0\"", "\"shop/2.0\"");
  }

  private byte[] runHandler(String path) throws Exception {
    return HttpEffects.by(
            client, (order, attempt) -> HttpRequest.newBuilder(bank.uri("/answers/" + path)))
        .handle(new byte[0], attempt("shop/1.0", 7));
  }
}
