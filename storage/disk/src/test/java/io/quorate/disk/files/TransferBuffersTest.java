// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("takes all buffers of the process")
final class TransferBuffersTest {
  @Test
  void directWriteNeverUsesAHeapBuffer(@TempDir Path directory) throws IOException {
    Path path = Files.createFile(directory.resolve("file"));
    List<ByteBuffer> page = List.of(ByteBuffer.allocate(4096));
    try (var file =
        new ReopenableFile(path, () -> FileChannel.open(path, StandardOpenOption.WRITE))) {
      List<ByteBuffer> all =
          Stream.generate(TransferBuffers::take).takeWhile(ByteBuffer::isDirect).toList();
      boolean written = file.tryWriteDirect(page, 0, 4096);
      all.forEach(TransferBuffers::release);

      assertThat(written).isFalse();
      assertThat(file.tryWriteDirect(page, 0, 4096)).isTrue();
      assertThat(path).hasSize(4096);
    }
  }
}
