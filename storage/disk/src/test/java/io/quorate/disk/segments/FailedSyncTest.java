// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.segments;

import static io.quorate.sim.mutant.SourceMutant.named;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.disk.files.DurableFiles;
import io.quorate.sim.mutant.SourceMutant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that all recovered entries are durable, even if a failed fsync left them only in the page
 * cache. See {@link FailingSyncDisk}.
 */
final class FailedSyncTest {

  @Test
  void recoveryRewritesDataAfterFailedSync() throws IOException {
    try (TestLog log = new TestLog()) {
      log.open(true);
      log.write(300);
      log.writeWithFailedSync(300);
      log.open(true);
      assertThat(log.acknowledged).as("the entry is still in the page cache").isEqualTo(2);
      log.losePower();
      log.open(true);
    }
  }

  /**
   * Verifies that {@code recoveryRewritesDataAfterFailedSync} fails if recovery syncs the recovered
   * data without rewriting it.
   */
  @Test
  void detectsMutantThatSyncsWithoutRewriting() throws ReflectiveOperationException {
    SourceMutant mutant =
        named("sync recovered data without rewriting it")
            .replace(SegmentRecovery.class, "segment.rewrite(lastBegin, end);", "");
    assertThat(mutant.runTest(FailedSyncTest.class, "recoveryRewritesDataAfterFailedSync"))
        .contains("acknowledged entries must survive");
  }

  @Test
  void survivesFailedSyncDuringRecovery() throws IOException {
    try (TestLog log = new TestLog()) {
      log.open(true);
      log.writeWithFailedSync(9_000);
      for (int i = 0; i < 2; i++) {
        log.disk.failSyncs(1);
        assertThatThrownBy(() -> log.open(true))
            .isInstanceOf(StorageFault.class)
            .hasMessageContaining("failed to open the log");
      }
      log.open(true);
      log.write(100);
      log.losePower();
      log.open(true);
      assertThat(log.acknowledged).isEqualTo(2);
    }
  }

  /**
   * Once fsync is enabled, any recovered entry may be acknowledged, so all existing segments must
   * be synced.
   */
  @Test
  void enablingSyncFlushesEarlierWrites() throws IOException {
    try (TestLog log = new TestLog()) {
      log.open(false);
      for (int i = 0; i < 20; i++) {
        log.write(9_000);
      }
      log.files.close();
      log.open(true);
      log.losePower();
      log.open(true);
      assertThat(log.acknowledged).isEqualTo(20);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void acknowledgedEntriesSurviveRandomFailures(boolean direct) throws IOException {
    for (int seed = 1; seed <= 10; seed++) {
      Random random = new Random(seed);
      try (TestLog log = new TestLog()) {
        log.disk.allowsDirect = direct;
        log.segmentBytes = random.nextBoolean() ? 64 << 10 : 1 << 20;
        log.open(true);
        for (int step = 0; step < 40; step++) {
          int bytes = 1 + random.nextInt(random.nextBoolean() ? 200 : 12_000);
          switch (random.nextInt(10)) {
            case 0 -> {
              log.writeWithFailedSync(bytes);
              log.open(true);
            }
            case 1 -> {
              log.losePower();
              log.open(true);
            }
            case 2 -> {
              log.files.close();
              log.open(true);
            }
            case 3 -> log.files.releaseResources();
            case 4 -> log.write(bytes + (1 << 20)); // Too large for direct I/O.
            case 5 -> log.write(bytes + (256 << 10)); // Needs several direct buffers.
            default -> log.write(bytes);
          }
        }
        log.losePower();
        log.open(true);
        assertThat(log.disk.directWrites > 0).as("uses direct I/O").isEqualTo(direct);
      }
    }
  }

  @Test
  void firstWriteRefusesAReplacedSegment() throws IOException {
    try (TestLog log = new TestLog()) {
      log.open(true);
      log.write(100);
      log.files.close();
      log.open(true);
      for (Path file : DurableFiles.list(log.directory)) {
        Path copy = Files.copy(file, log.directory.resolve("copy"));
        Files.move(copy, file, StandardCopyOption.REPLACE_EXISTING);
      }

      assertThatThrownBy(() -> log.write(100)).hasMessageContaining("was replaced");
    }
  }

  /** A log under test, with a record of its acknowledged entries. */
  private static final class TestLog implements AutoCloseable {
    final FailingSyncDisk disk = new FailingSyncDisk();
    final Path directory = Files.createTempDirectory("quorate-sync-");

    /** The encoded entries of all attempted writes, including failed ones, starting at slot 1. */
    final List<byte[]> written = new ArrayList<>();

    long segmentBytes = 64 << 10;
    SegmentFiles files = SegmentFiles.open(directory, options(true), 0, disk);
    int acknowledged;

    TestLog() throws IOException {
      files.close();
    }

    private SegmentOptions options(boolean sync) {
      return new SegmentOptions(sync, segmentBytes, 1, ProcessResources.SHARED);
    }

    /** Reopens the log as after a restart, and treats all recovered entries as acknowledged. */
    void open(boolean sync) {
      files = SegmentFiles.open(directory, options(sync), 0, disk);
      int found = 0;
      while (files.entry(found + 1) != null) {
        assertThat(files.entry(found + 1)).isEqualTo(written.get(found));
        found++;
      }
      assertThat(found)
          .as("acknowledged entries must survive")
          .isGreaterThanOrEqualTo(acknowledged);
      written.subList(found, written.size()).clear();
      acknowledged = found;
    }

    void write(int bytes) {
      long slot = acknowledged + 1;
      byte[] frame = new byte[bytes];
      Arrays.fill(frame, (byte) (31 * slot + bytes));
      written.add(frame);
      files.write(changes -> {
        changes.putEntry(slot, frame);
        changes.putHeader(slot, new byte[] {1, 2, 3, 4});
        return true;
      });
      acknowledged++;
    }

    void writeWithFailedSync(int bytes) {
      disk.failSyncs(1);
      assertThatThrownBy(() -> write(bytes))
          .isInstanceOf(StorageFault.class)
          .hasMessageContaining("Input/output error");
      files.close();
    }

    void losePower() throws IOException {
      files.close();
      disk.losePower();
    }

    @Override
    public void close() throws IOException {
      files.close();
      DurableFiles.delete(directory);
    }
  }
}
