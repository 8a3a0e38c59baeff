// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws;

import static io.quorate.s3.aws.ProgressReportingHttpClient.reportingTo;

import io.quorate.core.log.Checksums;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.SharedTimer;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.request.InFlightRequests;
import io.quorate.s3.request.TransferDeadline;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkResponse;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/**
 * An {@code ObjectStore} implementation that uses the AWS SDK's S3 client. Each request is a single
 * attempt: SDK retries are disabled and the HTTP client does not retry. A {@code Stored} result
 * means that the object is as durable as the store guarantees. {@link ObjectResult} describes the
 * state after an error.
 */
public final class AwsObjectStore implements ObjectStore {
  private final BucketConfig bucketConfig;
  private final S3ErrorMapper errorMapper;
  private final InFlightRequests inFlightRequests;
  private final LifecycleRuleValidator lifecycleRules;
  private final S3AsyncClient client;
  private final SharedS3Client shared;
  private final AtomicBoolean closed = new AtomicBoolean();

  private AwsObjectStore(BucketConfig bucketConfig, ProcessResources resources) {
    inFlightRequests = new InFlightRequests(resources);
    this.bucketConfig = bucketConfig;
    errorMapper = new S3ErrorMapper(bucketConfig);
    shared = SharedS3Client.acquire(bucketConfig, resources);
    client = shared.client();
    lifecycleRules =
        new LifecycleRuleValidator(client, bucketConfig.bucket(), SharedTimer.of(resources));
  }

  /** Creates a client for a tool, which works in the shared runtime. */
  public static AwsObjectStore open(BucketConfig bucketConfig) {
    return open(bucketConfig, ProcessResources.SHARED);
  }

  /**
   * Creates a client for a bucket without sending a request to it.
   *
   * @throws IllegalArgumentException if no region is given or found
   */
  public static AwsObjectStore open(BucketConfig bucketConfig, ProcessResources resources) {
    try {
      return new AwsObjectStore(bucketConfig, resources);
    } catch (SdkException e) {
      throw new IllegalArgumentException(
          "cannot create a client for bucket %s (%s); set the bucket's region"
              .formatted(bucketConfig.location(), e.getMessage()),
          e);
    }
  }

  @Override
  public void submit(ObjectRequest request, long timeoutNanos, Listener listener) {
    var deadline = new TransferDeadline(timeoutNanos, System.nanoTime());
    CompletableFuture<ObjectResult> response = inFlightRequests.begin(request, deadline, listener);
    shared.sendExecutor().execute(() -> send(request, deadline, response));
  }

  private void send(
      ObjectRequest request, TransferDeadline deadline, CompletableFuture<ObjectResult> response) {
    if (response.isDone()) {
      return;
    }
    try {
      Call<?> call = start(request, deadline);
      // Release the connection once the caller has stopped waiting.
      var _ = response.thenRun(() -> call.sent.cancel(true));
      var _ =
          call.result()
              .whenComplete((result, failure) ->
                  response.complete(failure == null ? result : errorMapper.map(request, failure)));
    } catch (Throwable e) {
      // Catch everything, because an uncaught exception on this thread would go unnoticed.
      response.complete(errorMapper.map(request, e));
    }
  }

  /** A request in flight, and the translation of its response. */
  private record Call<T>(CompletableFuture<T> sent, Function<T, ObjectResult> toResult) {
    CompletableFuture<ObjectResult> result() {
      return sent.thenApply(toResult);
    }
  }

  private Call<?> start(ObjectRequest request, TransferDeadline deadline) {
    return switch (request) {
      case ObjectRequest.Get get -> get(get, deadline);
      case ObjectRequest.Create create -> put(create, deadline);
      case ObjectRequest.Replace replace -> put(replace, deadline);
      case ObjectRequest.Put put -> put(put, deadline);
      case ObjectRequest.Delete delete -> delete(delete.key());
      case ObjectRequest.List list -> list(list.key(), list.continuation(), deadline);
    };
  }

  private Call<?> get(ObjectRequest.Get get, TransferDeadline deadline) {
    GetObjectRequest request =
        GetObjectRequest.builder()
            .bucket(bucketConfig.bucket())
            .key(get.key())
            .overrideConfiguration(reportingTo(deadline))
            .ifNoneMatch(get.unlessEtag())
            .build();
    return new Call<>(
        client.getObject(request, AsyncResponseTransformer.toBytes()),
        found ->
            requireEtag(
                found.response(),
                found.response().eTag(),
                etag -> new ObjectResult.Found(found.asByteArrayUnsafe(), etag)));
  }

  private Call<?> put(ObjectRequest request, TransferDeadline deadline) {
    byte[] bytes = request.bytes();
    PutObjectRequest.Builder put =
        PutObjectRequest.builder()
            .bucket(bucketConfig.bucket())
            .key(request.key())
            .overrideConfiguration(reportingTo(deadline))
            .contentType("application/octet-stream")
            .contentLength((long) bytes.length)
            .checksumCRC32C(bucketConfig.checksums() ? crc32c(bytes) : null);
    if (request instanceof ObjectRequest.Create) {
      put.ifNoneMatch("*");
    } else if (request instanceof ObjectRequest.Replace replace) {
      put.ifMatch(formatIfMatch(replace.etag()));
    }
    return new Call<>(
        client.putObject(put.build(), AsyncRequestBody.fromBytesUnsafe(bytes)),
        stored -> requireEtag(stored, stored.eTag(), ObjectResult.Stored::new));
  }

  private Call<?> delete(String key) {
    return new Call<>(
        client.deleteObject(request -> request.bucket(bucketConfig.bucket()).key(key)),
        deleted -> rejectIfHtml(deleted, new ObjectResult.Deleted()));
  }

  private Call<?> list(String prefix, @Nullable String continuation, TransferDeadline deadline) {
    var sent =
        client.listObjectsV2(
            ListObjectsV2Request.builder()
                .bucket(bucketConfig.bucket())
                .prefix(prefix)
                .overrideConfiguration(reportingTo(deadline))
                .continuationToken(continuation)
                .build());
    return new Call<>(sent, this::toListResult);
  }

  private ObjectResult toListResult(ListObjectsV2Response page) {
    if (page.isTruncated() == null && page.name() == null) {
      // Reject a body that is not a listing, because the SDK parses it as an empty list.
      return incompleteResponse(page, "an object listing");
    }
    List<ObjectResult.Item> items =
        page.contents().stream()
            .map(object -> new ObjectResult.Item(object.key(), object.size()))
            .toList();
    boolean more = Boolean.TRUE.equals(page.isTruncated());
    return rejectIfHtml(
        page, new ObjectResult.Listed(items, more ? page.nextContinuationToken() : null));
  }

  private ObjectResult requireEtag(
      SdkResponse response, @Nullable String etag, Function<String, ObjectResult> result) {
    return etag == null
        ? incompleteResponse(response, "an ETag")
        : rejectIfHtml(response, result.apply(etag));
  }

  /** Returns {@code result}, or an unknown outcome if the response is an HTML page. */
  private ObjectResult rejectIfHtml(SdkResponse response, ObjectResult result) {
    return S3ErrorMapper.isHtml(response.sdkHttpResponse())
        ? new ObjectResult.Unclear(
            bucketConfig.location() + ": received an HTML page instead of an S3 response")
        : result;
  }

  private ObjectResult incompleteResponse(SdkResponse response, String missingPart) {
    return rejectIfHtml(
        response,
        new ObjectResult.Unclear(
            bucketConfig.location() + ": received a response without " + missingPart));
  }

  private String formatIfMatch(String etag) {
    boolean quoted = etag.length() > 1 && etag.startsWith("\"") && etag.endsWith("\"");
    return quoted && !bucketConfig.quotedEtags() ? etag.substring(1, etag.length() - 1) : etag;
  }

  private static String crc32c(byte[] bytes) {
    return Base64.getEncoder()
        .encodeToString(
            ByteBuffer.allocate(Integer.BYTES)
                .putInt(Checksums.crc32c(bytes, 0, bytes.length))
                .array());
  }

  /**
   * Returns warnings about missing or harmful lifecycle rules for a key prefix. This call blocks.
   */
  public List<String> lifecycleWarnings(String prefix) {
    return lifecycleRules.validate(prefix, true);
  }

  /** Returns why the lifecycle rules forbid the creation of a group, if they do. Blocks. */
  public Optional<String> lifecycleRefusal(ObjectKeys keys) {
    return lifecycleRules
        .findHarmfulRule(keys)
        .map(problem -> "the bucket " + bucketConfig.location() + " is unsafe: " + problem);
  }

  /**
   * Checks the lifecycle rules in the background. Reports nothing about rules that it cannot read.
   */
  public void checkLifecycleRules(String prefix, Consumer<String> onWarning) {
    whileOpen(shared.adviceExecutor())
        .execute(() -> lifecycleRules.validate(prefix, false).forEach(onWarning));
  }

  /** Returns an executor for blocking work, which drops its tasks once this store is closed. */
  public Executor blockingExecutor() {
    return whileOpen(shared.blockingExecutor());
  }

  private Executor whileOpen(Executor executor) {
    return task ->
        executor.execute(() -> {
          if (!closed.get()) {
            task.run();
          }
        });
  }

  @Override
  public OptionalLong wallNanos() {
    return shared.clock().wallNanos(System.nanoTime());
  }

  @Override
  public SortedMap<String, Long> counters() {
    return inFlightRequests.counters();
  }

  @Override
  public void close() {
    inFlightRequests.close();
    if (closed.compareAndSet(false, true)) {
      shared.release();
    }
  }
}
