// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.bench.compare.ResourceUsage.Counter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Reads Linux's machine-wide counters since boot. Those that are not reported are left out. */
final class SystemCounters {
  private static final long SECTOR_BYTES = 512;
  private static final long NANOS_PER_TICK = 10_000_000;

  /**
   * Column indexes in {@code /proc/diskstats}. Columns 0 to 2 are the major number, minor number
   * and device name.
   */
  private static final int SECTORS_WRITTEN = 9;

  private static final int FLUSHES = 18;

  /**
   * The maximum depth of stacked devices, which guards against cycles. A mapped volume on a
   * partition has only three layers.
   */
  private static final int LAYERS_MAX = 8;

  private final Path root;
  private final String device;

  /** The disk below the device, if there is exactly one. Only whole disks count flushes. */
  private final String disk;

  /** Reads {@code proc} and {@code sys} below a root directory, for the named block device. */
  SystemCounters(Path root, String device) {
    this.root = root;
    this.device = device;
    disk = findDisk(root.resolve("sys/class/block").resolve(device));
  }

  /**
   * Uses the block device that holds a directory. The per-process {@code write_bytes} counter
   * overstates small writes. If the page cache uses large folios, a 300-byte record in a
   * preallocated file counts as a megabyte, although the disk writes only one block.
   */
  static SystemCounters forDirectory(Path directory) {
    String device = "unknown";
    try {
      Path file = Path.of(Files.getFileStore(directory).name());
      if (file.startsWith("/dev")) {
        // A device-mapper volume is a symbolic link. In a container, the device file may not exist.
        device = String.valueOf((Files.exists(file) ? file.toRealPath() : file).getFileName());
      }
    } catch (IOException e) {
      // The device cannot be determined, so report no disk statistics.
    }
    return new SystemCounters(Path.of("/"), device);
  }

  private static String findDisk(Path sysfsDirectory) {
    try {
      Path at = sysfsDirectory.toRealPath();
      for (int layer = 0; layer < LAYERS_MAX; layer++) {
        File[] below =
            Objects.requireNonNullElse(at.resolve("slaves").toFile().listFiles(), new File[0]);
        if (below.length == 1) {
          at = below[0].toPath().toRealPath();
        } else if (below.length == 0 && Files.exists(at.resolve("partition"))) {
          at = at.resolve("..").normalize();
        } else {
          return below.length == 0 ? String.valueOf(at.getFileName()) : "";
        }
      }
      return "";
    } catch (IOException e) {
      return "";
    }
  }

  Map<Counter, Long> read() {
    Map<Counter, Long> values = new EnumMap<>(Counter.class);
    for (String[] columns : table("diskstats")) {
      if (columns.length > SECTORS_WRITTEN && columns[2].equals(device)) {
        values.put(Counter.DISK_BYTES, Long.parseLong(columns[SECTORS_WRITTEN]) * SECTOR_BYTES);
      }
      // The flush columns were added in Linux 5.5. Zero flushes means that the disk has no cache or
      // that its driver does not count them.
      if (columns.length > FLUSHES && columns[2].equals(disk) && !columns[FLUSHES].equals("0")) {
        values.put(Counter.DISK_FLUSHES, Long.parseLong(columns[FLUSHES]));
      }
    }
    for (String[] columns : table("net/dev")) {
      // These are the received counts, which on loopback equal the sent ones.
      if (columns[0].equals("lo")) {
        values.put(Counter.LOOPBACK_BYTES, Long.parseLong(columns[1]));
        values.put(Counter.LOOPBACK_PACKETS, Long.parseLong(columns[2]));
      }
    }
    for (String[] ticks : table("stat")) {
      // Columns: cpu user nice system idle iowait irq softirq steal. User time includes guest time.
      for (int i = 1; ticks[0].equals("cpu") && i < Math.min(9, ticks.length); i++) {
        values.merge(
            Counter.BUSY_NANOS,
            i == 4 || i == 5 ? 0 : Long.parseLong(ticks[i]) * NANOS_PER_TICK,
            Long::sum);
      }
    }
    return values;
  }

  private List<String[]> table(String name) {
    try {
      return Files.readAllLines(root.resolve("proc").resolve(name)).stream()
          .map(line -> line.strip().split("[\\s:]+", FLUSHES + 2))
          .toList();
    } catch (IOException e) {
      return List.of(); // The file exists only on Linux.
    }
  }
}
