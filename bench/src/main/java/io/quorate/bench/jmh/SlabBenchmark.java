// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.core.batch.Batch;
import io.quorate.core.batch.Batcher;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.log.Slab;
import io.quorate.core.port.SubmitRequest;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * Measures writing a 256-byte command into an entry and reading it back, and how much of that is
 * hashing. Results are per command.
 *
 * <p>Each 288-byte record is copied into the slab, and again when the slab is trimmed. Sealing
 * reads it twice (SHA-256, CRC32C), the check before apply once (CRC32C), and hash verification
 * once more (SHA-256). A command allocates 288 bytes plus 25% slack in the slab, 288 in the trimmed
 * slab and 15 to track its caller, but no object. An entry adds a 104-byte header, the batch and
 * about 800 bytes of digests. The minimum slab size is 1 KiB.
 */
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class SlabBenchmark extends ComponentBenchmark {
  private static final int COMMANDS = 1024;

  /** The number of commands per log entry. */
  @Param({"1", "64", "1024"})
  public int batch = 1;

  private final byte[] payload = BenchmarkCommands.payload();
  private final Batcher batcher = new Batcher(1 << 20, 4096);
  private final Slab.Cursor cursor = new Slab.Cursor();
  private Entry[] entries = {};

  /** Builds the entries for the read benchmarks. */
  @Setup
  public void seal() {
    entries = BenchmarkCommands.chain(COMMANDS / batch, batch);
  }

  /** Collects commands into batches. */
  @Benchmark
  @OperationsPerInvocation(COMMANDS)
  public int append() {
    int bytes = 0;
    for (int done = 0; done < COMMANDS; done += batch) {
      bytes += buildBatch(done).sizeBytes();
    }
    return bytes;
  }

  /** Collects commands into batches and converts each batch into a log entry. */
  @Benchmark
  @OperationsPerInvocation(COMMANDS)
  public ChainHash appendAndSeal() {
    ChainHash parent = ChainHash.ROOT;
    long slot = 1;
    for (int done = 0; done < COMMANDS; done += batch) {
      Entry entry = buildBatch(done).seal(slot, 1, done + 1, done + 1, parent);
      parent = entry.hash();
      slot++;
    }
    return parent;
  }

  /**
   * Decodes the header and verifies the body checksum, as a replica does after every disk or
   * network read.
   */
  @Benchmark
  @OperationsPerInvocation(COMMANDS)
  public long decodeAndVerifyBody() throws CorruptEntry {
    long slots = 0;
    for (Entry each : entries) {
      Entry entry = Entry.decode(each.frame());
      entry.verifyBody();
      slots += entry.slot();
    }
    return slots;
  }

  /** Verifies the cryptographic hashes of each entry. */
  @Benchmark
  @OperationsPerInvocation(COMMANDS)
  public long verifyHashes() throws CorruptEntry {
    long slots = 0;
    for (Entry each : entries) {
      each.verifyHashes();
      slots += each.slot();
    }
    return slots;
  }

  /** Reads the fields of every command, but not its payload. */
  @Benchmark
  @OperationsPerInvocation(COMMANDS)
  public long walk() {
    long sum = 0;
    for (Entry each : entries) {
      cursor.reset(each);
      while (cursor.advance()) {
        sum += cursor.kind().number() + cursor.session() + cursor.sequence();
        sum += cursor.acknowledgedBelow() + cursor.payloadBytes();
      }
    }
    return sum;
  }

  private Batch buildBatch(long before) {
    for (int i = 0; i < batch; i++) {
      long sequence = before + i + 1;
      batcher.append(
          SubmitRequest.of(CommandKind.SESSION, 1, sequence, sequence, payload), null, sequence);
    }
    return Objects.requireNonNull(batcher.pollBatch());
  }
}
