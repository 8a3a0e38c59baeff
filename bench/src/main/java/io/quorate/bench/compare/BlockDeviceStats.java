// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads kernel statistics for the block device that holds a directory. The per-process {@code
 * write_bytes} counter is not used because it overstates small writes. If the page cache uses large
 * folios, a 300-byte record in a preallocated file counts as a megabyte, although the disk writes
 * only one block.
 */
final class BlockDeviceStats {
  private static final long SECTOR_BYTES = 512;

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

  private final Path statistics;
  private final @Nullable String name;
  private final @Nullable String disk;

  private BlockDeviceStats(Path statistics, @Nullable String name, @Nullable String disk) {
    this.statistics = statistics;
    this.name = name;
    this.disk = disk;
  }

  /**
   * System-wide counts since boot. Each is empty if the operating system does not report it.
   *
   * @param writtenBytes bytes written to the partition or volume
   * @param flushes completed cache flushes of the whole disk; requests that arrive during a flush
   *     share the next one
   */
  record Counts(OptionalLong writtenBytes, OptionalLong flushes) {}

  static BlockDeviceStats forDirectory(Path directory) {
    Path statistics = Path.of("/proc/diskstats");
    try {
      String store = Files.getFileStore(directory).name();
      if (store.startsWith("/dev/")) {
        // A device-mapper volume is a symbolic link. In a container, the device file may not exist.
        Path file = Path.of(store);
        return of(
            Files.exists(file) ? file.toRealPath() : file, statistics, Path.of("/sys/class/block"));
      }
    } catch (IOException e) {
      // The device cannot be determined, so report no disk statistics.
    }
    return new BlockDeviceStats(statistics, null, null);
  }

  /**
   * Looks up the block device that corresponds to a device file, using the kernel's statistics and
   * device descriptions at the given paths.
   */
  static BlockDeviceStats of(Path device, Path statistics, Path blockDevices) {
    String name = String.valueOf(device.getFileName());
    return new BlockDeviceStats(statistics, name, findParentDisk(blockDevices.resolve(name)));
  }

  /**
   * Returns the underlying disk, or null if there is not exactly one. The kernel counts flushes
   * only for whole disks.
   */
  private static @Nullable String findParentDisk(Path sysfsDirectory) {
    try {
      Path at = sysfsDirectory.toRealPath();
      for (int layer = 0; layer < LAYERS_MAX; layer++) {
        List<Path> below = listDirectory(at.resolve("slaves"));
        Path next;
        if (below.size() == 1) {
          next = below.get(0).toRealPath();
        } else if (below.isEmpty() && Files.exists(at.resolve("partition"))) {
          next = at.getParent();
        } else {
          return below.isEmpty() ? String.valueOf(at.getFileName()) : null;
        }
        if (next == null) {
          return null;
        }
        at = next;
      }
      return null;
    } catch (IOException e) {
      return null;
    }
  }

  private static List<Path> listDirectory(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    }
  }

  Counts readCounts() {
    OptionalLong sectors = OptionalLong.empty();
    OptionalLong flushes = OptionalLong.empty();
    try {
      for (String line : Files.readAllLines(statistics)) {
        String[] columns = line.strip().split("\\s+");
        if (columns.length > SECTORS_WRITTEN && columns[2].equals(name)) {
          sectors = OptionalLong.of(Long.parseLong(columns[SECTORS_WRITTEN]));
        }
        // The flush columns were added in Linux 5.5.
        if (columns.length > FLUSHES && columns[2].equals(disk)) {
          flushes = OptionalLong.of(Long.parseLong(columns[FLUSHES]));
        }
      }
    } catch (IOException e) {
      return new Counts(OptionalLong.empty(), OptionalLong.empty());
    }
    return new Counts(
        sectors.isPresent()
            ? OptionalLong.of(sectors.getAsLong() * SECTOR_BYTES)
            : OptionalLong.empty(),
        // Zero flushes means that the disk has no cache or that its driver does not count them.
        flushes.orElse(0) == 0 ? OptionalLong.empty() : flushes);
  }
}
