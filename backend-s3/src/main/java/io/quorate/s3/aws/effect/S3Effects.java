// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws.effect;

import io.quorate.api.effect.Attempt;
import io.quorate.api.effect.EffectHandler;
import io.quorate.api.effect.GivenUp;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.HeadObjectRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * An effect handler that creates one S3 object for each side effect. The object is created exactly
 * once if the store supports {@code If-None-Match}.
 *
 * <pre>{@code
 * builder.effects(
 *     "receipts",
 *     S3Effects.by(S3AsyncClient.create(), order ->
 *             new S3Effects.NewObject(
 *                 PutObjectRequest.builder().bucket("receipts").key(number(order)).build(),
 *                 receipt(order)))
 *         .onDone(order -> filed(order)))
 * }</pre>
 *
 * <p>The effect's key is stored in the object's {@value #EFFECT} metadata, so a retry can detect
 * that an earlier attempt succeeded. Objects are never overwritten: if another writer created the
 * object, the effect fails permanently and becomes a dead letter. A late attempt may recreate an
 * object that has since been deleted.
 *
 * <p>The client needs the {@code s3:PutObject} permission, and {@code s3:GetObject} to read the
 * metadata.
 */
public final class S3Effects implements EffectHandler {
  /** The metadata key that identifies the effect that created an object. */
  public static final String EFFECT = "quorate-effect";

  /** The PUT request and content of an object to create. */
  public record NewObject(PutObjectRequest request, byte[] bytes) {}

  private final S3AsyncClient client;
  private final Function<byte[], NewObject> objects;
  private final Function<byte[], byte @Nullable []> done;

  private S3Effects(
      S3AsyncClient client,
      Function<byte[], NewObject> objects,
      Function<byte[], byte @Nullable []> done) {
    this.client = Objects.requireNonNull(client, "client");
    this.objects = Objects.requireNonNull(objects, "objects");
    this.done = Objects.requireNonNull(done, "done");
  }

  /**
   * Returns a handler that creates an object from each effect's payload. It does not notify the
   * state machine of completion.
   */
  public static S3Effects by(S3AsyncClient client, Function<byte[], NewObject> objects) {
    return new S3Effects(client, objects, payload -> null);
  }

  /**
   * Returns a copy of this handler that submits a command to the state machine once the object has
   * been created. The given function builds the command from the effect's payload.
   */
  public S3Effects onDone(Function<byte[], byte @Nullable []> command) {
    return new S3Effects(client, objects, command);
  }

  @Override
  public byte @Nullable [] handle(byte[] payload, Attempt attempt) throws Exception {
    NewObject object = objects.apply(payload);
    PutObjectRequest putRequest = object.request();
    Map<String, String> metadata = new HashMap<>(putRequest.metadata());
    metadata.put(EFFECT, attempt.key());
    PutObjectRequest request = putRequest.toBuilder().ifNoneMatch("*").metadata(metadata).build();
    try {
      await(client.putObject(request, AsyncRequestBody.fromBytes(object.bytes())));
    } catch (S3Exception e) {
      if (e.statusCode() != 412) {
        throw e;
      }
      checkCreatedByEffect(putRequest, attempt.key());
    }
    return done.apply(payload);
  }

  private void checkCreatedByEffect(PutObjectRequest putRequest, String effect) throws Exception {
    HeadObjectResponse existing;
    try {
      existing = await(client.headObject(toHeadRequest(putRequest)));
    } catch (S3Exception e) {
      throw new IOException(
          "cannot read the metadata of the existing object: " + e.getMessage(), e);
    }
    // Metadata travels in HTTP headers, and a proxy may change the case of their names.
    Map<String, String> metadata = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    metadata.putAll(existing.metadata());
    String creator = metadata.get(EFFECT);
    if (!effect.equals(creator)) {
      throw new GivenUp(
          ("%s already exists in bucket %s, created by %s; move the object, or "
                  + "discard the effect")
              .formatted(
                  putRequest.key(),
                  putRequest.bucket(),
                  creator == null ? "another writer" : "effect " + creator));
    }
  }

  /**
   * Returns a HEAD request for the object that {@code put} writes, with the same access parameters.
   */
  private static HeadObjectRequest toHeadRequest(PutObjectRequest put) {
    return HeadObjectRequest.builder()
        .bucket(put.bucket())
        .key(put.key())
        .expectedBucketOwner(put.expectedBucketOwner())
        .requestPayer(put.requestPayerAsString())
        .sseCustomerAlgorithm(put.sseCustomerAlgorithm())
        .sseCustomerKey(put.sseCustomerKey())
        .sseCustomerKeyMD5(put.sseCustomerKeyMD5())
        .build();
  }

  private static <T> T await(CompletableFuture<T> call) throws Exception {
    try {
      return call.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    } finally {
      // Cancel the request in case the wait was interrupted.
      call.cancel(true);
    }
  }
}
