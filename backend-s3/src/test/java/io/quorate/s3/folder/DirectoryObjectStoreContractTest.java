// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.folder;

import io.quorate.core.port.ObjectStore;
import io.quorate.sim.contract.ObjectStoreContract;
import io.quorate.sim.contract.ObjectStoreHarness;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

final class DirectoryObjectStoreContractTest extends ObjectStoreContract {
  @TempDir Path tempDir;

  @Override
  public ObjectStoreHarness bucket() {
    return new ObjectStoreHarness() {
      @Override
      public ObjectStore open() throws IOException {
        return DirectoryObjectStore.open(tempDir);
      }

      @Override
      public int rounds() {
        return 20;
      }
    };
  }
}
