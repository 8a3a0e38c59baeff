// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.orderdesk;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.samples.json.Json;
import io.quorate.samples.run.Run;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A simulated, unreliable payment service. It randomly rejects requests, charges without
 * responding, or responds slowly. However, it guarantees at most one charge per {@code
 * Idempotency-Key}.
 */
public final class PaymentProvider {
  private static final long MAX_CENTS = 95_000;

  private final PaymentLedger ledger;

  private PaymentProvider(PaymentLedger ledger) {
    this.ledger = ledger;
  }

  /** Starts the provider. The arguments are the listen port and the ledger file. */
  public static void main(String[] arguments) throws IOException {
    PaymentProvider provider = new PaymentProvider(PaymentLedger.open(Path.of(arguments[1])));
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0]));
    HttpServer server = HttpServer.create(address, 0);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext("/charges", provider::charge);
    server.start();
    System.out.println("payment provider started");
  }

  private void charge(HttpExchange exchange) throws IOException {
    String key = exchange.getRequestHeaders().getFirst("Idempotency-Key");
    Order order = Json.read(exchange.getRequestBody().readAllBytes(), Order.class);
    int behavior = ThreadLocalRandom.current().nextInt(10);
    if (behavior == 0) {
      respond(exchange, 503, "service unavailable");
    } else if (order.cents() > MAX_CENTS) {
      respond(exchange, 402, "amount exceeds the limit");
    } else {
      String receipt = ledger.charge(key, order);
      if (behavior == 1) {
        exchange.close(); // Simulate a lost response after a successful charge.
      } else {
        if (behavior == 2) {
          Run.pause(Duration.ofMillis(500));
        }
        respond(exchange, 200, receipt);
      }
    }
  }

  private static void respond(HttpExchange exchange, int status, String text) throws IOException {
    try (exchange) {
      byte[] body = text.getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
