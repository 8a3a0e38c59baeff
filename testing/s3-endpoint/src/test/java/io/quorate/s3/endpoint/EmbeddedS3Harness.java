// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import io.quorate.core.port.ObjectStore;
import io.quorate.s3.aws.AwsObjectStore;
import io.quorate.s3.aws.BucketConfig;
import io.quorate.sim.contract.ObjectStoreHarness;
import java.io.IOException;

/** A bucket on an embedded server, accessed through the AWS SDK. */
record EmbeddedS3Harness(S3Endpoint endpoint) implements ObjectStoreHarness {
  static final BucketConfig.AccessKeys KEYS = new BucketConfig.AccessKeys("any", "thing");

  static EmbeddedS3Harness start(S3Endpoint.Options options) throws IOException {
    return new EmbeddedS3Harness(S3Endpoint.start(options));
  }

  static BucketConfig access(S3Endpoint endpoint) {
    return BucketConfig.forEndpoint(endpoint.uri(), "orders").withKeys(KEYS);
  }

  @Override
  public ObjectStore open() {
    return AwsObjectStore.open(access(endpoint));
  }

  @Override
  public int rounds() {
    return 10;
  }

  @Override
  public void close() {
    endpoint.close();
  }
}
