// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws;

import io.quorate.s3.request.TransferDeadline;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.async.SdkPublisher;
import software.amazon.awssdk.core.interceptor.SdkInternalExecutionAttribute;
import software.amazon.awssdk.http.SdkHttpExecutionAttribute;
import software.amazon.awssdk.http.SdkHttpExecutionAttributes;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.http.async.AsyncExecuteRequest;
import software.amazon.awssdk.http.async.SdkAsyncHttpClient;
import software.amazon.awssdk.http.async.SdkAsyncHttpResponseHandler;
import software.amazon.awssdk.http.async.SdkHttpContentPublisher;

/**
 * Reports the progress of each request to its {@link TransferDeadline}, and the date of each
 * response to the {@link StoreClock}. This is done in the HTTP client, because the higher layers of
 * the SDK may buffer a whole body to sign it.
 */
record ProgressReportingHttpClient(SdkAsyncHttpClient client, StoreClock clock)
    implements SdkAsyncHttpClient {
  private static final int SLICE_BYTES = 32 << 10;
  private static final SdkHttpExecutionAttribute<TransferDeadline> DEADLINE =
      new SdkHttpExecutionAttribute<>(TransferDeadline.class) {};

  /** Returns the options that make a request report its progress. */
  static AwsRequestOverrideConfiguration reportingTo(TransferDeadline deadline) {
    return AwsRequestOverrideConfiguration.builder()
        .putExecutionAttribute(
            SdkInternalExecutionAttribute.SDK_HTTP_EXECUTION_ATTRIBUTES,
            SdkHttpExecutionAttributes.builder().put(DEADLINE, deadline).build())
        .build();
  }

  @Override
  public CompletableFuture<Void> execute(AsyncExecuteRequest request) {
    TransferDeadline deadline = request.httpExecutionAttributes().getAttribute(DEADLINE);
    if (deadline == null) {
      return client.execute(request);
    }
    return client.execute(
        AsyncExecuteRequest.builder()
            .request(request.request())
            .requestContentPublisher(new RequestBody(request.requestContentPublisher(), deadline))
            .responseHandler(new ResponseHandler(request.responseHandler(), deadline, clock))
            .fullDuplex(request.fullDuplex())
            .metricCollector(request.metricCollector().orElse(null))
            .httpExecutionAttributes(request.httpExecutionAttributes())
            .build());
  }

  @Override
  public String clientName() {
    return client.clientName();
  }

  @Override
  public void close() {
    client.close();
  }

  /** Publishes a body in slices, which the connection requests as it sends the earlier ones. */
  private record RequestBody(SdkHttpContentPublisher body, TransferDeadline deadline)
      implements SdkHttpContentPublisher {
    @Override
    public Optional<Long> contentLength() {
      return body.contentLength();
    }

    @Override
    public void subscribe(Subscriber<? super ByteBuffer> subscriber) {
      SdkPublisher.adapt(body)
          .flatMapIterable(RequestBody::slices)
          .map(slice -> {
            deadline.onSent(slice.remaining(), System.nanoTime());
            return slice;
          })
          .subscribe(subscriber);
    }

    private static List<ByteBuffer> slices(ByteBuffer buffer) {
      List<ByteBuffer> slices = new ArrayList<>();
      for (int at = buffer.position(); at < buffer.limit(); at += SLICE_BYTES) {
        slices.add(buffer.slice(at, Math.min(SLICE_BYTES, buffer.limit() - at)));
      }
      return slices;
    }
  }

  private record ResponseHandler(
      SdkAsyncHttpResponseHandler handler, TransferDeadline deadline, StoreClock clock)
      implements SdkAsyncHttpResponseHandler {
    @Override
    public void onHeaders(SdkHttpResponse headers) {
      headers
          .firstMatchingHeader("Date")
          .ifPresent(date -> clock.onDateHeader(date, System.nanoTime()));
      handler.onHeaders(headers);
    }

    @Override
    public void onStream(Publisher<ByteBuffer> stream) {
      handler.onStream(
          SdkPublisher.adapt(stream)
              .map(bytes -> {
                deadline.onReceived(bytes.remaining(), System.nanoTime());
                return bytes;
              }));
    }

    @Override
    public void onError(Throwable error) {
      handler.onError(error);
    }
  }
}
