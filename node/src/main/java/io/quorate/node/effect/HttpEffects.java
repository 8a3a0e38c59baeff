// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.effect;

import io.quorate.api.effect.Attempt;
import io.quorate.api.effect.EffectHandler;
import io.quorate.api.effect.GivenUp;
import io.quorate.api.effect.RetryLaterException;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Executes each effect as an HTTP request with an {@code Idempotency-Key}. The request is sent at
 * least once, and takes effect exactly once only if the receiver deduplicates by that key.
 *
 * <pre>{@code
 * HttpClient client = HttpClient.newHttpClient();
 * builder.effects(
 *     "payments",
 *     HttpEffects.by(client, (charge, attempt) ->
 *             HttpRequest.newBuilder(URI.create("https://bank.example/charges"))
 *                 .POST(BodyPublishers.ofByteArray(charge)))
 *         .onDone((charge, answer) -> paid(charge))
 *         .onRefused((charge, answer) -> declined(charge)))
 * }</pre>
 *
 * <p>The key is quoted, as the IETF draft specifies. If the receiver expects another format, derive
 * it from {@link Attempt#key} and set the header yourself. If its keys expire, set a {@linkplain
 * io.quorate.node.NodeBuilder#effectMaxAge maximum age}. The fencing token, {@link Attempt#epoch},
 * is sent in the {@value #FENCE} header. It lets a receiver reject a stale leader, but does not
 * prevent duplicates.
 *
 * <p>The response status determines the outcome:
 *
 * <ul>
 *   <li>Done: 2xx and the statuses passed to {@link #doneOn}.
 *   <li>Refused: 400, 402, 410, 412 and 422, or the statuses passed to {@link #refusedOn}. The
 *       effect becomes a dead letter, unless {@link #onRefused} handles it.
 *   <li>Unknown: any other status, or no response. The request is retried after the configured
 *       backoff. A {@code Retry-After} delay is awaited within the attempt if it fits the timeout,
 *       and otherwise extends the backoff (see {@link RetryLaterException}). After the last
 *       attempt, the effect becomes a dead letter.
 * </ul>
 *
 * <p>A refusal must be the receiver's final decision for the idempotency key, because an earlier
 * attempt may have been executed. Statuses such as 401, 404 and redirects do not qualify: proxies
 * and authentication layers send them without checking the key.
 *
 * <p>If the client follows a redirect that changes the method to GET, the response describes
 * another resource. It is never a refusal, and counts as done only after a 303 (See Other) or a
 * status passed to {@link #doneOn}.
 */
public final class HttpEffects implements EffectHandler {
  /** The header that carries the fencing token. */
  public static final String FENCE = "Fencing-Token";

  private static final String IDEMPOTENCY_KEY = "Idempotency-Key";
  private static final int BODY_EXCERPT_BYTES = 160;
  private static final int SEE_OTHER = 303;

  /**
   * The statuses that count as refusals by default. They describe the request itself, not a proxy
   * or a temporary condition of the receiver.
   */
  private static final Set<Integer> DEFAULT_REFUSALS = Set.of(400, 402, 410, 412, 422);

  /** Builds the HTTP request for an effect. The request must be the same for every attempt. */
  @FunctionalInterface
  public interface Requests {
    /**
     * Returns the request. The idempotency key and fencing token headers are added unless it has
     * them.
     */
    HttpRequest.Builder request(byte[] payload, Attempt attempt) throws Exception;
  }

  /** Converts an HTTP response to a state machine command. */
  @FunctionalInterface
  public interface Answers {
    /**
     * Returns the command to apply, or null for none. An exception fails the attempt, and {@link
     * GivenUp} turns the effect into a dead letter.
     */
    byte @Nullable [] command(byte[] payload, HttpResponse<byte[]> response) throws Exception;
  }

  private final HttpClient client;
  private final Requests requests;
  private final Answers done;
  private final Answers refused;
  private final Set<Integer> doneStatuses;
  private final Set<Integer> refusedStatuses;

  private HttpEffects(
      HttpClient client,
      Requests requests,
      Answers done,
      Answers refused,
      Set<Integer> doneStatuses,
      Set<Integer> refusedStatuses) {
    this.client = Objects.requireNonNull(client, "client");
    this.requests = Objects.requireNonNull(requests, "requests");
    this.done = Objects.requireNonNull(done, "done");
    this.refused = Objects.requireNonNull(refused, "refused");
    this.doneStatuses = doneStatuses;
    this.refusedStatuses = refusedStatuses;
    for (int status : doneStatuses) {
      if (refusedStatuses.contains(status)) {
        throw new IllegalArgumentException(
            "status "
                + status
                + " cannot indicate both success and rejection. Remove it from the refusedOn()"
                + " list before calling doneOn()");
      }
    }
  }

  /** Creates a handler that sends the given requests and reports nothing to the state machine. */
  public static HttpEffects by(HttpClient client, Requests requests) {
    return new HttpEffects(
        client,
        requests,
        (payload, response) -> null,
        (payload, response) -> {
          throw new GivenUp("the receiver refused the request: " + describe(response));
        },
        Set.of(),
        DEFAULT_REFUSALS);
  }

  /** Returns a copy that reports successful responses to the state machine. */
  public HttpEffects onDone(Answers answers) {
    return new HttpEffects(client, requests, answers, refused, doneStatuses, refusedStatuses);
  }

  /** Returns a copy that reports refusals to the state machine instead of creating dead letters. */
  public HttpEffects onRefused(Answers answers) {
    return new HttpEffects(client, requests, done, answers, doneStatuses, refusedStatuses);
  }

  /**
   * Returns a copy that treats these statuses as done, in addition to 2xx.
   *
   * @param statuses status codes from 300 to 599, such as 303 for a receiver that redirects to the
   *     result
   * @throws IllegalArgumentException if a status is out of range, or is a refusal
   */
  public HttpEffects doneOn(int... statuses) {
    return new HttpEffects(client, requests, done, refused, setOf(statuses), refusedStatuses);
  }

  /**
   * Returns a copy that treats exactly these statuses as refusals. List only those that prove that
   * no request with this idempotency key was or will be executed.
   *
   * @param statuses status codes from 300 to 599, which replace the defaults
   * @throws IllegalArgumentException if a status is out of range, or counts as done
   */
  public HttpEffects refusedOn(int... statuses) {
    return new HttpEffects(client, requests, done, refused, doneStatuses, setOf(statuses));
  }

  private static Set<Integer> setOf(int[] statuses) {
    Set<Integer> set = new TreeSet<>();
    for (int status : statuses) {
      if (status < 300 || status > 599) {
        throw new IllegalArgumentException(
            "the HTTP status must be from 300 to 599, was "
                + status
                + "; 2xx is always treated as success");
      }
      set.add(status);
    }
    return set;
  }

  @Override
  public byte @Nullable [] handle(byte[] payload, Attempt attempt) throws Exception {
    long deadlineNanos = System.nanoTime() + attempt.timeout().toNanos();
    HttpRequest request = withDefaultHeaders(requests.request(payload, attempt), attempt);
    while (true) {
      HttpResponse<byte[]> response = client.send(request, BodyHandlers.ofByteArray());
      int status = response.statusCode();
      if (!response.request().method().equals(request.method())) {
        return afterRedirect(payload, response);
      }
      if (status / 100 == 2 || doneStatuses.contains(status)) {
        return done.command(payload, response);
      }
      if (refusedStatuses.contains(status)) {
        return refused.command(payload, response);
      }
      String failure = "unexpected HTTP response: " + describe(response);
      Duration delay = parseRetryAfter(response.headers());
      if (!delay.isPositive()) {
        throw new IOException(failure);
      }
      if (delay.compareTo(Duration.ofNanos(deadlineNanos - System.nanoTime())) >= 0) {
        throw new RetryLaterException(failure, delay);
      }
      TimeUnit.NANOSECONDS.sleep(delay.toNanos());
    }
  }

  private static HttpRequest withDefaultHeaders(HttpRequest.Builder original, Attempt attempt) {
    // Copy the builder, so that this effect's idempotency key does not leak into other requests if
    // the application reuses it.
    HttpRequest.Builder request = original.copy();
    HttpHeaders headers = request.build().headers();
    if (headers.firstValue(IDEMPOTENCY_KEY).isEmpty()) {
      request.header(IDEMPOTENCY_KEY, quote(attempt.key()));
    }
    if (headers.firstValue(FENCE).isEmpty()) {
      request.header(FENCE, Long.toString(attempt.epoch()));
    }
    return request.build();
  }

  /**
   * Handles the response after a redirect changed the method to GET. A 2xx status alone does not
   * prove success, because the redirect may lead to a login page.
   */
  private byte @Nullable [] afterRedirect(byte[] payload, HttpResponse<byte[]> response)
      throws Exception {
    int redirect = methodChangingRedirectStatus(response);
    if (response.statusCode() / 100 == 2
        && (redirect == SEE_OTHER || doneStatuses.contains(redirect))) {
      return done.command(payload, response);
    }
    throw new IOException(
        "the request was redirected ("
            + redirect
            + ") to a GET, which returned "
            + describe(response));
  }

  private static int methodChangingRedirectStatus(HttpResponse<byte[]> response) {
    String method = response.request().method();
    Optional<HttpResponse<byte[]>> earlier = response.previousResponse();
    while (earlier.isPresent() && earlier.get().request().method().equals(method)) {
      earlier = earlier.get().previousResponse();
    }
    return earlier.map(HttpResponse::statusCode).orElse(0);
  }

  /**
   * Returns the {@code Retry-After} delay, or zero if the header is missing or malformed. A date is
   * compared with the response's {@code Date}, so that clock skew does not matter.
   */
  private static Duration parseRetryAfter(HttpHeaders headers) {
    String value = headers.firstValue("Retry-After").orElse("");
    if (value.matches("[0-9]{1,18}")) {
      return Duration.ofSeconds(Long.parseLong(value));
    }
    try {
      return Duration.between(parseDate(headers.firstValue("Date").orElse("")), parseDate(value));
    } catch (DateTimeParseException e) {
      return Duration.ZERO;
    }
  }

  private static Instant parseDate(String text) {
    return DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from);
  }

  /** Formats the key as a structured field string (RFC 9651). */
  private static String quote(String key) {
    return '"' + key.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  private static String describe(HttpResponse<byte[]> response) {
    byte[] body = response.body();
    String text =
        new String(body, 0, Math.min(body.length, BODY_EXCERPT_BYTES), StandardCharsets.UTF_8)
            .replaceAll("[\\p{Cntrl}\\s]+", " ")
            .strip();
    return response.statusCode() + (text.isEmpty() ? "" : " " + text);
  }
}
