// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.idle;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.api.Session;
import io.quorate.bench.compare.FreePorts;
import io.quorate.bench.compare.ResourceUsage;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import io.quorate.samples.counter.Counter;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Measures the resource usage of idle groups. Starts many groups through the public API and applies
 * one command in each. All replicas run in this process, and the groups share one port per member.
 *
 * <pre>
 * java -cp 'cli/target/quorate/lib/*' io.quorate.bench.idle.IdleGroups DIRECTORY raft 100 1 [KEY=VALUE …]
 * </pre>
 *
 * <p>The arguments are an empty or missing data directory, the backend, the number of groups, the
 * replicas per group, and optional settings such as {@code raft.idle-heartbeat-delay=2s}. The
 * result is one line of JSON on standard output. Each group needs a few dozen open files.
 */
public final class IdleGroups {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(180);
  private static final long QUIET_MILLIS = 1_000;
  private static final int QUIET_POLLS_MAX = 60;
  // The minimum free disk space to leave for other processes.
  private static final long FREE_BYTES_MIN = 4L << 30;
  // The number of consecutive one-second polls for which resource usage must be stable. This
  // period must exceed the keep-alive time of idle threads.
  private static final int SETTLED_POLLS = 12;
  private static final long IDLE_MILLIS =
      TimeUnit.SECONDS.toMillis(Integer.getInteger("quorate.idle.seconds", 10));

  private final List<List<QuorateNode>> groups = new ArrayList<>();
  private final List<Session> sessions = new ArrayList<>();

  private IdleGroups() {}

  /** Runs the measurement and exits. */
  public static void main(String[] arguments) {
    int status = 1;
    try {
      if (arguments.length < 4) {
        System.err.println("usage: IdleGroups DIRECTORY BACKEND GROUPS REPLICAS [KEY=VALUE...]");
        status = 2;
      } else {
        Map<String, String> settings = new TreeMap<>();
        for (int i = 4; i < arguments.length; i++) {
          int equals = arguments[i].indexOf('=');
          settings.put(arguments[i].substring(0, equals), arguments[i].substring(equals + 1));
        }
        IdleResourceUsage metrics =
            measure(
                Path.of(arguments[0]),
                arguments[1],
                Integer.parseInt(arguments[2]),
                Integer.parseInt(arguments[3]),
                settings);
        System.out.println(new ObjectMapper().writeValueAsString(metrics));
        System.err.println(metrics);
        status = 0;
      }
    } catch (IOException | RuntimeException e) {
      e.printStackTrace(System.err);
    } finally {
      System.out.flush();
      // Halt instead of closing the nodes, because a clean shutdown of thousands of replicas takes
      // minutes.
      Runtime.getRuntime().halt(status);
    }
  }

  private static IdleResourceUsage measure(
      Path directory, String backend, int count, int replicas, Map<String, String> settings)
      throws IOException {
    IdleGroups idle = new IdleGroups();
    final long startNanos = System.nanoTime();
    Files.createDirectories(directory);
    List<Integer> ports = FreePorts.find(replicas); // All groups share these ports.
    for (int group = 0; group < count; group++) {
      idle.start(directory, backend, group, ports, settings);
    }
    idle.submitToAllGroups();
    await("not all replicas have applied the command", idle::allApplied);
    final long startMillis = (System.nanoTime() - startNanos) / 1_000_000;
    awaitQuiet(SETTLED_POLLS);
    final long before = ProcessStats.residentBytes();
    System.gc();
    awaitQuiet(1);

    long cpu = ResourceUsage.processCpuNanos();
    long messages = idle.messagesSent();
    long from = System.nanoTime();
    pause(IDLE_MILLIS);
    double seconds = (System.nanoTime() - from) / 1e9;
    cpu = ResourceUsage.processCpuNanos() - cpu;
    messages = idle.messagesSent() - messages;
    System.gc(); // Collect the garbage that heartbeats have produced.
    MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    return new IdleResourceUsage(
        backend,
        count,
        replicas,
        mebibytes(ProcessStats.residentBytes()),
        mebibytes(before),
        mebibytes(ProcessStats.anonymousBytes()),
        mebibytes(heap.getUsed()),
        mebibytes(heap.getCommitted()),
        ProcessStats.threads(),
        ProcessStats.openFiles(),
        cpu / seconds / 1e7,
        (long) (messages / seconds),
        startMillis);
  }

  private void start(
      Path directory, String backend, int group, List<Integer> ports, Map<String, String> settings)
      throws IOException {
    if (Files.getFileStore(directory).getUsableSpace() < FREE_BYTES_MIN) {
      throw new IllegalStateException(
          "the disk is nearly full after starting " + group + " groups");
    }
    StringBuilder members = new StringBuilder();
    for (int i = 0; i < ports.size(); i++) {
      members.append(String.format(Locale.ROOT, "n%d = \"127.0.0.1:%d\"%n", i + 1, ports.get(i)));
    }
    Path file =
        Files.writeString(
            directory.resolve("group-" + group + ".conf"),
            """
            quorate {
              group = idle-%s, backend = %s, data-dir = "%s"
              members { %s }
            }
            """
                .formatted(group, backend, directory.resolve("data"), members));
    List<QuorateNode> nodes = new ArrayList<>();
    for (int i = 0; i < ports.size(); i++) {
      nodes.add(
          QuorateNode.start(
              QuorateConfig.load(file, NodeId.of("n" + (i + 1)), settings), new Counter()));
    }
    groups.add(nodes);
  }

  /** Submits one command to each group and leaves the session open. */
  private void submitToAllGroups() {
    for (List<QuorateNode> nodes : groups) {
      await("a group has no leader", () -> nodes.stream().anyMatch(IdleGroups::isLeader));
      QuorateNode leader = nodes.stream().filter(IdleGroups::isLeader).findFirst().orElseThrow();
      Session session = leader.log().openSession().join();
      session.submit(new byte[] {1}).join();
      sessions.add(session);
    }
  }

  private static boolean isLeader(QuorateNode node) {
    return node.status().protocol().role() == Role.LEADER;
  }

  private boolean allApplied() {
    for (List<QuorateNode> nodes : groups) {
      for (QuorateNode node : nodes) {
        // The command has index 2, because opening the session takes index 1.
        if (node.status().appliedIndex() < 2) {
          return false;
        }
      }
    }
    return true;
  }

  private long messagesSent() {
    long sum = 0;
    for (List<QuorateNode> nodes : groups) {
      for (QuorateNode node : nodes) {
        ReplicaReport report = node.status();
        sum += report.counters().getOrDefault("messages_sent", 0L);
      }
    }
    return sum;
  }

  /** Waits until CPU usage and thread count have been stable for {@code polls} seconds. */
  private static void awaitQuiet(int polls) {
    long last = Long.MAX_VALUE;
    int threads = 0;
    int stablePolls = 0;
    for (int i = 0; i < QUIET_POLLS_MAX && stablePolls < polls; i++) {
      long cpu = ResourceUsage.processCpuNanos();
      pause(QUIET_MILLIS);
      cpu = ResourceUsage.processCpuNanos() - cpu;
      boolean steady = Math.abs(cpu - last) <= Math.max(cpu, last) / 5 || cpu < 20_000_000;
      stablePolls = steady && threads == ProcessStats.threads() ? stablePolls + 1 : 0;
      last = cpu;
      threads = ProcessStats.threads();
    }
  }

  private static void await(String timeoutMessage, BooleanSupplier condition) {
    long end = System.nanoTime() + TIMEOUT_NANOS;
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException(timeoutMessage);
      }
      pause(5);
    }
  }

  private static void pause(long millis) {
    try {
      TimeUnit.MILLISECONDS.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  private static double mebibytes(long bytes) {
    return bytes / 1024.0 / 1024.0;
  }
}
