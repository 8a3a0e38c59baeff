// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.samples.kv.KvClient;
import io.quorate.samples.kv.KvResult.Item;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Tests a bucket that was rolled back, swapped or corrupted. The replica must halt with a one-line
 * error and leave the bucket unchanged. Once the objects are restored, all data must be readable.
 */
@Tag("slow")
@Timeout(300)
@ResourceLock(MultiProcessCluster.CPU)
class DamagedBucketTest {
  private static final String NODE = "n1";
  private static final int KEYS = 20;

  @TempDir private Path tempDir;
  @AutoClose private MultiProcessCluster group;
  private List<Item> written;

  /** Starts a replica, writes some keys, and kills it. */
  @BeforeEach
  void write() {
    group = MultiProcessCluster.of(tempDir, "s3", 1, "").startAll();

    try (KvClient store = KvClient.open(group.client().log()).join()) {
      for (int i = 0; i < KEYS; i++) {
        store.put("key-" + i, "value").join();
      }
    }
    written = contents();
    kill();
  }

  private Path bucket() {
    return tempDir.resolve("bucket");
  }

  private List<Item> contents() {
    return KvTestUtils.scanAll(group.client(), "key-", ReadConsistency.LINEARIZABLE);
  }

  private void kill() {
    group.process(NODE).kill().awaitExit();
  }

  @Test
  void haltsIfRootWasRolledBack() throws IOException {
    Path root = singleFile("root");
    Path old = Files.copy(root, tempDir.resolve("old-root"));
    group.startAll();
    kill();
    Path newest = Files.move(root, tempDir.resolve("newest-root"));
    Files.copy(old, root);

    assertHalts("/orders/root was rolled back to version 1", "was restored from an older copy");

    assertThat(Files.mismatch(root, old)).as("the root is unchanged").isEqualTo(-1);
    Files.delete(root);
    Files.move(newest, root);
    assertNoDataLost();
  }

  @Test
  void haltsIfBucketBelongsToAnotherGroup() throws IOException {
    Path data = Files.move(group.layout().data(NODE), tempDir.resolve("data-of-this"));
    Path objects = Files.move(bucket(), tempDir.resolve("bucket-of-this"));
    group.startAll();
    kill();
    Files.move(group.layout().data(NODE), tempDir.resolve("data-of-other"));
    Files.move(data, group.layout().data(NODE));

    assertHalts("belongs to another group with the same name", "Correct quorate.s3.prefix");

    Files.move(bucket(), tempDir.resolve("bucket-of-other"));
    Files.move(objects, bucket());
    assertNoDataLost();
  }

  @Test
  void haltsIfRootIsMissing() throws IOException {
    Path root = singleFile("root");
    Path aside = Files.move(root, tempDir.resolve("root-aside"));

    assertHalts("/orders/root is missing", "(stop reason: bucket_damaged)");

    assertThat(root).as("no new group was created").doesNotExist();
    Files.move(aside, root);
    assertNoDataLost();
  }

  @Test
  void haltsIfSlotIsCorrupt() throws IOException {
    Path slot = files("000000003").getFirst();
    byte[] intact = Files.readAllBytes(slot);
    byte[] damaged = intact.clone();
    damaged[damaged.length / 2] ^= 4;
    Files.write(slot, damaged);
    // Move the local data away to force a read from the bucket.
    Files.move(group.layout().data(NODE), tempDir.resolve("cache"));

    assertHalts("/orders/log/", "000000003");

    assertThat(Files.readAllBytes(slot)).as("the slot is unchanged").isEqualTo(damaged);
    Files.write(slot, intact);
    assertNoDataLost();
  }

  /**
   * Asserts that the replica exits with status 1 and a one-line error that contains the given
   * texts.
   */
  private void assertHalts(String... expectedTexts) {
    TestProcess process = group.start(NODE);
    int code = process.awaitExit();
    assertThat(code).as(process.output()).isEqualTo(1);
    List<String> errors =
        process.err().lines().filter(line -> line.startsWith("quorate: ")).toList();
    assertThat(errors).as(process.output()).hasSize(1);
    assertThat(errors.getFirst()).startsWith("quorate: n1 halted: ").contains(expectedTexts);
  }

  private void assertNoDataLost() {
    group.startAll();
    assertThat(contents()).isEqualTo(written);
  }

  private Path singleFile(String name) throws IOException {
    List<Path> found = files(name);
    assertThat(found).hasSize(1);
    return found.getFirst();
  }

  /** Returns the files of the objects whose keys have this suffix. */
  private List<Path> files(String suffix) throws IOException {
    try (Stream<Path> all = Files.walk(bucket())) {
      List<Path> found = all.filter(file -> file.toString().endsWith(suffix + ".object")).toList();
      assertThat(found).as("objects that end with " + suffix).isNotEmpty();
      return found;
    }
  }
}
