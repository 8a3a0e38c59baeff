// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.effect;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.effect.GivenUp;
import io.quorate.node.effect.HttpEffects;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Redirect;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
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
  private Bank bank;

  @BeforeEach
  void open() throws IOException {
    bank = new Bank();
  }

  @AfterEach
  void close() {
    bank.close();
  }

  @Test
  void eachOrderIsChargedOnceByABankThatLosesAnswers(@TempDir Path folder) throws IOException {
    AtomicInteger requests = new AtomicInteger();
    HttpEffects payments =
        HttpEffects.by(
                client,
                (order, attempt) -> {
                  requests.incrementAndGet();
                  return HttpRequest.newBuilder(bank.at("/charges"))
                      .POST(BodyPublishers.ofByteArray(order));
                })
            .onDone((order, answer) -> answer.body());
    Orders.order(ORDERS, "charged", payments, folder);
    assertThat(bank.ledger).hasSize(ORDERS).doesNotHaveDuplicates();
    assertThat(requests).hasValueGreaterThan(ORDERS);
    assertThat(bank.fences).allMatch(fence -> Long.parseLong(fence) > 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {408, 409, 425, 429, 500, 502, 503, 504})
  void whatHoldsForNowIsTriedAgain(int status) {
    assertThatThrownBy(() -> answer(status + ""))
        .isInstanceOf(IOException.class)
        .hasMessageEndingWith(status + " response body");
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 402, 410, 412, 422})
  void whatIsRefusedIsGivenUp(int status) {
    assertThatThrownBy(() -> answer(status + ""))
        .isInstanceOf(GivenUp.class)
        .hasMessageEndingWith(status + " response body");
  }

  /** These statuses do not show whether an earlier attempt made the charge. */
  @ParameterizedTest
  @ValueSource(ints = {301, 302, 303, 307, 308, 401, 403, 404, 405, 407, 413, 421, 431, 499})
  void anAnswerThatIsNoVerdictNeverReachesOnRefused(int status) {
    assertThatThrownBy(() -> verdictOf(charges(client, status + "")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("neither a success nor a refusal: " + status);
  }

  @Test
  void usersChooseWhichStatusesAreVerdicts() throws Exception {
    assertThat(verdictOf(charges(client, "404").refusedOn(402, 404))).isEqualTo("declined");
    assertThat(verdictOf(charges(client, "303").doneOn(303))).isEqualTo("paid");
    assertThatThrownBy(() -> verdictOf(charges(client, "400").refusedOn(402)))
        .isInstanceOf(IOException.class);
  }

  @Test
  void aStatusHasOneMeaning() {
    HttpEffects charges = charges(client, "200");
    assertThatThrownBy(() -> charges.refusedOn(204)).hasMessageContaining("from 300 to 599");
    assertThatThrownBy(() -> charges.doneOn(410)).hasMessageContaining("both done and refused");
  }

  @Test
  void theAnswerToAGetAfterARedirectIsNoVerdict() throws Exception {
    try (HttpClient follows = HttpClient.newBuilder().followRedirects(Redirect.NORMAL).build()) {
      assertThat(verdictOf(charges(follows, "303/200"))).isEqualTo("paid");
      assertThat(verdictOf(charges(follows, "307/402"))).isEqualTo("declined");
      assertThat(verdictOf(charges(follows, "302/200").doneOn(302))).isEqualTo("paid");
      assertThatThrownBy(() -> verdictOf(charges(follows, "303/410")))
          .hasMessageContaining("redirected (303) to a GET, which returned 410");
      assertThatThrownBy(() -> verdictOf(charges(follows, "302/200")))
          .hasMessageContaining("redirected (302) to a GET, which returned 200");
    }
  }

  private HttpEffects charges(HttpClient through, String path) {
    return HttpEffects.by(
            through,
            (order, attempt) ->
                HttpRequest.newBuilder(bank.at("/answers/" + path)).POST(BodyPublishers.noBody()))
        .onDone((order, answer) -> Orders.bytes("paid"))
        .onRefused((order, answer) -> Orders.bytes("declined"));
  }

  private static String verdictOf(HttpEffects charges) throws Exception {
    return Orders.text(requireNonNull(charges.handle(new byte[0], Orders.attempt("shop/1.0", 7))));
  }

  @Test
  void refusalsCanBecomeCommands() throws Exception {
    HttpEffects payments =
        HttpEffects.by(client, (order, attempt) -> HttpRequest.newBuilder(bank.at("/answers/402")))
            .onRefused((order, answer) -> Orders.bytes(Orders.text(order) + " declined"));
    assertThat(payments.handle(Orders.bytes("o1"), Orders.attempt("shop/1.0", 7)))
        .asString()
        .isEqualTo("o1 declined");
  }

  @Test
  void aReceiverThatSaysWhenIsAskedThen() throws Exception {
    assertThat(answer("later/1")).isNull();
    assertThat(bank.asked).hasSize(2);
    assertThat(bank.asked.get(1) - bank.asked.get(0)).isGreaterThan(900_000_000L);
  }

  @Test
  void thePauseOfTheOptionsHoldsWhereTheReceiverWantsMoreThanTheAttemptHas() {
    assertThatThrownBy(() -> answer("later/60")).hasMessageContaining("429");
    assertThat(bank.asked).hasSize(1);
  }

  private byte[] answer(String path) throws Exception {
    return HttpEffects.by(
            client, (order, attempt) -> HttpRequest.newBuilder(bank.at("/answers/" + path)))
        .handle(new byte[0], Orders.attempt("shop/1.0", 7));
  }
}
