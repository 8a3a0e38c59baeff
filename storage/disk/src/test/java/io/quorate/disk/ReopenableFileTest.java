// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.files.ReopenableFile;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReopenableFileTest {
  @TempDir private Path directory;
  private final List<FileChannel> channels = new ArrayList<>();
  private boolean exhausted;

  private ReopenableFile openIdle() throws IOException {
    Path path = Files.write(directory.resolve("file"), new byte[] {7});
    ReopenableFile file =
        new ReopenableFile(
            path,
            () -> {
              if (exhausted) {
                throw new IOException("Too many open files");
              }
              channels.add(
                  FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE));
              return channels.getLast();
            });
    file.markIdle();
    return file;
  }

  @Test
  void readLeavesIdleFileClosed() throws IOException {
    try (ReopenableFile file = openIdle()) {
      assertThat(file.read(0, new byte[2])).isEqualTo(1);
      assertThat(channels).hasSize(2).noneMatch(FileChannel::isOpen);
    }
  }

  @Test
  void largeTransfersNeedLittleDirectMemory() throws IOException {
    BufferPoolMXBean direct =
        ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
            .filter(pool -> pool.getName().equals("direct"))
            .findFirst()
            .orElseThrow();
    byte[] bytes = new byte[16 << 20];
    new Random(1).nextBytes(bytes);
    byte[] read = new byte[bytes.length + 1];
    long before = direct.getMemoryUsed();

    try (ReopenableFile file = openIdle()) {
      ByteBuffer all = ByteBuffer.wrap(bytes);
      file.write(List.of(all.slice(0, 9), all.slice(9, 0), all.position(9)), 100);
      assertThat(file.read(100, read)).isEqualTo(bytes.length);
    }

    assertThat(Arrays.mismatch(read, bytes)).isEqualTo(bytes.length);
    assertThat(direct.getMemoryUsed() - before).isLessThan(4 << 20);
  }

  @Test
  void readAndWriteCanBeRetriedOnceADescriptorIsFree() throws IOException {
    try (ReopenableFile file = openIdle()) {
      exhausted = true;
      assertThatThrownBy(() -> file.read(0, new byte[1])).isInstanceOf(NoSpace.class);
      assertThatThrownBy(file::keepOpen).isInstanceOf(NoSpace.class).hasMessageContaining("ulimit");
      exhausted = false;
      file.keepOpen();
      file.write(ByteBuffer.wrap(new byte[] {8}), 0);
      file.force();
      assertThat(channels).hasSize(2);
      assertThat(Files.readAllBytes(directory.resolve("file"))).containsExactly(8);
    }
  }

  @Test
  void onlyOpenFilesCountTowardsTheBudget() throws IOException {
    List<ReopenableFile> files = new ArrayList<>();
    Path path = Files.createFile(directory.resolve("file"));
    for (int i = 0; i <= 2048; i++) {
      files.add(new ReopenableFile(path, () -> FileChannel.open(path)));
    }
    assertThat(ReopenableFile.isOverBudget()).isTrue();
    files.forEach(ReopenableFile::markIdle);
    assertThat(ReopenableFile.isOverBudget()).isFalse();
  }

  @Test
  void missingOrReplacedFileIsRefused() throws IOException {
    try (ReopenableFile file = openIdle()) {
      Path moved = Files.move(directory.resolve("file"), directory.resolve("moved"));
      assertThatThrownBy(() -> file.read(0, new byte[1])).isInstanceOf(StorageFault.class);
      Files.copy(moved, directory.resolve("file"));
      assertThatThrownBy(file::keepOpen).hasMessageContaining("was replaced");
    }
  }
}
