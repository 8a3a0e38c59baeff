// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.effect;

import static io.quorate.it.effect.OrderProcessingStateMachine.bytes;
import static io.quorate.it.effect.OrderProcessingStateMachine.handle;
import static io.quorate.it.effect.OrderProcessingStateMachine.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.effect.GivenUp;
import io.quorate.s3.aws.effect.S3Effects;
import io.quorate.s3.endpoint.FaultConfig;
import io.quorate.s3.endpoint.S3Endpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.HeadObjectRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

@Timeout(60)
@Tag("full")
class S3EffectsTest {
  private static final int ORDERS = 30;

  private S3Endpoint endpoint;
  private S3AsyncClient client;

  @BeforeEach
  void open() throws IOException {
    endpoint = S3Endpoint.start(S3Endpoint.Options.DIRECTORY_BUCKETS.withBucket("receipts"));
    client =
        S3AsyncClient.builder()
            .endpointOverride(endpoint.uri())
            .forcePathStyle(true)
            .region(Region.US_EAST_1)
            .credentialsProvider(
                StaticCredentialsProvider.create(AwsBasicCredentials.create("any", "thing")))
            .overrideConfiguration(o -> o.retryStrategy(AwsRetryStrategy.doNotRetry()))
            .build();
  }

  @AfterEach
  void close() {
    client.close();
    endpoint.close();
  }

  private static PutObjectRequest request(String key) {
    return PutObjectRequest.builder().bucket("receipts").key(key).build();
  }

  private S3Effects receiptHandler() {
    return S3Effects.by(client, order -> new S3Effects.NewObject(request(text(order)), order))
        .onDone(order -> bytes(text(order) + " filed"));
  }

  private String readObject(String key) {
    return client
        .getObject(get -> get.bucket("receipts").key(key), AsyncResponseTransformer.toBytes())
        .join()
        .asUtf8String();
  }

  @Test
  void retriesRecognizeOwnObjectsDespiteLostResponses(@TempDir Path tempDir) throws IOException {
    endpoint.setFaults(FaultConfig.parse("lost=0.3,late=0.1,errors=0.1,conflicts=0.1"));
    OrderProcessingStateMachine.placeOrders(ORDERS, "filed", receiptHandler(), tempDir);
    endpoint.setFaults(FaultConfig.NONE);
    assertThat(endpoint.objectKeys()).hasSize(ORDERS);
    assertThat(readObject("o7")).isEqualTo("o7");
  }

  @Test
  void retryRecognizesEncryptedObjectWithCapitalizedHeaders() throws Exception {
    S3AsyncClient store =
        new S3AsyncClient() {
          @Override
          public CompletableFuture<PutObjectResponse> putObject(
              PutObjectRequest request, AsyncRequestBody body) {
            return CompletableFuture.failedFuture(S3Exception.builder().statusCode(412).build());
          }

          @Override
          public CompletableFuture<HeadObjectResponse> headObject(HeadObjectRequest request) {
            if (!"made-up".equals(request.sseCustomerKey())) {
              return CompletableFuture.failedFuture(S3Exception.builder().statusCode(400).build());
            }
            return CompletableFuture.completedFuture(
                HeadObjectResponse.builder()
                    .metadata(Map.of("Quorate-Effect", "shop/1.0"))
                    .build());
          }

          @Override
          public String serviceName() {
            return SERVICE_NAME;
          }

          @Override
          public void close() {}
        };
    PutObjectRequest encrypted = request("o1").toBuilder().sseCustomerKey("made-up").build();
    S3Effects receipts =
        S3Effects.by(store, order -> new S3Effects.NewObject(encrypted, order))
            .onDone(order -> order);

    assertThat(handle(receipts, "o1", "shop/1.0", 1)).asString().isEqualTo("o1");
  }

  @Test
  void foreignObjectsAreNotOverwritten() throws Exception {
    client.putObject(request("o1"), AsyncRequestBody.fromString("o1")).join();
    assertThatThrownBy(() -> handle(receiptHandler(), "o1", "shop/1.0", 1))
        .isInstanceOf(GivenUp.class)
        .hasMessageContaining("o1 already exists in bucket receipts, created by another writer");

    handle(receiptHandler(), "o2", "shop/2.0", 1);
    assertThatThrownBy(() -> handle(receiptHandler(), "o2", "shop/3.0", 1))
        .isInstanceOf(GivenUp.class)
        .hasMessageContaining("by effect shop/2.0");
  }
}
