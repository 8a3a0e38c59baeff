// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** A mock HTTP server that handles every request with the same script and records the requests. */
final class ScriptedServer implements AutoCloseable {
  static final BucketConfig.AccessKeys KEYS = new BucketConfig.AccessKeys("access", "secret");

  /** Produces the response to a request. */
  interface Script {
    void respond(HttpExchange exchange) throws IOException;
  }

  /** A recorded request. */
  record RecordedRequest(String method, String path, Headers headers, byte[] body) {}

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<RecordedRequest> requests = new CopyOnWriteArrayList<>();
  private @Nullable AwsObjectStore store;

  ScriptedServer(Script script) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            requests.add(
                new RecordedRequest(
                    exchange.getRequestMethod(),
                    exchange.getRequestURI().toString(),
                    exchange.getRequestHeaders(),
                    body));
            script.respond(exchange);
          }
        });
    server.start();
  }

  /** Returns a server that responds with an S3 error document. */
  static ScriptedServer failing(int status, String code, Map<String, String> headers)
      throws IOException {
    String xml =
        "<?xml version=\"1.0\"?><Error><Code>%s</Code><Message>test error</Message></Error>"
            .formatted(code);
    boolean empty = code.isEmpty() || status == 304;
    return responding(status, "application/xml", empty ? "" : xml, headers);
  }

  /** Returns a server that responds with the given status, content type and body. */
  static ScriptedServer responding(int status, String type, String text) throws IOException {
    return responding(status, type, text, Map.of());
  }

  private static ScriptedServer responding(
      int status, String type, String text, Map<String, String> headers) throws IOException {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    return new ScriptedServer(exchange -> {
      headers.forEach(exchange.getResponseHeaders()::set);
      exchange.getResponseHeaders().set("Content-Type", type);
      exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
      if (body.length > 0) {
        try (OutputStream out = exchange.getResponseBody()) {
          out.write(body);
        }
      }
    });
  }

  /** Blocks a script until the server is closed. */
  static void hang(HttpExchange exchange) {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns a server that responds with 200 and an ETag. */
  static ScriptedServer storing() throws IOException {
    return new ScriptedServer(exchange -> {
      exchange.getResponseHeaders().set("ETag", "\"abc\"");
      exchange.sendResponseHeaders(200, -1);
    });
  }

  BucketConfig bucketConfig() {
    return BucketConfig.forEndpoint(uri(), "orders").withKeys(KEYS);
  }

  URI uri() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  List<RecordedRequest> requests() {
    return requests;
  }

  /** Returns a client of this server, which is closed with it. */
  AwsObjectStore store() {
    if (store == null) {
      store = AwsObjectStore.open(bucketConfig());
    }
    return store;
  }

  ObjectResult call(ObjectRequest request) {
    return Await.call(store(), request);
  }

  @Override
  public void close() {
    if (store != null) {
      store.close();
    }
    server.stop(0);
    threads.shutdownNow();
  }
}
