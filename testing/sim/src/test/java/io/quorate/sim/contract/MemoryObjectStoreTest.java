// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.sim.memory.MemoryObjectStore;

final class MemoryObjectStoreTest extends ObjectStoreContract {
  @Override
  public ObjectStoreHarness bucket() {
    return new MemoryObjectStore.Bucket()::open;
  }
}
