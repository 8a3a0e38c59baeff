// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.protocol.Now;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.shared.DiskMonitor;
import io.quorate.core.runtime.shared.HaltController;
import io.quorate.core.snapshot.SnapshotDownloadInfo;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SnapshotServerTest {
  private final List<SnapshotRef> listed =
      new ArrayList<>(
          List.of(new SnapshotRef("s", 1, 1, ChainHash.ROOT, 1, 0, new byte[0], 9, new byte[32])));

  @Test
  void downloadThatFindsDamageRequestsANewSnapshot() {
    SnapshotStore store = damagedStore();
    var halt = new HaltController(new ReplicaObserver() {}, (role, why) -> {});
    var disk = new DiskMonitor(null, null, true, null);
    var server =
        new SnapshotServer(
            store, new SnapshotLeases(), halt, new SnapshotScrubber(store, disk, () -> {}, halt));
    List<Boolean> replies = new ArrayList<>();

    server.submit(
        new SnapshotDownloadInfo.Query(1, "s", 0, 9), ReplyUtils.onReply(replies::add), 0);
    var _ = server.turn(new Now(0, 0));

    assertThat(replies).containsExactly(false);
    assertThat(disk.lacksSnapshot()).isTrue();
    assertThat(halt.isHalted()).isFalse();
  }

  /** Returns a store that lists its snapshot until a read finds the damage, as the disk does. */
  private SnapshotStore damagedStore() {
    return (SnapshotStore)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {SnapshotStore.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("readChunk")) {
                listed.clear();
                throw new StorageFault("s is damaged");
              }
              return method.getName().equals("list") ? listed : List.of();
            });
  }
}
