// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.core.port.ReplicaReport;
import io.quorate.disk.LogStorageType;
import io.quorate.sim.contract.Await;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Base class for crash and disk corruption tests on three replica processes with default timeouts.
 */
abstract class AbstractCrashAndRepairTest extends AbstractCrashTest {

  abstract String backend();

  @Override
  MultiProcessCluster startGroup() {
    return MultiProcessCluster.of(workDir, backend(), 3, "disk.log = rocksdb").startAll();
  }

  @Test
  @Tag("slow")
  void acknowledgedWritesSurviveCrashOfAllReplicas() {
    CrashScenarios.killAll(group, "b-");
  }

  /** Acknowledged entries that become corrupt are repaired without operator action. */
  @Test
  void corruptEntriesAreRepairedAndShownInStatus() throws IOException {
    String victim = "n3";
    CliResult.run(group.loadCommand("c-", 500)).assertSucceeds();
    group.awaitCaughtUp();
    restart(victim); // Restarting flushes RocksDB's write-ahead log to SST files.
    group.process(victim).close();
    FileCorruptor.corruptEntries(group.layout().data(victim), LogStorageType.ROCKSDB);

    group.startAll();
    group.awaitCaughtUp();
    Await.until(
        () -> repairedEntryCount(victim) > 0, () -> "nothing was repaired: " + group.reports());
    group.awaitStatus(status -> assertThat(status).contains("repaired slots"));
    assertThat(group.localItems(victim, "c-"))
        .isEqualTo(KvTestUtils.scanAll(client, "c-", ReadConsistency.LINEARIZABLE));
    group.process(victim).close();
    assertThat(FileCorruptor.inspectionVerdict(group.layout().data(victim))).startsWith("sound");
  }

  private void restart(String node) {
    group.process(node).close();
    group.startAll();
    group.awaitCaughtUp();
  }

  private long repairedEntryCount(String node) {
    ReplicaReport report = group.reports().get(node);
    String count = report == null ? null : report.protocol().details().get("repaired_slots");
    return count == null ? 0 : Long.parseLong(count);
  }
}
