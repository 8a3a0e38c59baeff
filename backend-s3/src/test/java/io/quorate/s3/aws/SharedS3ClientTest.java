// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.runtime.ProcessResources;
import java.net.URI;
import org.junit.jupiter.api.Test;

final class SharedS3ClientTest {
  @Test
  void clientLivesUntilItsLastStoreIsClosed() {
    BucketConfig bucket =
        BucketConfig.forEndpoint(URI.create("http://127.0.0.1:1"), "shared")
            .withKeys(new BucketConfig.AccessKeys("a", "b"));
    AwsObjectStore first = AwsObjectStore.open(bucket);
    SharedS3Client shared = current(bucket);
    AwsObjectStore second = AwsObjectStore.open(bucket);
    first.close();
    first.close();
    assertThat(current(bucket)).isSameAs(shared);
    assertThat(current(bucket.withKeys(new BucketConfig.AccessKeys("a", "c")))).isNotSameAs(shared);
    second.close();
    assertThat(current(bucket)).isNotSameAs(shared);
  }

  private static SharedS3Client current(BucketConfig bucket) {
    SharedS3Client client = SharedS3Client.acquire(bucket, ProcessResources.SHARED);
    client.release();
    return client;
  }
}
