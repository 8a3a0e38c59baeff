// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateNode;
import io.quorate.node.config.Endpoint;
import io.quorate.rocksdb.RocksState;
import io.quorate.rocksdb.RocksStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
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
  private LocalCluster group;
  private final Map<String, RocksState> states = new HashMap<>();

  private final AtomicLong longestApplyNanos = new AtomicLong();
  private final AtomicLong longestCaptureNanos = new AtomicLong();

  /** A state machine that writes random values to 64 keys per command. */
  private final class RandomDataMachine implements RocksStateMachine {
    private final RocksState state;

    RandomDataMachine(String node) {
      state = RocksState.open(tempDir.resolve("state-" + node));
      states.put(node, state);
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

  @AfterEach
  void stop() {
    group.names().forEach(group::stop);
    states.values().forEach(RocksState::close);
  }

  @Test
  void largeStateSurvivesSnapshotsRestartsAndTransfer() {
    group =
        new LocalCluster(tempDir, "raft", MEMBERS)
            .configure("snapshot { every-log-bytes = 64 GiB, keep = 1 }")
            .configure("raft { retain-bytes = 0 B, retain-slots = 0 }")
            .withStarter(
                config -> QuorateNode.start(config, new RandomDataMachine(config.node().value())))
            .initialize();
    group.initialMembers().stream().limit(2).forEach(group::start);
    group.awaitLeader();

    long startNanos = System.nanoTime();
    load(group.node("n1"), 0, () -> false);
    print("%d MiB of state written in %d ms", MEBIBYTES, millisSince(startNanos));
    printPauses("during the initial load");

    startNanos = System.nanoTime();
    CompletableFuture<Void> taken = takeSnapshots();
    long more = load(group.node("n1"), 1, taken::isDone);
    taken.join();
    print("snapshots taken in %d ms, with %d concurrent commands", millisSince(startNanos), more);
    printPauses("during the snapshots");
    assertThat(longestCaptureNanos.get()).isPositive();

    takeSnapshots().join();
    byte[] digest = readDigest(group.node("n1"));
    startNanos = System.nanoTime();
    String restarted = group.names().getLast();
    group.stop(restarted);
    states.get(restarted).close();
    assertThat(readDigest(group.start(restarted))).isEqualTo(digest);
    print("restarted and caught up in %d ms", millisSince(startNanos));

    startNanos = System.nanoTime();
    String late = startEmptyReplica();
    QuorateNode copy = group.node(late);
    Await.until(
        Duration.ofMinutes(25),
        () -> copy.status().appliedSlot() >= group.node("n1").status().appliedSlot(),
        () -> "the new replica has only applied slot " + copy.status().appliedSlot());
    print("the new replica caught up in %d ms", millisSince(startNanos));
    printPauses("during the snapshot transfer");
    assertThat(copy.metrics().snapshotsInstalled().sum()).isEqualTo(1);
    assertThat(states.get(late).digest()).isEqualTo(states.get("n1").digest());
  }

  /** A single replica gets a learner, which needs disk space for only two copies of the state. */
  private String startEmptyReplica() {
    if (MEMBERS > 1) {
      group.start("n" + MEMBERS);
      return "n" + MEMBERS;
    }
    Endpoint address = Endpoint.parse(group.join("n2"));
    try (QuorateClient client = group.connect()) {
      client.admin().forced().addLearner(NodeId.of("n1"), NodeId.of("n2"), address).join();
    }
    return "n2";
  }

  private static byte[] readDigest(QuorateNode node) {
    return node.log().read(new byte[0], ReadConsistency.LINEARIZABLE).join();
  }

  private CompletableFuture<Void> takeSnapshots() {
    return CompletableFuture.allOf(
        group.nodes().stream().map(QuorateNode::takeSnapshot).toArray(CompletableFuture<?>[]::new));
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
