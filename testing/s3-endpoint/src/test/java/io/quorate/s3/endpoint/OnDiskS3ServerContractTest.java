// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.endpoint;

import io.quorate.sim.contract.ObjectStoreContract;
import io.quorate.sim.contract.ObjectStoreHarness;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the object store contract against a directory-backed server. It is in the slow suite because
 * faster tests cover the directory store and the server separately.
 */
@Tag("slow")
final class OnDiskS3ServerContractTest extends ObjectStoreContract {
  @TempDir Path tempDir;

  @Override
  public ObjectStoreHarness bucket() throws IOException {
    return EmbeddedS3Harness.start(S3Endpoint.Options.DEFAULT.withFolder(tempDir));
  }
}
