// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.disk.LogStorageType;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Base class for tests that corrupt the files of a stopped replica and restart it. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class AbstractCorruptionTest {
  private final LogStorageType kind;
  @AutoClose private StoppedReplicaFixture victim;

  AbstractCorruptionTest(LogStorageType kind) {
    this.kind = kind;
  }

  @BeforeAll
  void start(@TempDir Path tempDir) throws IOException {
    String log = kind.name().toLowerCase(Locale.ROOT);
    victim = new StoppedReplicaFixture(tempDir, "disk.log = " + log);
  }

  @BeforeEach
  void restoreFiles() throws IOException {
    victim.restore();
  }

  /**
   * The replica must either refuse to start or repair the damage. It must never serve corrupt data.
   */
  @ParameterizedTest
  @ValueSource(strings = {"middle of log", "end of log", "marker"})
  void corruptionIsRepairedOrPreventsStart(String what) throws IOException {
    FileCorruptor.damage(victim.files(), kind, what);

    TestProcess process = victim.group().start(StoppedReplicaFixture.NODE);
    Await.until(
        () -> !process.isAlive() || process.out().contains("is ready"),
        () -> "the replica neither started nor exited" + process.output());

    if (process.isAlive()) {
      victim.assertRecovers();
    } else {
      int code = process.awaitExit();
      StoppedReplicaFixture.assertRefused(
          new CliResult(code, process.out(), process.err()), victim.files().toString());
      victim.assertNothingLost();
    }
  }

  /** The replica must refuse to start if it cannot determine its identity or open its log. */
  @ParameterizedTest
  @ValueSource(strings = {"identity", "log files"})
  void unreadableIdentityOrLogPreventsStart(String what) throws IOException {
    FileCorruptor.damage(victim.files(), kind, what);

    victim.assertStartRefused(victim.files().toString());
    victim.assertNothingLost();
  }

  /**
   * Corrupt log entries are repaired automatically if the redundant copies of their headers are
   * intact.
   */
  @Test
  void corruptEntriesAreRepairedFromPeers() throws IOException {
    if (kind == LogStorageType.ROCKSDB) {
      victim.restart(); // Restarting flushes RocksDB's write-ahead log to SST files.
    }
    FileCorruptor.corruptEntries(victim.files(), kind);

    victim.assertRecovers();
    assertThat(FileCorruptor.inspectionVerdict(victim.files())).startsWith("sound");
  }
}
