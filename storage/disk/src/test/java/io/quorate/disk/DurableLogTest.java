// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.Entry;
import io.quorate.core.port.LogStore.StorageFault;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Tests disk-specific log behavior that the contract suite does not cover, for each log format. */
class DurableLogTest extends LogRecoveryTestBase {

  @Test
  void writeGroupNeedsOneSync() {
    use(store -> {
      LogMetrics meter = store.metrics();
      store.write(
          List.of(
              log.append(log.random(1, 3, 100)),
              log.append(log.random(1, 3, 100)),
              log.append(log.random(1, 3, 100))));
      assertThat(meter.syncs() - meter.markerSyncs()).isEqualTo(1);

      store.write(List.of(log.append(List.of())));
      assertThat(meter.syncs() - meter.markerSyncs()).isEqualTo(1);
      // A hard state change, such as a vote, also causes an fsync of the sync marker.
      long markerSyncs = meter.markerSyncs();
      store.write(List.of(log.write(new byte[] {1}, 0, null, List.of())));
      assertThat(meter.syncs() - meter.markerSyncs()).isEqualTo(2);
      assertThat(meter.markerSyncs()).isGreaterThan(markerSyncs);
    });
  }

  @Test
  void closedStoreRejectsCalls() throws Exception {
    DiskStorage storage = open();
    DurableLog store = storage.log();
    store.recover(null, 1);
    appendMany(store, 200, 1000);
    AtomicBoolean started = new AtomicBoolean();
    List<CompletableFuture<Void>> readers = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      readers.add(
          CompletableFuture.runAsync(() -> {
            while (true) {
              try {
                List<Entry> entries = store.read(1, 200, 1 << 20);
                assertThat(entries).hasSize(200);
                started.set(true);
              } catch (StorageFault closed) {
                assertThat(closed).hasMessageContaining("is closed");
                return;
              }
            }
          }));
    }
    while (!started.get()) {
      Thread.onSpinWait();
    }
    storage.close();
    for (CompletableFuture<Void> reader : readers) {
      reader.get();
    }
    assertThatThrownBy(() -> appendMany(store, 1, 1))
        .isInstanceOf(StorageFault.class)
        .hasMessageContaining("is closed");
    storage.close();
  }

  @Test
  void rejectsAccessBeforeRecovery() {
    try (DiskStorage storage = open()) {
      assertThatThrownBy(() -> appendMany(storage.log(), 1, 1))
          .isInstanceOf(InvariantViolation.class)
          .hasMessageContaining("before recover()");
      assertThatThrownBy(() -> storage.log().read(1, 1, 1)).isInstanceOf(InvariantViolation.class);
    }
  }

  @Test
  void storesHardStateTooLargeForMarker() {
    byte[] hardState = new byte[SyncMarker.HARD_STATE_BYTES_MAX + 1];
    hardState[7] = 7;
    use(store -> store.write(List.of(log.write(hardState, 0, null, log.random(1, 1, 10)))));

    assertRecovers(1, true, hardState);
  }
}
