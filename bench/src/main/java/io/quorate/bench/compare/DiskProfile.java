// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static io.quorate.bench.StoredValues.millisAt;

import io.quorate.bench.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * The file system of a directory, and its measured sync latency.
 *
 * @param fileSystem the type, such as {@code ext4}
 * @param inMemory whether the file system is in memory, where a sync has no effect
 * @param syncMillis the median time of an fdatasync after overwriting one block
 * @param syncP99Millis the 99th percentile of that time
 */
public record DiskProfile(
    String directory,
    String fileSystem,
    String device,
    boolean inMemory,
    double syncMillis,
    double syncP99Millis) {
  private static final int BLOCK_BYTES = 4096;
  private static final int SAMPLES_MAX = 1024;
  private static final long PROBE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * Measures the sync latency in a directory, creating the directory if necessary.
   *
   * @throws IllegalArgumentException if the directory is not writable
   */
  public static DiskProfile measure(Path directory) {
    try {
      FileStore store = Files.getFileStore(Files.createDirectories(directory));
      Path file = Files.createTempFile(directory, "quorate-compare-", ".probe");
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        Histogram syncs = timeSyncs(channel);
        return new DiskProfile(
            directory.toAbsolutePath().normalize().toString(),
            store.type(),
            store.name(),
            List.of("tmpfs", "ramfs").contains(store.type()),
            millisAt(syncs, 50),
            millisAt(syncs, 99));
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "cannot create files in "
              + directory
              + ": "
              + FileErrors.reason(e)
              + ". Pass a writable directory to --data-dir",
          e);
    }
  }

  private static Histogram timeSyncs(FileChannel file) throws IOException {
    // Preallocate the file, as the log store does, so that a sync does not have to update file
    // metadata.
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    for (int i = 0; i < SAMPLES_MAX; i++) {
      file.write(block.clear());
    }
    file.force(/* metaData= */ true);
    file.position(0);
    Histogram syncs = new Histogram(3);
    long start = System.nanoTime();
    do {
      ThreadLocalRandom.current().nextBytes(block.array());
      file.write(block.clear());
      long before = System.nanoTime();
      file.force(/* metaData= */ false);
      syncs.recordValue(System.nanoTime() - before);
    } while (syncs.getTotalCount() < SAMPLES_MAX && System.nanoTime() - start < PROBE_NANOS_MAX);
    return syncs;
  }
}
