// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.idle;

import com.sun.management.UnixOperatingSystemMXBean;
import io.quorate.api.GroupId;
import io.quorate.api.HostedGroup;
import io.quorate.bench.WorkerJvm;
import io.quorate.bench.compare.ResourceUsage;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.ThreadPools;
import io.quorate.node.ConfigBuilder;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateHost;
import io.quorate.node.QuorateNode;
import io.quorate.samples.counter.Counter;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** One process of {@link IdleGroups}. It exits if a check fails. */
public final class IdleHost {
  private static final int STARTING_THREADS = 8;
  private static final int CALLS_MAX = 64;
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(5);

  private record Replica(QuorateNode node, Counter counter) {}

  private final QuorateHost host = new QuorateHost();
  private final List<Replica> replicas = new ArrayList<>();

  private final AtomicInteger started = new AtomicInteger();

  private IdleHost() {}

  /** Takes the node's name and the settings of all groups, as {@code KEY=VALUE}. */
  public static void main(String[] arguments) {
    var _ =
        ProcessHandle.current()
            .parent()
            .orElseThrow()
            .onExit()
            .thenRun(() -> Runtime.getRuntime().halt(1));
    IdleHost idle = new IdleHost();
    var _ =
        ThreadPools.timer(ProcessResources.SHARED, "progress")
            .scheduleWithFixedDelay(idle::logProgress, 10, 10, TimeUnit.SECONDS);
    WorkerJvm.serve(() -> request -> idle.handle(request.split(" ", -1), List.of(arguments)));
  }

  private Object handle(String[] words, List<String> arguments)
      throws IOException, InterruptedException, TimeoutException {
    int number = Integer.parseInt(words[1]);
    return switch (words[0]) {
      case "start" -> start(number, arguments);
      case "write" -> write(number, Integer.parseInt(words[2]), Integer.parseInt(words[3]));
      case "verify" -> verify(number);
      case "measure" -> measure(Duration.ofSeconds(number));
      default -> throw new IllegalArgumentException("unknown request: " + words[0]);
    };
  }

  /** Starts the replicas, and returns the CPU time of the process in milliseconds. */
  private long start(int groups, List<String> arguments) {
    Executor pool = ThreadPools.bounded(ProcessResources.SHARED, "start", STARTING_THREADS);
    IntStream.range(0, groups)
        .mapToObj(group -> CompletableFuture.supplyAsync(() -> startGroup(group, arguments), pool))
        .toList()
        .forEach(replica -> replicas.add(replica.join()));
    return ResourceUsage.processCpuNanos() / 1_000_000;
  }

  private Replica startGroup(int group, List<String> arguments) {
    ConfigBuilder config = QuorateConfig.builder().set("group", "idle-" + group);
    arguments.stream()
        .skip(1)
        .map(setting -> setting.split("=", 2))
        .forEach(pair -> config.set(pair[0], pair[1]));
    started.incrementAndGet();
    Counter counter = new Counter();
    return new Replica(host.start(config.node(arguments.getFirst()), counter), counter);
  }

  /** Increments the counter of every {@code step}-th group, and returns the number of writes. */
  private int write(int expected, int first, int step) throws InterruptedException {
    Semaphore window = new Semaphore(CALLS_MAX);
    List<CompletableFuture<?>> writes = new ArrayList<>();
    AtomicBoolean failed = new AtomicBoolean();
    for (int group = first; group < replicas.size() && !failed.get(); group += step) {
      QuorateNode node = replicas.get(group).node();
      window.acquire();
      writes.add(
          node.log()
              .submit(new byte[] {1})
              .thenAccept(receipt -> check(node, receipt.result(), expected))
              .whenComplete((done, failure) -> {
                if (failure != null) {
                  failed.set(true);
                  System.err.println("a write failed: " + HostedGroup.of(node.status()));
                }
                window.release();
              }));
    }
    writes.forEach(CompletableFuture::join);
    return writes.size();
  }

  /** Checks this process's own copy of every counter, and returns the number of groups. */
  private int verify(int expected) throws InterruptedException, TimeoutException {
    for (int first = 0; first < replicas.size(); first += CALLS_MAX) {
      List<Replica> batch = replicas.subList(first, Math.min(replicas.size(), first + CALLS_MAX));
      batch.forEach(replica -> replica.node().isReady()); // Start the checks together.
      for (Replica replica : batch) {
        replica.node().awaitReady(READY_TIMEOUT);
        check(replica.node(), replica.counter().query(new byte[0]), expected);
      }
    }
    return replicas.size();
  }

  private static void check(QuorateNode node, byte[] counter, long expected) {
    long actual = ByteBuffer.wrap(counter).getLong();
    if (actual != expected) {
      throw new IllegalStateException(
          "the counter of group %s is %s after %s writes"
              .formatted(node.config().group(), actual, expected));
    }
  }

  /** Lets the groups become idle for the given time, and then measures for the same time. */
  private IdleResourceUsage measure(Duration time) throws IOException, InterruptedException {
    Thread.sleep(time);
    long messages = messagesSent();
    long cpuNanos = ResourceUsage.processCpuNanos();
    long fromNanos = System.nanoTime();
    Thread.sleep(time);
    double seconds = (System.nanoTime() - fromNanos) / 1e9;
    cpuNanos = ResourceUsage.processCpuNanos() - cpuNanos;
    int threads = (int) processStatus("Threads");
    var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    int files = (int) system.getOpenFileDescriptorCount();
    messages = messagesSent() - messages;
    System.gc();
    return new IdleResourceUsage(
        processStatus("VmRSS") >> 10,
        ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20,
        threads,
        ManagementFactory.getThreadMXBean().getPeakThreadCount(),
        files,
        Math.round(cpuNanos / seconds / 1e6) / 10.0,
        Math.round(messages / seconds));
  }

  /** Logs the state of a sample of the groups, because a large run takes minutes. */
  private void logProgress() {
    int count = started.get();
    Map<String, Integer> states = new TreeMap<>();
    for (int group = 0; group < count; group += 1 + count / 50) {
      host.node(GroupId.of("idle-" + group))
          .map(node -> node.status().protocol())
          .map(status ->
              status.details().containsKey("asleep")
                  ? "asleep"
                  : status.leader() == null ? "no leader" : "awake")
          .ifPresent(state -> states.merge(state, 1, Integer::sum));
    }
    System.err.println(count + " groups started, sample: " + states);
  }

  private long messagesSent() {
    return replicas.stream()
        .mapToLong(replica -> replica.node().status().counters().getOrDefault("messages_sent", 0L))
        .sum();
  }

  /** Reads a number about this process from Linux. Sizes are in KiB. */
  private static long processStatus(String name) throws IOException {
    String status = Files.readString(Path.of("/proc/self/status"));
    return Long.parseLong(status.replaceFirst("(?s).*\n" + name + ":\\s*(\\d+).*", "$1"));
  }
}
