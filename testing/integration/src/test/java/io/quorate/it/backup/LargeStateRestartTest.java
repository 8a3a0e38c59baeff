// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.api.ReadConsistency;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.node.QuorateNode;
import io.quorate.rocksdb.RocksState;
import io.quorate.rocksdb.RocksStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts a replica whose state is large enough to be reopened from a checkpoint. */
@Timeout(180)
@Tag("full")
class LargeStateRestartTest {
  private static final Path THREAD_IO = Path.of("/proc/thread-self/io");
  private static final int MEBIBYTE = 1 << 20;
  private static final byte KEYS = 72;

  @TempDir private Path tempDir;

  /** A state machine that stores 1 MiB under the key given in each command. */
  private record Blobs(RocksState state) implements RocksStateMachine {
    @Override
    public byte[] apply(byte[] key, ApplyContext context) {
      byte[] value = new byte[MEBIBYTE];
      new SplittableRandom(key[0]).nextBytes(value);
      state.put(key, value);
      context.schedule("year", context.time().plusSeconds(365 * 86_400), key);
      return key;
    }

    @Override
    public byte[] query(byte[] key) {
      return state.get(key) == null ? new byte[0] : key;
    }
  }

  @Test
  void raftSkipsUnusedStateAndReplacesItIfDamaged() throws IOException {
    skipsUnusedStateAndReplacesItIfDamaged("raft");
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(strings = {"vsr", "paxos", "s3"})
  void skipsUnusedStateAndReplacesItIfDamaged(String backend) throws IOException {
    assumeTrue(Files.isReadable(THREAD_IO), "needs the I/O counters of Linux");
    LocalCluster group = new LocalCluster(tempDir, backend, 1);
    try (RocksState state = open("state");
        QuorateNode node = start(group, state)) {
      fill(node);
      node.takeSnapshot().join();
    }
    Path damaged = damageSnapshot(group.data("n1"));

    try (RocksState empty = open("empty")) {
      assertThatThrownBy(() -> start(group, empty)).hasMessageContaining("checksum of block");
    }

    long before = bytesRead();
    try (RocksState state = open("state");
        QuorateNode node = start(group, state)) {
      assertThat(bytesRead() - before).isBetween((long) MEBIBYTE, 20L * MEBIBYTE);
      assertHasLastKey(node);
      Await.until("the damaged snapshot is replaced", () -> !Files.exists(damaged));
    }

    try (RocksState empty = open("empty");
        QuorateNode node = start(group, empty)) {
      assertHasLastKey(node);
    }
  }

  @Test
  @Tag("slow")
  void followerCatchesUpFromPeersWhoseSnapshotsAreDamaged() throws IOException {
    LocalCluster group =
        new LocalCluster(tempDir, "raft", 3)
            .configure("raft { retain-bytes = 0 B, retain-slots = 0 }");
    long last;
    try (RocksState s1 = open("s1");
        RocksState s2 = open("s2");
        QuorateNode n1 = start(group, s1);
        QuorateNode n2 = group.start("n2", new Blobs(s2))) {
      try (RocksState s3 = open("s3");
          QuorateNode n3 = group.start("n3", new Blobs(s3))) {
        n3.log().submitIdempotent(new byte[] {0}).join();
      }
      fill(n1);
      last = n1.log().submitIdempotent(new byte[] {0}).join().index();
      for (QuorateNode node : List.of(n1, n2)) {
        Await.until(
            "the log is compacted",
            () -> {
              node.takeSnapshot().join();
              return node.status().protocol().firstSlot() > KEYS / 2;
            });
      }
    }
    damageSnapshot(group.data("n1"));
    damageSnapshot(group.data("n2"));

    try (RocksState s1 = open("s1");
        RocksState s2 = open("s2");
        RocksState s3 = open("s3");
        QuorateNode n1 = start(group, s1);
        QuorateNode n2 = group.start("n2", new Blobs(s2));
        QuorateNode n3 = group.start("n3", new Blobs(s3))) {
      Await.until("n3 catches up", () -> n3.status().appliedIndex() >= last);
      Await.until("n3 reports its snapshot", () -> n3.status().snapshot() != null);
      assertThat(n1.status().health() + n2.status().health()).doesNotContain("halted");
    }
  }

  private static void fill(QuorateNode node) {
    for (byte key = 1; key <= KEYS; key++) {
      node.log().submitIdempotent(new byte[] {key}).join();
    }
  }

  private RocksState open(String directory) {
    return RocksState.open(tempDir.resolve(directory));
  }

  private static QuorateNode start(LocalCluster group, RocksState state) {
    return group.start("n1", new Blobs(state));
  }

  private static void assertHasLastKey(QuorateNode node) {
    byte[] key = {KEYS};
    assertThat(node.log().read(key, ReadConsistency.LINEARIZABLE).join()).isEqualTo(key);
  }

  private static Path damageSnapshot(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      Path path =
          files
              .filter(each -> each.toString().endsWith(".snapshot"))
              .max(Path::compareTo)
              .orElseThrow();
      try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
        file.seek(30L * MEBIBYTE);
        file.write(new byte[64]);
      }
      return path;
    }
  }

  /**
   * Returns the number of bytes read by the current thread, which excludes background verification.
   */
  private static long bytesRead() throws IOException {
    return Long.parseLong(Files.readAllLines(THREAD_IO).getFirst().replace("rchar: ", ""));
  }
}
