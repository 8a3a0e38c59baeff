// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import io.quorate.sim.contract.ObjectStoreContract;
import io.quorate.sim.contract.ObjectStoreHarness;
import java.io.IOException;

/** Runs the object store contract with the AWS SDK adapter against the in-memory server. */
final class InMemoryS3ServerContractTest extends ObjectStoreContract {
  @Override
  public ObjectStoreHarness bucket() throws IOException {
    return EmbeddedS3Harness.start(S3Endpoint.Options.DIRECTORY_BUCKETS);
  }
}
