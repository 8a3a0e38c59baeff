// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.locks;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/**
 * The resource that the lock protects. It stores a string that only the lock holder may write. It
 * never contacts the lock service. Instead, it rejects any write whose fencing token is lower than
 * the highest token it has seen.
 */
final class FencedStorage implements AutoCloseable {
  private final HttpServer server;
  private long highest;
  private String text = "";

  private FencedStorage(HttpServer server) {
    this.server = server;
  }

  static FencedStorage start(int port) throws IOException {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    FencedStorage storage = new FencedStorage(HttpServer.create(address, 0));
    storage.server.createContext("/", storage::write);
    storage.server.start();
    return storage;
  }

  private void write(HttpExchange exchange) throws IOException {
    try (exchange) {
      long token = Long.parseLong(exchange.getRequestHeaders().getFirst("Fencing-Token"));
      String wanted = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      boolean accepted = write(token, wanted);
      exchange.sendResponseHeaders(accepted ? 204 : 412, -1);
    }
  }

  private synchronized boolean write(long token, String wanted) {
    if (token < highest) {
      return false;
    }
    highest = token;
    text = wanted;
    return true;
  }

  synchronized String text() {
    return text;
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
