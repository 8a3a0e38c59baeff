// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bench.compare.ResourceUsage.Counter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Parses fake Linux statistics files. */
final class SystemCountersTest {
  @TempDir private Path directory;

  /** Creates a mapped volume on a partition, and another that spans two disks. */
  @BeforeEach
  void createFakeSysfs() throws IOException {
    Files.createDirectories(directory.resolve("proc/net"));
    Files.writeString(
        directory.resolve("proc/diskstats"),
        """
           8       0 sda 1 0 8 1 20 0 4000 9 0 9 9 0 0 0 0 77 5
           8       1 sda1 1 0 8 1 20 0 3000 9 0 9 9 0 0 0 0 0 0
         253       0 dm-0 1 0 8 1 20 0 2000 9 0 9 9 0 0 0 0 0 0
         253       1 dm-1 1 0 8 1 20 0 1000 9 0 9 9 0 0 0 0 0 0
           8      16 sdb 1 0 8 1 20 0 4000 9 0 9 9 0 0 0 0 0 0
           8      32 sdc 1 0 8 1 20 0 4000 9 0 9 9
        """);
    Path devices = directory.resolve("devices");
    for (String each : new String[] {"sda/sda1", "sdb", "sdc", "dm-0/slaves", "dm-1/slaves"}) {
      Files.createDirectories(devices.resolve(each));
    }
    Files.writeString(devices.resolve("sda/sda1/partition"), "1");
    Files.createSymbolicLink(devices.resolve("dm-0/slaves/sda1"), devices.resolve("sda/sda1"));
    Files.createSymbolicLink(devices.resolve("dm-1/slaves/sda"), devices.resolve("sda"));
    Files.createSymbolicLink(devices.resolve("dm-1/slaves/sdb"), devices.resolve("sdb"));
    Path classes = Files.createDirectories(directory.resolve("sys/class/block"));
    for (String each : new String[] {"sda", "sda/sda1", "sdb", "sdc", "dm-0", "dm-1"}) {
      Path device = devices.resolve(each);
      Files.createSymbolicLink(classes.resolve(device.getFileName()), device);
    }
  }

  /**
   * Flushes are unknown for two disks (dm-1), if there are none (sdb), and before Linux 5.5 (sdc).
   */
  @ParameterizedTest
  @CsvSource({
    "sda, 4000, 77",
    "sda1, 3000, 77",
    "dm-0, 2000, 77",
    "dm-1, 1000,",
    "sdb, 4000,",
    "sdc, 4000,"
  })
  void readsPartitionBytesAndDiskFlushes(String device, long sectors, Long flushes) {
    Map<Counter, Long> counts = new SystemCounters(directory, device).read();

    assertThat(counts).containsEntry(Counter.DISK_BYTES, sectors * 512);
    assertThat(counts.get(Counter.DISK_FLUSHES)).isEqualTo(flushes);
  }

  @Test
  void unknownDeviceOrSystemHasNoCounters() {
    assertThat(new SystemCounters(directory, "nfs").read()).isEmpty();
    assertThat(new SystemCounters(directory.resolve("absent"), "sda").read()).isEmpty();
  }

  @Test
  void readsLoopbackReceiveCounters() throws IOException {
    Files.writeString(
        directory.resolve("proc/net/dev"),
        """
        Inter-|   Receive                                                |  Transmit
         face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets
            lo:1234 56    0    0    0     0          0         0  1234 56    0    0    0
          eth0: 78 9    0    0    0     0          0         0  78 9    0    0    0
        """);

    assertThat(new SystemCounters(directory, "nfs").read())
        .isEqualTo(Map.of(Counter.LOOPBACK_BYTES, 1234L, Counter.LOOPBACK_PACKETS, 56L));
  }
}
