// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.effect;

import io.quorate.api.effect.Attempt;
import io.quorate.api.effect.EffectHandler;
import io.quorate.api.effect.GivenUp;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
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
 * <p>The key is sent as the IETF's draft has it, in quotes; the fence, {@link Attempt#epoch}, as
 * {@value #FENCE}. The fence lets a receiver reject a replaced leader, but does not prevent
 * duplicates. Receivers that want the key elsewhere get it from {@link Attempt#key}.
 *
 * <table>
 * <caption>What answers mean</caption>
 * <tr><td>2xx</td><td>done</td></tr>
 * <tr><td>408, 409, 425, 429, 5xx, none</td><td>tried again; 409 says that the receiver is still at
 * an earlier attempt. After {@code Retry-After} in seconds if the time of the attempt allows it, else
 * after the pause of the effect's options</td></tr>
 * <tr><td>any other</td><td>refused: a dead letter, or what {@link #onRefused} makes of it</td></tr>
 * </table>
 */
public final class HttpEffects implements EffectHandler {
  /** The header that carries the fence. */
  public static final String FENCE = "Fencing-Token";

  private static final int SAID_BYTES_MAX = 160;

  /** Makes the request of an effect; must make the same one for every attempt. */
  @FunctionalInterface
  public interface Requests {
    /** Without the headers of the key and the fence. */
    HttpRequest.Builder request(byte[] payload, Attempt attempt) throws Exception;
  }

  /** Tells the state machine of an answer. */
  @FunctionalInterface
  public interface Answers {
    /**
     * A command, or null if there is nothing to tell. An exception is a failure of the attempt, a
     * {@link GivenUp} makes the effect a dead letter.
     */
    byte @Nullable [] command(byte[] payload, HttpResponse<byte[]> answer) throws Exception;
  }

  private final HttpClient client;
  private final Requests requests;
  private final Answers done;
  private final Answers refused;

  private HttpEffects(HttpClient client, Requests requests, Answers done, Answers refused) {
    this.client = Objects.requireNonNull(client, "client");
    this.requests = Objects.requireNonNull(requests, "requests");
    this.done = Objects.requireNonNull(done, "done");
    this.refused = Objects.requireNonNull(refused, "refused");
  }

  /** Sends these requests; the state machine is told nothing. */
  public static HttpEffects by(HttpClient client, Requests requests) {
    return new HttpEffects(
        client,
        requests,
        (payload, answer) -> null,
        (payload, answer) -> {
          throw new GivenUp("the receiver refused it: " + said(answer));
        });
  }

  /** The same, which tells the state machine of what was done. */
  public HttpEffects onDone(Answers answers) {
    return new HttpEffects(client, requests, answers, refused);
  }

  /** The same, which tells the state machine of what was refused, instead of a dead letter. */
  public HttpEffects onRefused(Answers answers) {
    return new HttpEffects(client, requests, done, answers);
  }

  @Override
  public byte @Nullable [] handle(byte[] payload, Attempt attempt) throws Exception {
    long deadlineNanos = System.nanoTime() + attempt.timeout().toNanos();
    HttpRequest request =
        requests
            .request(payload, attempt)
            .setHeader("Idempotency-Key", quoted(attempt.key()))
            .setHeader(FENCE, Long.toString(attempt.epoch()))
            .build();
    while (true) {
      HttpResponse<byte[]> answer = client.send(request, BodyHandlers.ofByteArray());
      int status = answer.statusCode();
      if (status / 100 == 2) {
        return done.command(payload, answer);
      }
      if (!isForNow(status)) {
        return refused.command(payload, answer);
      }
      long pauseNanos = TimeUnit.SECONDS.toNanos(retryAfterSeconds(answer));
      if (pauseNanos <= 0 || pauseNanos >= deadlineNanos - System.nanoTime()) {
        throw new IOException("the receiver cannot do it now: " + said(answer));
      }
      TimeUnit.NANOSECONDS.sleep(pauseNanos);
    }
  }

  private static boolean isForNow(int status) {
    return switch (status) {
      case 408, 409, 425, 429 -> true;
      default -> status >= 500;
    };
  }

  /** 0 if it is not there, or a date. */
  private static long retryAfterSeconds(HttpResponse<?> answer) {
    String value = answer.headers().firstValue("Retry-After").orElse("");
    return value.matches("[0-9]{1,9}") ? Long.parseLong(value) : 0;
  }

  /** As a string of structured fields, RFC 9651. */
  private static String quoted(String key) {
    return '"' + key.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  private static String said(HttpResponse<byte[]> answer) {
    byte[] body = answer.body();
    String text =
        new String(body, 0, Math.min(body.length, SAID_BYTES_MAX), StandardCharsets.UTF_8)
            .replaceAll("[\\p{Cntrl}\\s]+", " ")
            .strip();
    return answer.statusCode() + (text.isEmpty() ? "" : " " + text);
  }
}
