// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.effect;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An unreliable HTTP payment service that charges once per idempotency key. */
final class FakePaymentServer implements AutoCloseable {
  private final HttpServer server;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Random random = new Random(7);
  private final Map<String, String> responses = new ConcurrentHashMap<>();

  /** The orders that were charged. */
  final List<String> ledger = new CopyOnWriteArrayList<>();

  /** The {@code Fencing-Token} headers, in the order received. */
  final List<String> fencingTokens = new CopyOnWriteArrayList<>();

  /**
   * The {@code Idempotency-Key} headers of the requests that {@link #respondWithStatus} handled.
   */
  final List<String> keys = new CopyOnWriteArrayList<>();

  /** The arrival times of requests to the path that responds with {@code Retry-After}. */
  final List<Long> retryAfterRequestNanos = new CopyOnWriteArrayList<>();

  FakePaymentServer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
    server.createContext("/charges", this::charge);
    server.createContext("/answers/", this::respondWithStatus);
    server.setExecutor(threads);
    server.start();
  }

  URI uri(String path) {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path);
  }

  /**
   * Handles a charge. Half of the requests fail: with 503 before the charge, or with 409 or a
   * closed connection after it.
   */
  private void charge(HttpExchange exchange) throws IOException {
    try (exchange) {
      String key = exchange.getRequestHeaders().getFirst("Idempotency-Key");
      String order = OrderProcessingStateMachine.text(exchange.getRequestBody().readAllBytes());
      fencingTokens.addAll(exchange.getRequestHeaders().get("Fencing-Token"));
      int outcome = nextOutcome();
      if (outcome == 0) {
        exchange.sendResponseHeaders(503, -1);
        return;
      }
      String answer =
          responses.computeIfAbsent(
              key,
              first -> {
                ledger.add(order);
                return order + " charged";
              });
      if (outcome == 1) {
        return; // close the connection without a response
      }
      if (outcome == 2) {
        exchange.sendResponseHeaders(409, -1);
        return;
      }
      exchange.sendResponseHeaders(200, answer.length());
      exchange.getResponseBody().write(OrderProcessingStateMachine.bytes(answer));
    }
  }

  private synchronized int nextOutcome() {
    return random.nextInt(6);
  }

  /**
   * Responds with the status in the path. {@code STATUS/NEXT} redirects to {@code NEXT}, and {@code
   * later/SECONDS} succeeds on the second request.
   */
  private void respondWithStatus(HttpExchange exchange) throws IOException {
    try (exchange) {
      String[] path = exchange.getRequestURI().getPath().split("/");
      keys.addAll(exchange.getRequestHeaders().get("Idempotency-Key"));
      int status;
      if (path[2].equals("later")) {
        retryAfterRequestNanos.add(System.nanoTime());
        exchange.getResponseHeaders().add("Retry-After", path[3]);
        status = retryAfterRequestNanos.size() > 1 ? 200 : 429;
      } else {
        status = Integer.parseInt(path[2]);
        if (path.length > 3) {
          exchange.getResponseHeaders().add("Location", "/answers/" + path[3]);
        }
      }
      byte[] body = OrderProcessingStateMachine.bytes("response\nbody");
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
