// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.store;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.s3.endpoint.S3Endpoint;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A proxy for the embedded S3 server that emulates the documented behavior of other stores and
 * gateways.
 */
final class StoreEmulator implements AutoCloseable {
  /** The store or gateway to emulate. */
  enum StoreBehavior {
    /**
     * Cloudflare R2, which returns 429 above one write per second per key, and requires quoted
     * ETags.
     */
    R2,
    /** Ceph's gateway up to Quincy, where a quoted ETag never matches. */
    CEPH,
    /** An ingress or load balancer that returns its own error pages while the store restarts. */
    GATEWAY,
    /** A distant or overloaded store, with high latency for the frequently read root object. */
    SLOW,
    /**
     * S3 Express One Zone, where ETags are not MD5 hashes, listings are unordered, and list
     * prefixes must end with a slash.
     */
    DIRECTORY_BUCKET,
    /** Google Cloud Storage, which ignores conditional headers on writes. */
    GOOGLE,
    /** Backblaze B2, which rejects conditional writes as not implemented. */
    BACKBLAZE
  }

  private static final long BETWEEN_WRITES_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long SLOW_MILLIS = 700;

  /** Headers that the HTTP client sets itself. */
  private static final Set<String> OWN_HEADERS =
      Set.of("host", "connection", "content-length", "expect", "transfer-encoding", "upgrade");

  private final StoreBehavior behavior;
  private final S3Endpoint store;
  private final HttpServer server;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).executor(threads).build();
  private final Map<String, Long> lastWriteNanos = new ConcurrentHashMap<>();
  private final AtomicInteger pages = new AtomicInteger();
  private volatile boolean restarting;
  private volatile @Nullable String error;

  StoreEmulator(StoreBehavior behavior) throws IOException {
    this.behavior = behavior;
    store =
        S3Endpoint.start(
            behavior == StoreBehavior.DIRECTORY_BUCKET
                ? S3Endpoint.Options.DIRECTORY_BUCKETS
                : S3Endpoint.Options.DEFAULT);
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 256);
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  URI uri() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  /** Sets whether the store behind the gateway is unavailable. */
  void setRestarting(boolean value) {
    restarting = value;
  }

  /** Answers every request with an HTTP status and an S3 error code, until this is set to null. */
  void setError(@Nullable String statusAndCode) {
    error = statusAndCode;
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      byte[] body = exchange.getRequestBody().readAllBytes();
      if (exchange.getRequestHeaders().containsKey("Expect")) {
        return; // Many servers never send "100 Continue", so clients must not rely on it.
      }
      if (restarting) {
        sendErrorPage(exchange);
        return;
      }
      String injected = error;
      String refusal = injected == null ? refusal(exchange) : injected;
      if (refusal == null) {
        forward(exchange, body);
      } else {
        String[] parts = refusal.split(" ", 2);
        respond(exchange, Integer.parseInt(parts[0]), errorBody(parts[1]));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Sends an error page as a Kubernetes ingress would: 404 if there is no backend, and 502 or 503
   * while the backend is starting.
   */
  private void sendErrorPage(HttpExchange exchange) throws IOException {
    int status = List.of(404, 502, 503).get(pages.getAndIncrement() % 3);
    exchange.getResponseHeaders().set("Content-Type", "text/html");
    String text = "<html><head><title>%s</title></head><body>nginx</body></html>".formatted(status);
    respond(exchange, status, text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Returns the HTTP status and error code if the emulated store rejects the request, or else null.
   */
  private @Nullable String refusal(HttpExchange exchange) throws InterruptedException {
    String path = exchange.getRequestURI().getPath();
    boolean writes = exchange.getRequestMethod().equals("PUT");
    String match = exchange.getRequestHeaders().getFirst("If-Match");
    return switch (behavior) {
      case R2 -> {
        if (match != null && !match.startsWith("\"")) {
          yield "412 PreconditionFailed";
        }
        yield writes && exceedsWriteRate(path) ? "429 TooManyRequests" : null;
      }
      case CEPH -> match != null && match.startsWith("\"") ? "412 PreconditionFailed" : null;
      case SLOW -> {
        if (path.endsWith("/root")) {
          TimeUnit.MILLISECONDS.sleep(SLOW_MILLIS);
        }
        yield null;
      }
      case BACKBLAZE -> {
        boolean conditional =
            match != null || exchange.getRequestHeaders().containsKey("If-None-Match");
        yield writes && conditional ? "501 NotImplemented" : null;
      }
      case GATEWAY, DIRECTORY_BUCKET, GOOGLE -> null;
    };
  }

  private boolean exceedsWriteRate(String path) {
    long nowNanos = System.nanoTime();
    boolean[] tooSoon = {false};
    lastWriteNanos.compute(
        path,
        (key, last) -> {
          tooSoon[0] = last != null && nowNanos - last < BETWEEN_WRITES_NANOS;
          return tooSoon[0] ? last : Long.valueOf(nowNanos);
        });
    return tooSoon[0];
  }

  private void forward(HttpExchange exchange, byte[] body)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(store.uri().resolve(exchange.getRequestURI().toString()))
            .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
    boolean writes = exchange.getRequestMethod().equals("PUT");
    exchange
        .getRequestHeaders()
        .forEach((name, values) -> {
          boolean condition =
              name.equalsIgnoreCase("If-Match") || name.equalsIgnoreCase("If-None-Match");
          if (!OWN_HEADERS.contains(name.toLowerCase(java.util.Locale.ROOT))
              && !(behavior == StoreBehavior.GOOGLE && writes && condition)) {
            request.header(name, values.get(0));
          }
        });
    HttpResponse<byte[]> response =
        client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    for (String name : List.of("ETag", "Content-Type", "Last-Modified")) {
      response
          .headers()
          .firstValue(name)
          .ifPresent(value -> exchange.getResponseHeaders().set(name, value));
    }
    respond(exchange, response.statusCode(), response.body());
  }

  private static byte[] errorBody(String code) {
    return "<Error><Code>%s</Code><Message>as documented</Message></Error>"
        .formatted(code)
        .getBytes(StandardCharsets.UTF_8);
  }

  private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
    boolean bodiless = status == 304 || exchange.getRequestMethod().equals("HEAD");
    exchange.sendResponseHeaders(status, bodiless || body.length == 0 ? -1 : body.length);
    if (!bodiless && body.length > 0) {
      try (OutputStream out = exchange.getResponseBody()) {
        out.write(body);
      }
    }
  }

  @Override
  public void close() {
    server.stop(0);
    client.shutdownNow();
    threads.shutdownNow();
    store.close();
  }
}
