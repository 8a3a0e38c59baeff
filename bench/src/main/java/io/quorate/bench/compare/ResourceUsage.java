// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;

/**
 * Resource usage during the measurement period.
 *
 * @param totals the increase of each counter that the operating system reports
 * @param compilerShare time that the JIT compilers worked before the fault, per measured time
 */
public record ResourceUsage(Map<Counter, Long> totals, double compilerShare) {
  /** Disk and loopback counters cover the whole machine. */
  public enum Counter {
    TIME_NANOS,
    /** CPU time of the replicas, the load generator and the components between them. */
    CPU_NANOS,
    /** Non-idle time of all processors. */
    BUSY_NANOS,
    COMPILER_MILLIS,
    /** Bytes written to the partition or volume that holds the replicas' files. */
    DISK_BYTES,
    /** Cache flushes of the whole disk. Requests that arrive during a flush share the next one. */
    DISK_FLUSHES,
    LOOPBACK_PACKETS,
    LOOPBACK_BYTES,
    /** Heap allocation by all threads of this process, unless the replicas run in other ones. */
    ALLOCATED_BYTES
  }

  /** Returns a counter's increase, or NaN if it is not available. */
  public double total(Counter counter) {
    Long total = totals.get(counter);
    return total == null ? Double.NaN : total;
  }

  /** Returns the fraction of the machine's CPU capacity that other processes used, or NaN. */
  public double othersShare() {
    double capacity = total(Counter.TIME_NANOS) * Runtime.getRuntime().availableProcessors();
    return Math.clamp((total(Counter.BUSY_NANOS) - total(Counter.CPU_NANOS)) / capacity, 0, 1);
  }

  /** Returns the CPU time that this process has used, or 0 if the JVM does not report it. */
  public static long processCpuNanos() {
    return ManagementFactory.getOperatingSystemMXBean()
            instanceof com.sun.management.OperatingSystemMXBean system
        ? system.getProcessCpuTime()
        : 0;
  }

  /** Adds up the resource usage of a group's turns. Not thread-safe. */
  static final class Meter {
    private final ClusterUnderTest group;
    private final SystemCounters system;
    private final Map<Counter, Long> totals = new EnumMap<>(Counter.class);

    /** The values at the start of the current turn. Empty between turns. */
    private Map<Counter, Long> started = Map.of();

    /** Creates a stopped meter. {@code files} is a directory on the disk of the replicas. */
    Meter(ClusterUnderTest group, Path files) {
      this.group = group;
      system = SystemCounters.forDirectory(files);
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
      return totals.getOrDefault(Counter.COMPILER_MILLIS, 0L)
          * 1e6
          / totals.getOrDefault(Counter.TIME_NANOS, 1L);
    }

    ResourceUsage read(double compilerShare) {
      return new ResourceUsage(Map.copyOf(totals), compilerShare);
    }

    private void update() {
      if (!started.isEmpty()) {
        Map<Counter, Long> now = sample();
        started.forEach(
            (key, old) -> totals.merge(key, now.getOrDefault(key, old) - old, Long::sum));
        started = now;
      }
    }

    private Map<Counter, Long> sample() {
      Map<Counter, Long> values = system.read();
      values.put(Counter.COMPILER_MILLIS, JvmUtils.compileMillis() + group.compileMillis());
      values.put(Counter.CPU_NANOS, processCpuNanos() + group.cpuNanos());
      if (group.isInProcess()
          && ManagementFactory.getThreadMXBean()
              instanceof com.sun.management.ThreadMXBean threads) {
        values.put(Counter.ALLOCATED_BYTES, threads.getTotalThreadAllocatedBytes());
      }
      values.values().removeIf(value -> value < 0);
      values.put(Counter.TIME_NANOS, System.nanoTime());
      return values;
    }
  }
}
