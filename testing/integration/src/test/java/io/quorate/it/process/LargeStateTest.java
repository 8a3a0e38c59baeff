// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.node.ConfigBuilder;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.config.Endpoint;
import io.quorate.rocksdb.RocksState;
import io.quorate.rocksdb.RocksStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.contract.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Tests snapshots under load, restarts and snapshot transfer with a large RocksDB state. The
 * property {@code quorate.test.mebibytes} sets its size.
 */
@Tag("slow")
@Timeout(7200)
@ResourceLock(MultiProcessCluster.CPU)
class LargeStateTest {
  private static final int MEBIBYTES = Integer.getInteger("quorate.test.mebibytes", 1024);
  private static final int MEMBERS = Integer.getInteger("quorate.test.members", 3);
  private static final int VALUE_BYTES = 1024;
  private static final int VALUES_PER_COMMAND = 64;
  private static final long COMMANDS = MEBIBYTES * 1024L / VALUES_PER_COMMAND;
  private static final int OUTSTANDING = 32;

  @TempDir private Path tempDir;

  private final AtomicLong longestApplyNanos = new AtomicLong();
  private final AtomicLong longestCaptureNanos = new AtomicLong();

  /** A state machine that writes random values to 64 keys per command. */
  private final class RandomDataMachine implements RocksStateMachine, AutoCloseable {
    private final RocksState state;

    RandomDataMachine(NodeId node) {
      state = RocksState.open(tempDir.resolve("state-" + node));
    }

    @Override
    public RocksState state() {
      return state;
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      long startNanos = busyNanos();
      long first = ByteBuffer.wrap(command).getLong() % COMMANDS * VALUES_PER_COMMAND;
      for (int i = 0; i < VALUES_PER_COMMAND; i++) {
        // The rest of each value is zeros, so that it is compressible.
        byte[] noise = new byte[VALUE_BYTES / 4];
        new SplittableRandom(context.index() + i).nextBytes(noise);
        byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(first + i).array();
        state.put(key, Arrays.copyOf(noise, VALUE_BYTES));
      }
      longestApplyNanos.accumulateAndGet(busyNanos() - startNanos, Math::max);
      return new byte[0];
    }

    @Override
    public byte[] query(byte[] query) {
      return state.digest();
    }

    @Override
    public SnapshotSource capture() {
      long startNanos = busyNanos();
      SnapshotSource source = RocksStateMachine.super.capture();
      longestCaptureNanos.accumulateAndGet(busyNanos() - startNanos, Math::max);
      return source;
    }

    @Override
    public void close() {
      state.close();
    }
  }

  /**
   * Returns the monotonic time minus this thread's run queue delay, so that other processes do not
   * inflate the measured pauses.
   */
  private static long busyNanos() {
    Path scheduled = Path.of("/proc/thread-self/schedstat");
    try {
      long waited =
          Files.isReadable(scheduled)
              ? Long.parseLong(Files.readString(scheduled).split(" ")[1])
              : 0;
      return System.nanoTime() - waited;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private record Replica(QuorateNode node, RandomDataMachine machine) implements AutoCloseable {
    static Replica start(QuorateConfig config, RandomDataMachine machine) {
      return new Replica(QuorateNode.start(config, machine), machine);
    }

    byte[] digest() {
      return node.log().read(new byte[0], ReadConsistency.LINEARIZABLE).join();
    }

    @Override
    public void close() {
      node.close();
      machine.close();
    }
  }

  @Test
  void largeStateSurvivesSnapshotsRestartsAndTransfer() throws IOException {
    ConfigBuilder group =
        QuorateConfig.builder()
            .set("group", "large")
            .set("backend", "raft")
            .set("data-dir", tempDir.resolve("data"))
            .set("snapshot.every-log-bytes", "64 GiB")
            .set("snapshot.keep", 1)
            .set("raft.retain-bytes", "0 B")
            .set("raft.retain-slots", 0);
    for (int i = 1; i <= MEMBERS; i++) {
      group.member("n" + i, FreePorts.address());
    }
    NodeId last = NodeId.of("n" + MEMBERS);
    Replica first = start(group, NodeId.of("n1"));
    Replica second = MEMBERS > 1 ? start(group, NodeId.of("n2")) : first;
    try {
      Await.until(
          () -> first.node.status().protocol().leader() != null, () -> "no leader was elected");
      long startNanos = System.nanoTime();
      load(first.node, 0, () -> false);
      print("%d MiB of state written in %d ms", MEBIBYTES, millisSince(startNanos));
      printPauses("during the initial load");

      startNanos = System.nanoTime();
      CompletableFuture<Void> taken = takeSnapshots(first, second);
      long more = load(first.node, 1, taken::isDone);
      taken.join();
      print("snapshots taken in %d ms, with %d concurrent commands", millisSince(startNanos), more);
      printPauses("during the snapshots");
      assertThat(longestCaptureNanos.get()).isPositive();

      takeSnapshots(first, second).join();
      byte[] digest = first.digest();
      startNanos = System.nanoTime();
      if (MEMBERS == 1) {
        first.close();
      } else {
        second.close();
        second = start(group, NodeId.of("n2"));
      }
      Replica restarted = MEMBERS == 1 ? start(group, last) : second;
      assertThat(restarted.digest()).isEqualTo(digest);
      print("restarted and caught up in %d ms", millisSince(startNanos));
      if (MEMBERS == 1) {
        try (restarted) {
          addLearner(group, restarted, FreePorts.address());
        }
        return;
      }

      startNanos = System.nanoTime();
      try (Replica third = start(group, last)) {
        awaitCopy(third, first, startNanos);
      }
    } finally {
      second.close();
      first.close();
    }
  }

  /**
   * Adds a learner to a single-replica group. Unlike a three-replica group, this needs disk space
   * for only two copies of the state.
   */
  private void addLearner(ConfigBuilder group, Replica alone, String address) {
    NodeId node = NodeId.of("n2");
    long startNanos = System.nanoTime();
    try (QuorateClient client = QuorateClient.connect(group.clients());
        Replica second =
            Replica.start(group.joining(node.value(), address), new RandomDataMachine(node))) {
      client.admin().forced().addLearner(NodeId.of("n1"), node, Endpoint.parse(address)).join();
      awaitCopy(second, alone, startNanos);
    }
  }

  private void awaitCopy(Replica replica, Replica leader, long startNanos) {
    Await.until(
        Duration.ofMinutes(25),
        () -> replica.node.status().appliedSlot() >= leader.node.status().appliedSlot(),
        () -> "the new replica has only applied slot " + replica.node.status().appliedSlot());
    print("the new replica caught up in %d ms", millisSince(startNanos));
    printPauses("during the snapshot transfer");
    assertThat(replica.node.metrics().snapshotsInstalled().sum()).isEqualTo(1);
    assertThat(replica.machine.query(new byte[0])).isEqualTo(leader.machine.query(new byte[0]));
  }

  private Replica start(ConfigBuilder group, NodeId node) {
    return Replica.start(group.node(node.value()), new RandomDataMachine(node));
  }

  private static CompletableFuture<Void> takeSnapshots(Replica first, Replica second) {
    CompletableFuture<Void> one = first.node.takeSnapshot();
    return first == second ? one : CompletableFuture.allOf(one, second.node.takeSnapshot());
  }

  /**
   * Submits commands and returns their number. Round 0 writes every key once; later rounds run
   * until {@code done} holds.
   */
  private static long load(QuorateNode node, long round, BooleanSupplier done) {
    ArrayDeque<CompletableFuture<?>> open = new ArrayDeque<>();
    long submitted = 0;
    while (round == 0 ? submitted < COMMANDS : !done.getAsBoolean()) {
      if (open.size() == OUTSTANDING) {
        open.remove().join();
      }
      byte[] command = ByteBuffer.allocate(Long.BYTES).putLong(submitted++).array();
      open.add(node.log().submitIdempotent(command));
    }
    open.forEach(CompletableFuture::join);
    return submitted;
  }

  private void printPauses(String when) {
    print(
        "%s: slowest command %.1f ms, slowest capture %.1f ms",
        when, longestApplyNanos.getAndSet(0) / 1e6, longestCaptureNanos.get() / 1e6);
  }

  private static long millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1_000_000;
  }

  private static void print(String line, Object... values) {
    System.out.printf(java.util.Locale.ROOT, line + "%n", values);
  }
}
