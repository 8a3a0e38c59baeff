// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import com.google.common.util.concurrent.AtomicLongMap;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Handles HTTP exchanges by running S3 operations with injected latency and faults. Thread-safe.
 */
final class RequestHandler implements HttpHandler {
  private final ObjectIndex objects;
  private final ContentStorage storage;
  private final RequestRouter router;
  private final ScheduledExecutorService delayedWrites;
  private final FaultSampler sampler;
  private final AtomicLong requests = new AtomicLong();
  private final AtomicLongMap<String> counts = AtomicLongMap.create();

  RequestHandler(
      ContentStorage storage, S3Endpoint.Options options, ScheduledExecutorService delayedWrites)
      throws IOException {
    this.storage = storage;
    objects = new ObjectIndex(storage, options.directoryBuckets());
    router = new RequestRouter(objects, options);
    this.delayedWrites = delayedWrites;
    sampler = new FaultSampler(options.latency(), options.faults());
  }

  void setFaults(FaultConfig faults) {
    sampler.setFaults(faults);
  }

  SortedMap<String, Long> counters() {
    return new TreeMap<>(counts.asMap());
  }

  List<String> keys() {
    return objects.keys();
  }

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    String id = HexFormat.of().withUpperCase().toHexDigits(requests.incrementAndGet());
    try (exchange) {
      S3Request request;
      try {
        request = S3Request.read(exchange, storage);
      } catch (EOFException e) {
        // The client disconnected mid-request. Drop the partial body and send no response.
        counts.incrementAndGet("request.cut");
        return;
      } catch (IOException e) {
        respond(
            exchange,
            XmlDocument.error(S3ErrorException.of(e), exchange.getRequestURI().getPath(), id),
            id);
        return;
      } catch (S3ErrorException e) {
        respond(exchange, XmlDocument.error(e, exchange.getRequestURI().getPath(), id), id);
        return;
      }
      counts.addAndGet("bytes.up", request.body().content().size());
      FaultSampler.SampledFault outcome = sampler.sample(request);
      pause(outcome.nanosBefore());
      S3Response response = executeWithFault(request, outcome, id);
      try {
        pause(outcome.nanosAfter());
        // Closing the exchange without a response simulates a lost connection.
        if (!response.isNone()) {
          respond(exchange, response, id);
        }
      } finally {
        response.body().close();
      }
    }
  }

  /** Handles a request with the fault chosen for it. */
  private S3Response executeWithFault(
      S3Request request, FaultSampler.SampledFault outcome, String id) throws IOException {
    if (outcome.fault() != FaultSampler.Fault.NONE) {
      counts.incrementAndGet(
          "fault." + outcome.fault().name().toLowerCase(Locale.ROOT).replace('_', '-'));
    }
    return switch (outcome.fault()) {
      case NONE -> execute(request, id);
      case THROTTLED ->
          reject(
              request,
              new S3ErrorException(503, "SlowDown", "Please reduce your request rate."),
              id);
      case CONFLICT ->
          reject(
              request,
              new S3ErrorException(
                  409,
                  "ConditionalRequestConflict",
                  "A conflicting conditional operation is currently in progress"),
              id);
      case ERROR_NOT_EXECUTED -> reject(request, internalError(), id);
      case ERROR_EXECUTED -> {
        execute(request, id).body().close();
        yield XmlDocument.error(internalError(), request.path(), id);
      }
      case LOST -> {
        execute(request, id).body().close();
        yield S3Response.none();
      }
      case LATE -> {
        var _ =
            delayedWrites.schedule(
                () -> execute(request, id), outcome.lateNanos(), TimeUnit.NANOSECONDS);
        yield S3Response.none();
      }
    };
  }

  private S3Response execute(S3Request request, String id) {
    try {
      return router.execute(request);
    } catch (S3ErrorException e) {
      return XmlDocument.error(e, request.path(), id);
    } finally {
      request.body().content().discard();
    }
  }

  /** Returns an error response without executing the request. */
  private static S3Response reject(S3Request request, S3ErrorException error, String id) {
    request.body().content().discard();
    return XmlDocument.error(error, request.path(), id);
  }

  private static S3ErrorException internalError() {
    return S3ErrorException.internal("We encountered an internal error. Please try again.");
  }

  private void respond(HttpExchange exchange, S3Response response, String id) throws IOException {
    String method = exchange.getRequestMethod().toLowerCase(Locale.ROOT);
    counts.incrementAndGet(method + "." + response.status());
    response.headers().forEach(exchange.getResponseHeaders()::set);
    exchange.getResponseHeaders().set("x-amz-request-id", id);
    exchange.getResponseHeaders().set("Server", "QuorateS3");
    if (method.equals("head")) {
      exchange.getResponseHeaders().set("Content-Length", Long.toString(response.length()));
    }
    if (method.equals("head") || response.length() == 0) {
      exchange.sendResponseHeaders(response.status(), -1);
      return;
    }
    exchange.sendResponseHeaders(response.status(), response.length());
    try (OutputStream out = exchange.getResponseBody()) {
      counts.addAndGet("bytes.down", response.body().transferTo(out));
    }
  }

  private static void pause(long nanos) {

    try {
      TimeUnit.NANOSECONDS.sleep(nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
