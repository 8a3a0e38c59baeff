// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import static io.quorate.rocksdb.RocksStateTest.toBytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.files.DurableFiles;
import java.io.ByteArrayInputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DamagedStateTest {
  private static final byte[] KEY = {1};

  @TempDir Path directory;

  @Test
  void corruptionFailsAllCallsUntilARestartRebuildsTheState() throws IOException {
    byte[] value = new byte[100_000];
    new Random(1).nextBytes(value);
    byte[] snapshot;
    try (RocksState state = RocksState.open(directory, 1 << 20, 0)) {
      state.put(KEY, value);
      snapshot = toBytes(state.capture());
      for (Path path : DurableFiles.list(directory.resolve("live"))) {
        if (path.toString().endsWith(".sst") && Files.size(path) > value.length) {
          try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(value.length / 2);
            file.writeLong(0);
          }
        }
      }

      assertThatThrownBy(() -> state.get(KEY))
          .isInstanceOf(IOError.class)
          .cause()
          .hasCauseInstanceOf(StorageFault.class);
      assertThatThrownBy(() -> state.put(new byte[] {2}, value))
          .isInstanceOf(IOError.class)
          .hasMessageContaining("restart the replica");
    }

    try (RocksState state = RocksState.open(directory, 1 << 20, 0)) {
      assertThat(directory.resolve("kept")).isEmptyDirectory();
      state.restore(new ByteArrayInputStream(snapshot));
      assertThat(state.get(KEY)).isEqualTo(value);
    }
  }
}
