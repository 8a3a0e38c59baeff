// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.it.store.CephGateway;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;

/**
 * Tests three replica processes whose log is in a Ceph bucket. Run it with {@code external.sh
 * ceph}, which provides the credentials.
 */
class CephReplicasTest extends AbstractExternalStoreTest {
  @AutoClose private CephGateway gateway;

  @Override
  MultiProcessCluster startGroup() throws IOException {
    gateway = CephGateway.start(workDir.resolve("ceph"));
    return startOnBucket(CephGateway.BUCKET, "" + gateway.url(), "s3.region = us-east-1");
  }

  @Override
  void crashAndRestartStore() {
    gateway.crash();
  }
}
