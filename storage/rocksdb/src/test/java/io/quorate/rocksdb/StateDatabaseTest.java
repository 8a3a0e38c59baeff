// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StateDatabaseTest {
  private static final int KEYS = 600_000;
  private static final int CACHE_BYTES = 128 << 10;

  private static byte[] key(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  /**
   * Memory use must stay bounded even though the Bloom filters for these keys take 750 kB, several
   * times the size of the cache.
   */
  @Test
  void filtersAndIndexesStayWithinCache(@TempDir Path directory) throws IOException {
    Path path = directory.resolve("state");
    NativeLibraryLoader.load(path);
    try (StateDatabase database = StateDatabase.open(path, CACHE_BYTES)) {
      for (int i = 0; i < KEYS; i++) {
        database.put(key(i), key(i));
      }
      database.view(/* flush= */ true).close();
      database.copy(
          (files, manifestBytes) -> assertThat(files).anyMatch(file -> file.endsWith(".sst")));
      for (int i = 0; i < KEYS; i += 1_000) {
        assertThat(database.get(key(i))).isEqualTo(key(i));
      }

      assertThat(database.readMemoryBytes()).isLessThan(CACHE_BYTES + KEYS / 50);
    }
  }
}
