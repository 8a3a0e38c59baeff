// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import io.quorate.core.port.LogStore;
import io.quorate.sim.memory.MemoryLogStore;
import java.util.Optional;

final class MemoryLogStoreTest extends LogStoreContract {
  @Override
  public LogStoreHarness disk() {
    return new Adapter(new MemoryLogStore.Disk());
  }

  private record Adapter(MemoryLogStore.Disk disk) implements LogStoreHarness {
    @Override
    public LogStore open() {
      return disk.open();
    }

    @Override
    public Optional<LogStoreHarness> crashCopy() {
      return Optional.of(new Adapter(disk.copy()));
    }

    @Override
    public boolean corrupt(long slot, int offset) {
      return disk.corrupt(slot, offset);
    }

    @Override
    public boolean corruptHeader(long slot) {
      return disk.corruptHeader(slot);
    }

    @Override
    public boolean misdirect(long slot, long other) {
      return disk.misdirect(slot, other);
    }

    @Override
    public boolean corruptHardState() {
      return disk.corruptHardState();
    }
  }
}
