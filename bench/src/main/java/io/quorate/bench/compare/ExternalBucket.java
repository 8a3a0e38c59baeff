// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import com.typesafe.config.ConfigFactory;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.node.config.ConfigDocument;
import io.quorate.node.config.ConfigSection;
import io.quorate.s3.aws.AwsObjectStore;
import io.quorate.s3.aws.BucketConfig;
import io.quorate.s3.request.BlockingObjectStoreClient;
import io.quorate.s3.storage.StoreLocation;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * A unique key prefix in the bucket given by {@code --s3}. Closing this object deletes all objects
 * under the prefix.
 */
final class ExternalBucket implements AutoCloseable {
  private static final String SECTION = "quorate.s3";
  private static final long REQUEST_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int CHECK_ATTEMPTS = 2;

  /** The time to wait for PUTs that were in flight when the replicas stopped. */
  private static final Duration DRAIN_TIME = Duration.ofMillis(500);

  private final BucketConfig access;
  private final String prefix;

  ExternalBucket(CompareOptions options) {
    Map<String, String> settings = new TreeMap<>();
    settings.put(SECTION + ".endpoint", String.valueOf(options.store().url()));
    settings.putAll(options.qualifiedSettings());
    ConfigSection section = new ConfigDocument(ConfigFactory.parseMap(settings)).section(SECTION);
    access = StoreLocation.access(section, section.text("bucket", options.store().bucket()));
    String parent = section.text("prefix", "");
    prefix =
        parent
            + (parent.isEmpty() || parent.endsWith("/") ? "" : "/")
            + "quorate-compare-"
            + UUID.randomUUID();
  }

  String prefix() {
    return prefix;
  }

  /**
   * Checks that objects can be listed, deleted and written.
   *
   * @throws RunFailedException if a request fails; the message includes the cause
   */
  void checkAccess() {
    String key = prefix + "/access-check";
    try (ObjectStore store = AwsObjectStore.open(access)) {
      require(store, new ObjectRequest.List(prefix + "/", null));
      // Test deletion first so that the check never writes an object that it is not permitted to
      // delete.
      require(store, new ObjectRequest.Delete(key));
      require(store, new ObjectRequest.Put(key, new byte[1]));
      require(store, new ObjectRequest.Delete(key));
    }
  }

  private void require(ObjectStore store, ObjectRequest request) {
    ObjectResult result;
    int attempts = 0;
    do {
      result = BlockingObjectStoreClient.sendOnce(store, request, REQUEST_TIMEOUT_NANOS).join();
    } while (result.isTransient() && ++attempts < CHECK_ATTEMPTS);
    String cause =
        switch (result) {
          case ObjectResult.Refused refused -> refused.what();
          case ObjectResult.Unclear unclear -> unclear.what();
          default -> result.isTransient() ? "the store is overloaded" : null;
        };
    if (cause != null) {
      throw new RunFailedException(
          "cannot use bucket %s: %s. Check --s3, --s3-bucket and your credentials"
              .formatted(access.location(), cause.replace(access.location() + ": ", "")));
    }
  }

  @Override
  public void close() {
    try (ObjectStore store = AwsObjectStore.open(access)) {
      BlockingObjectStoreClient bucket = BlockingObjectStoreClient.forInspection(store);
      bucket.deleteAll(bucket.listKeys(prefix + "/"));
      Thread.sleep(DRAIN_TIME);
      bucket.deleteAll(bucket.listKeys(prefix + "/"));
    } catch (IOException e) {
      throw new RunFailedException(
          "cannot delete the objects under %s/ in bucket %s: %s. Delete them manually"
              .formatted(prefix, access.location(), e.getMessage()),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
