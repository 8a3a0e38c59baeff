// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package released;

import io.quorate.api.NodeId;
import io.quorate.api.statemachine.Codec;
import io.quorate.coordination.Coordination;
import io.quorate.coordination.CoordinationStateMachine;
import io.quorate.coordination.Holder;
import io.quorate.coordination.Lease;
import io.quorate.coordination.SharedMap;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.node.Replay;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A program that uses the coordination library. {@code Jobs store} leaves held locks, leaders,
 * counters and maps, both in a snapshot and in the log after it. {@code Jobs resume} checks them.
 */
public final class Jobs {
  public record Worker(String host, int slots) {}

  /** The countdown of a dead holder starts after the restart, so this outlasts the check. */
  private static final Duration LEASE = Duration.ofMinutes(5);

  private static final Duration TTL = Duration.ofDays(36_500);

  private Jobs() {}

  public static void main(String[] args) throws Exception {
    if (args[0].equals("store")) {
      QuorateNode node = start();
      Coordination jobs = Coordination.of(node.log());
      write(jobs, "snapshot");
      node.takeSnapshot().join();
      write(jobs, "log");
      Runtime.getRuntime().halt(0);
    }
    Replay.of("data/jobs/n1").assertMatches(new CoordinationStateMachine());
    // The second start reads a snapshot that the current code has written.
    for (int starts = 1; starts <= 2; starts++) {
      try (QuorateNode node = start();
          Coordination jobs = Coordination.of(node.log())) {
        check(jobs, "snapshot", starts);
        check(jobs, "log", starts);
        node.takeSnapshot().join();
      }
    }
    System.out.println("locks, counters and maps were kept");
  }

  private static void write(Coordination jobs, String name) throws Exception {
    jobs.lock(name + " released").acquire().close();
    Lease held = jobs.lock(name).withOwner("Jürgen").withLease(LEASE).acquire();
    expect(Optional.empty(), jobs.lock(name).tryAcquire(Duration.ofMillis(100)));
    CompletableFuture<Long> elected = new CompletableFuture<>();
    jobs.election(name + " leader").withLease(LEASE).join("ann", elected::complete, () -> {});
    Files.writeString(Path.of(name + "-tokens.txt"), held.token() + " " + elected.join());

    jobs.counter(name).set(1);
    jobs.counter(name).compareAndSet(1, 50);
    jobs.counter(name).addAndGet(-10, TTL);
    jobs.map(name).withTtl(TTL).put("schlüssel", "数");
    jobs.map(name).put("removed", "x");
    jobs.map(name).remove("removed");
    workers(jobs).putIfAbsent(name, new Worker("a", 7));
    workers(jobs).compareAndSet(name, new Worker("a", 7), new Worker("b", 0));
  }

  private static void check(Coordination jobs, String name, int starts) throws Exception {
    String[] tokens = Files.readString(Path.of(name + "-tokens.txt")).split(" ");
    Holder leader = new Holder("ann", Long.parseLong(tokens[1]));
    expect(Optional.empty(), jobs.lock(name).tryAcquire(Duration.ZERO));
    expect(Optional.of(new Holder("Jürgen", Long.parseLong(tokens[0]))), jobs.lock(name).holder());
    expect(Optional.of(leader), jobs.election(name + " leader").leader());
    expect(Optional.empty(), jobs.lock(name + " released").holder());
    try (Lease next = jobs.lock(name + " released").acquire()) {
      expect(true, next.token() > leader.token());
    }

    expect(40L + starts, jobs.counter(name).incrementAndGet());
    expect(Map.of("schlüssel", "数"), jobs.map(name).entries());
    Worker stored = new Worker("b", starts - 1);
    expect(true, workers(jobs).compareAndSet(name, stored, new Worker("b", starts)));
  }

  private static SharedMap<Worker> workers(Coordination jobs) {
    return jobs.map("workers", Codec.of(Worker.class));
  }

  static QuorateNode start() throws IOException {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    String config =
        "quorate { group = jobs, backend = raft, data-dir = data, members.n1 = \"127.0.0.1:%s\" }"
            .formatted(port);
    return QuorateNode.start(
        QuorateConfig.parse(config, NodeId.of("n1")), new CoordinationStateMachine());
  }

  static void expect(Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new AssertionError("expected " + expected + ", but was " + actual);
    }
  }
}
