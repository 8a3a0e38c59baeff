// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws;

import io.netty.channel.ChannelOption;
import io.quorate.core.runtime.ProcessResource;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.ThreadPools;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.nio.netty.NettyNioAsyncHttpClient;
import software.amazon.awssdk.http.nio.netty.SdkEventLoopGroup;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.S3AsyncClientBuilder;
import software.amazon.awssdk.services.s3.S3Configuration;

/**
 * The SDK client, connections and threads of all open stores that have the same bucket settings.
 * Other buckets get their own, so that an outage of one cannot use up the connections of another.
 */
final class SharedS3Client {
  private static final int CONNECTIONS_MAX = 1024;
  private static final int PENDING_ACQUIRES_MAX = 10_000;
  private static final int NETWORK_THREADS = 2;
  private static final int SENDER_THREADS = 8;
  private static final HeapAllocator ALLOCATOR = new HeapAllocator();
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  /**
   * The HTTP client's timeout. It is deliberately long, so that the per-request timeout expires
   * first.
   */
  private static final Duration NETWORK_TIMEOUT = Duration.ofMinutes(2);

  private static final ProcessResource<Map<BucketConfig, SharedS3Client>> OPEN =
      new ProcessResource<>(_ -> new ConcurrentHashMap<>());

  private final Map<BucketConfig, SharedS3Client> open;
  private final BucketConfig bucketConfig;
  private final SdkEventLoopGroup eventLoopGroup;
  private final StoreClock clock = new StoreClock();
  private final S3AsyncClient client;
  private final Executor sendExecutor;
  private final Executor blockingExecutor;
  private final Executor adviceExecutor;
  private int users; // Accessed only within OPEN.compute.

  private SharedS3Client(BucketConfig bucketConfig, ProcessResources resources) {
    open = resources.get(OPEN);
    sendExecutor = ThreadPools.bounded(resources, "s3-send", SENDER_THREADS);
    blockingExecutor = ThreadPools.bounded(resources, "s3-probe", 4);
    adviceExecutor = ThreadPools.bounded(resources, "s3-advice", 1);
    this.bucketConfig = bucketConfig;
    eventLoopGroup =
        SdkEventLoopGroup.builder()
            .numberOfThreads(NETWORK_THREADS)
            .threadFactory(ThreadPools.factory(resources, "s3-network"))
            .build();
    try {
      client = buildClient(bucketConfig, eventLoopGroup, clock);
    } catch (RuntimeException e) {
      var _ = eventLoopGroup.eventLoopGroup().shutdownGracefully(0, 1, TimeUnit.SECONDS);
      throw e;
    }
  }

  /** Returns the client for a bucket. The caller must call {@link #release} exactly once. */
  static SharedS3Client acquire(BucketConfig bucketConfig, ProcessResources resources) {
    return resources
        .get(OPEN)
        .compute(
            bucketConfig,
            (key, known) -> {
              SharedS3Client shared = known == null ? new SharedS3Client(key, resources) : known;
              shared.users++;
              return shared;
            });
  }

  /** Closes the client if this was its last user. */
  void release() {
    if (open.compute(bucketConfig, (key, known) -> --users == 0 ? null : known) == null) {
      client.close();
      var _ = eventLoopGroup.eventLoopGroup().shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }

  StoreClock clock() {
    return clock;
  }

  S3AsyncClient client() {
    return client;
  }

  /** Returns the executor for sending. Signing takes time, and loading credentials may block. */
  Executor sendExecutor() {
    return sendExecutor;
  }

  /** Returns the executor for tasks that wait for requests, and so must not occupy the senders. */
  Executor blockingExecutor() {
    return blockingExecutor;
  }

  /** Returns the executor for optional checks, which must not delay the creation of a group. */
  Executor adviceExecutor() {
    return adviceExecutor;
  }

  private static S3AsyncClient buildClient(
      BucketConfig bucketConfig, SdkEventLoopGroup eventLoopGroup, StoreClock clock) {
    // The Netty client neither blocks a thread nor resends a request after a lost connection. SDK
    // retries are off too, because repeating a conditional write that has succeeded returns 412.
    var netty =
        NettyNioAsyncHttpClient.builder()
            .eventLoopGroup(eventLoopGroup)
            .putChannelOption(ChannelOption.ALLOCATOR, ALLOCATOR)
            .maxConcurrency(CONNECTIONS_MAX)
            .maxPendingConnectionAcquires(PENDING_ACQUIRES_MAX)
            .connectionTimeout(CONNECT_TIMEOUT)
            .connectionAcquisitionTimeout(NETWORK_TIMEOUT)
            .readTimeout(NETWORK_TIMEOUT)
            .writeTimeout(NETWORK_TIMEOUT)
            .tcpKeepAlive(true);
    S3AsyncClientBuilder builder =
        S3AsyncClient.builder()
            .httpClientBuilder(defaults ->
                new ProgressReportingHttpClient(netty.buildWithDefaults(defaults), clock))
            .overrideConfiguration(o -> o.retryStrategy(AwsRetryStrategy.doNotRetry()))
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            // Disable chunked encoding. Not all servers support it, and the request bodies are
            // small enough to send in one piece.
            .serviceConfiguration(
                S3Configuration.builder()
                    .pathStyleAccessEnabled(bucketConfig.pathStyle())
                    .chunkedEncodingEnabled(false)
                    // Disable "Expect: 100-continue". Some servers never respond to it, which would
                    // make the SDK wait indefinitely.
                    .expectContinueEnabled(false)
                    .build());
    BucketConfig.AccessKeys keys = bucketConfig.keys();
    builder.credentialsProvider(
        keys == null
            ? DefaultCredentialsProvider.builder().build()
            : StaticCredentialsProvider.create(
                AwsBasicCredentials.create(keys.accessKeyId(), keys.secret())));
    URI endpoint = bucketConfig.endpoint();
    String region = bucketConfig.region();
    if (endpoint != null) {
      builder.endpointOverride(endpoint);
      builder.region(region == null ? configuredRegion() : Region.of(region));
    } else if (region != null) {
      builder.region(Region.of(region));
    }
    return builder.build();
  }

  /**
   * Returns the region from the environment or profile, or us-east-1 if none is set. Instance
   * metadata is not queried, because most non-AWS servers accept any region name.
   */
  private static Region configuredRegion() {
    var regionProvider =
        new AwsRegionProviderChain(
            new SystemSettingsRegionProvider(), new AwsProfileRegionProvider());
    try {
      return regionProvider.getRegion();
    } catch (SdkClientException e) {
      return Region.US_EAST_1;
    }
  }
}
