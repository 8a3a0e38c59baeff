// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * Resource usage during the measurement period. Disk and loopback values cover the whole machine.
 * Optional values are empty if the operating system does not report them.
 *
 * @param cpuNanos CPU time of the replicas, the load generator and the components between them
 * @param othersShare fraction of the machine's CPU capacity that other processes used, 0 to 1
 * @param diskBytes bytes written to the disk that holds the replicas' files
 * @param diskFlushes cache flushes of that disk
 * @param loopbackPackets packets sent over loopback
 * @param loopbackBytes total size of those packets
 * @param allocatedBytes heap allocation by all threads of this process; empty if the replicas run
 *     in separate processes
 * @param compilerShare time that the JIT compilers worked before the fault, per measured time
 */
public record ResourceUsage(
    long cpuNanos,
    OptionalDouble othersShare,
    OptionalLong diskBytes,
    OptionalLong diskFlushes,
    OptionalLong loopbackPackets,
    OptionalLong loopbackBytes,
    OptionalLong allocatedBytes,
    double compilerShare) {

  /** Returns the CPU time that this process has used, or 0 if the JVM does not report it. */
  public static long processCpuNanos() {
    return ManagementFactory.getOperatingSystemMXBean()
            instanceof com.sun.management.OperatingSystemMXBean system
        ? system.getProcessCpuTime()
        : 0;
  }

  /** Adds up the resource usage of a group's turns. Not thread-safe. */
  static final class Meter {
    private static final long NANOS_PER_TICK = 10_000_000;

    private enum Counter {
      TIME,
      CPU,
      BUSY,
      COMPILER,
      DISK_BYTES,
      FLUSHES,
      PACKETS,
      BYTES,
      ALLOCATED
    }

    private final ClusterUnderTest group;
    private final BlockDeviceStats device;
    private final Map<Counter, Long> totals = new EnumMap<>(Counter.class);

    /** The values at the start of the current turn. Empty between turns. */
    private Map<Counter, Long> started = Map.of();

    /** Creates a stopped meter. {@code files} is a directory on the disk of the replicas. */
    Meter(ClusterUnderTest group, Path files) {
      this.group = group;
      device = BlockDeviceStats.forDirectory(files);
    }

    void start() {
      started = sample();
    }

    void stop() {
      update();
      started = Map.of();
    }

    void reset() {
      update();
      totals.clear();
    }

    double compilerShare() {
      update();
      return total(Counter.COMPILER).orElse(0) * 1e6 / total(Counter.TIME).orElse(1);
    }

    ResourceUsage read(double compilerShare) {
      long cpu = total(Counter.CPU).orElse(0);
      double capacity =
          (double) total(Counter.TIME).orElse(1) * Runtime.getRuntime().availableProcessors();
      return new ResourceUsage(
          cpu,
          total(Counter.BUSY).stream()
              .mapToDouble(busy -> Math.clamp((busy - cpu) / capacity, 0, 1))
              .findAny(),
          total(Counter.DISK_BYTES),
          total(Counter.FLUSHES),
          total(Counter.PACKETS),
          total(Counter.BYTES),
          total(Counter.ALLOCATED),
          compilerShare);
    }

    private OptionalLong total(Counter counter) {
      Long total = totals.get(counter);
      return total == null ? OptionalLong.empty() : OptionalLong.of(total);
    }

    private void update() {
      if (!started.isEmpty()) {
        Map<Counter, Long> now = sample();
        started.forEach(
            (key, old) -> totals.merge(key, now.getOrDefault(key, old) - old, Long::sum));
        started = now;
      }
    }

    /** Reads the counters that are available. */
    private Map<Counter, Long> sample() {
      Map<Counter, Long> values = new EnumMap<>(Counter.class);
      BlockDeviceStats.Counts disk = device.readCounts();
      LoopbackTrafficStats loopback = LoopbackTrafficStats.now();
      values.put(Counter.DISK_BYTES, disk.writtenBytes().orElse(-1));
      values.put(Counter.FLUSHES, disk.flushes().orElse(-1));
      values.put(Counter.PACKETS, loopback.packets().orElse(-1));
      values.put(Counter.BYTES, loopback.bytes().orElse(-1));
      values.put(Counter.COMPILER, JvmUtils.compileMillis() + group.compileMillis());
      values.put(Counter.CPU, processCpuNanos() + group.cpuNanos());
      values.put(Counter.BUSY, busyNanos());
      values.put(Counter.ALLOCATED, group.isInProcess() ? allocated() : -1);
      values.values().removeIf(value -> value < 0);
      values.put(Counter.TIME, System.nanoTime());
      return values;
    }

    private static long allocated() {
      return ManagementFactory.getThreadMXBean() instanceof com.sun.management.ThreadMXBean threads
          ? threads.getTotalThreadAllocatedBytes()
          : -1;
    }

    /** Returns the total non-idle time of all processors, or -1 if it is unavailable. */
    private static long busyNanos() {
      try {
        List<String> lines = Files.readAllLines(Path.of("/proc/stat"));
        String[] ticks = lines.get(0).strip().split("\\s+");
        // Columns: cpu user nice system idle iowait irq softirq steal. User time includes guest
        // time.
        long busy = 0;
        for (int i = 1; i < Math.min(9, ticks.length); i++) {
          busy += i == 4 || i == 5 ? 0 : Long.parseLong(ticks[i]);
        }
        return busy * NANOS_PER_TICK;
      } catch (IOException e) {
        return -1;
      }
    }
  }
}
