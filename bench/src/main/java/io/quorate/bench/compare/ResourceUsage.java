// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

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
 */
public record ResourceUsage(
    long cpuNanos,
    OptionalDouble othersShare,
    OptionalLong diskBytes,
    OptionalLong diskFlushes,
    OptionalLong loopbackPackets,
    OptionalLong loopbackBytes,
    OptionalLong allocatedBytes) {

  /** Returns the CPU time that this process has used, or 0 if the JVM does not report it. */
  public static long processCpuNanos() {
    return ManagementFactory.getOperatingSystemMXBean()
            instanceof com.sun.management.OperatingSystemMXBean system
        ? system.getProcessCpuTime()
        : 0;
  }

  /** Measures resource usage since its creation. Not thread-safe. */
  static final class Meter {
    private static final long NANOS_PER_TICK = 10_000_000;

    private final LongSupplier replicas;
    private final boolean inProcess;
    private final long cpuNanosBefore;
    private final BlockDeviceStats device;
    private final BlockDeviceStats.Counts deviceBefore;
    private final LoopbackTrafficStats loopbackBefore;
    private final long busyBefore;
    private final long allocatedBefore;
    private final long startNanos = System.nanoTime();

    /**
     * Starts measuring.
     *
     * @param replicas supplies the CPU time of the replicas' processes, including those that have
     *     exited
     * @param inProcess whether the replicas run in this process
     * @param files a directory on the disk that they write to
     */
    Meter(LongSupplier replicas, boolean inProcess, Path files) {
      this.replicas = replicas;
      this.inProcess = inProcess;
      device = BlockDeviceStats.forDirectory(files);
      deviceBefore = device.readCounts();
      loopbackBefore = LoopbackTrafficStats.now();
      cpuNanosBefore = cpuNanos();
      busyBefore = busyNanos();
      allocatedBefore = allocated();
    }

    ResourceUsage read() {
      long cpu = cpuNanos() - cpuNanosBefore;
      long busy = busyNanos();
      double capacity =
          (double) (System.nanoTime() - startNanos) * Runtime.getRuntime().availableProcessors();
      OptionalDouble others =
          busy < 0 || busyBefore < 0
              ? OptionalDouble.empty()
              : OptionalDouble.of(
                  Math.clamp((busy - busyBefore - cpu) / Math.max(1, capacity), 0, 1));
      BlockDeviceStats.Counts deviceNow = device.readCounts();
      LoopbackTrafficStats loopbackNow = LoopbackTrafficStats.now();
      long bytes = allocated();
      OptionalLong allocated =
          bytes < 0 || !inProcess ? OptionalLong.empty() : OptionalLong.of(bytes - allocatedBefore);
      return new ResourceUsage(
          cpu,
          others,
          difference(deviceNow.writtenBytes(), deviceBefore.writtenBytes()),
          difference(deviceNow.flushes(), deviceBefore.flushes()),
          difference(loopbackNow.packets(), loopbackBefore.packets()),
          difference(loopbackNow.bytes(), loopbackBefore.bytes()),
          allocated);
    }

    private static OptionalLong difference(OptionalLong now, OptionalLong before) {
      return now.isPresent() && before.isPresent()
          ? OptionalLong.of(now.getAsLong() - before.getAsLong())
          : OptionalLong.empty();
    }

    private long cpuNanos() {
      return processCpuNanos() + replicas.getAsLong();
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
