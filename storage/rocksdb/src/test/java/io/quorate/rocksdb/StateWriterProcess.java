// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import io.quorate.api.statemachine.SnapshotSource;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Random;

/**
 * A child process that restores its last snapshot, then writes and takes snapshots until it is
 * killed. The state includes the number of changes.
 */
final class StateWriterProcess {
  private static final byte[] COUNT = {1};
  private static final int CHANGES_PER_SNAPSHOT = 50;

  private StateWriterProcess() {}

  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[0]);
    try (RocksState state = RocksState.open(directory.resolve("state"), 1 << 20, 0)) {
      restore(state, directory);
      for (long count = count(state) + 1; ; count++) {
        change(state, count);
        if (count % CHANGES_PER_SNAPSHOT == 0) {
          Path saving = directory.resolve("saving");
          try (SnapshotSource source = state.capture();
              OutputStream out = Files.newOutputStream(saving)) {
            change(state, ++count); // Modify the state while the snapshot is in progress.
            source.writeTo(out);
          }
          Files.move(saving, snapshot(directory), StandardCopyOption.ATOMIC_MOVE);
          System.out.println(count);
        }
      }
    }
  }

  private static Path snapshot(Path directory) {
    return directory.resolve("snapshot");
  }

  static void restore(RocksState state, Path directory) throws IOException {
    if (Files.exists(snapshot(directory))) {
      try (InputStream in = Files.newInputStream(snapshot(directory))) {
        state.restore(in);
      }
    }
  }

  static long count(RocksState state) {
    byte[] count = state.get(COUNT);
    return count == null ? 0 : ByteBuffer.wrap(count).getLong();
  }

  static void change(RocksState state, long count) {
    Random random = new Random(count);
    byte[] value = new byte[random.nextInt(2000)];
    random.nextBytes(value);
    state.put(new byte[] {2, (byte) random.nextInt(100)}, value);
    state.delete(new byte[] {2, (byte) random.nextInt(100)});
    state.put(COUNT, ByteBuffer.allocate(Long.BYTES).putLong(count).array());
  }
}
